package swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sim.Allocation;

/// The differences between versions of a map, against those of plain maps.
class SharedMapTest {
    private static final int KEYS = 60;

    @Test void anyTwoVersionsGiveTheirDifferences() {
        Random random = new Random(1);
        List<SharedMap<Integer, Integer>> versions = new ArrayList<>(List.of(SharedMap.empty()));
        List<TreeMap<Integer, Integer>> plain = new ArrayList<>(List.of(new TreeMap<>()));
        for (int i = 0; i < 2_000; i++) {
            int key = random.nextInt(KEYS);
            Optional<Integer> value = Optional.of(random.nextInt(3)).filter(its -> its > 0);
            versions.add(versions.getLast().withOptional(key, value));
            TreeMap<Integer, Integer> now = new TreeMap<>(plain.getLast());
            now.compute(key, (_, _) -> value.orElse(null));
            plain.add(now);
            int earlier = i % 2 == 0 ? random.nextInt(i + 1) : Math.max(0, i - random.nextInt(4));
            assertEquals(IntStream.range(0, KEYS).mapToObj(each -> new SharedMap.Difference<>(each,
                            Optional.ofNullable(plain.get(earlier).get(each)),
                            Optional.ofNullable(now.get(each))))
                    .filter(its -> !its.before().equals(its.now())).toList(),
                    versions.getLast().since(versions.get(earlier)));
        }
    }

    @Test void oneDifferenceIsFoundWithoutAWalkOfTheMap() {
        SharedMap<Integer, Integer> map = SharedMap.empty();
        for (int i = 0; i < 20_000; i++) {
            map = map.with(i, i);
        }
        SharedMap<Integer, Integer> before = map;
        SharedMap<Integer, Integer> now = map.without(7_777);
        long bytes = Allocation.leastOf(() -> assertEquals(1, now.since(before).size()));
        assertTrue(bytes < 20_000, bytes + " bytes");
    }
}
