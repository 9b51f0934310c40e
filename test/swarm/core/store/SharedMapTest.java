package swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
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

    @Test
    void doesWhatTreeMapDoes() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            int keys = 1 + random.nextInt(400);
            SharedMap<Integer, String> table = SharedMap.empty();
            TreeMap<Integer, String> naive = new TreeMap<>();
            for (int turn = 0; turn < 1_000; turn++) {
                int key = random.nextInt(keys);
                if (random.nextInt(5) < 3) {
                    table = table.with(key, key + ":" + turn);
                    naive.put(key, key + ":" + turn);
                } else {
                    table = table.without(key);
                    naive.remove(key);
                }
                assertEquals(naive.size(), table.size(), "seed " + seed);
                assertEquals(Optional.ofNullable(naive.get(key)), table.find(key), "seed " + seed);
            }
            int from = random.nextInt(keys);
            int to = from + random.nextInt(keys);
            assertEquals(List.copyOf(naive.values()), table.values(), "seed " + seed);
            assertEquals(List.copyOf(naive.subMap(from, to).values()), table.between(from, to),
                    "seed " + seed);
        }
    }

    @Test
    void earlierMapsDoNotChange() {
        Random random = new Random(1);
        List<SharedMap<Integer, Integer>> held = new ArrayList<>();
        List<List<Integer>> contents = new ArrayList<>();
        SharedMap<Integer, Integer> table = SharedMap.empty();
        for (int turn = 0; turn < 500; turn++) {
            int key = random.nextInt(60);
            table = random.nextBoolean() ? table.with(key, turn) : table.without(key);
            held.add(table);
            contents.add(table.values());
        }
        for (int i = 0; i < held.size(); i++) {
            assertEquals(contents.get(i), held.get(i).values());
        }
    }

    /// An unbalanced tree of these keys would be as deep as it is long, and
    /// would overflow the stack.
    @Test
    void keysInOrderStayBalanced() {
        SharedMap<Integer, Integer> table = SharedMap.empty();
        for (int key = 0; key < 100_000; key++) {
            table = table.with(key, key);
        }
        for (int key = 0; key < 99_990; key++) {
            table = table.without(key);
        }
        assertEquals(List.of(99_990, 99_991, 99_992), table.between(0, 99_993));
    }

    @Test
    void removingAnAbsentKeyChangesNothing() {
        SharedMap<Integer, Integer> table = SharedMap.<Integer, Integer>empty()
                .with(1, 1);
        assertSame(table, table.without(2));
    }

    @Test
    void emptyMapHasNoFirstValue() {
        SharedMap<Integer, Integer> table = SharedMap.<Integer, Integer>empty()
                .with(2, 5).with(1, 7);
        assertEquals(7, table.first());
        assertThrows(NoSuchElementException.class, table.without(1).without(2)::first);
    }
}
