package swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Compares the map with the JDK's sorted map over random changes, and checks that a change does
/// not affect older copies.
class ImmutableTreeMapTest {
    @Test
    void doesWhatTreeMapDoes() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            int keys = 1 + random.nextInt(400);
            ImmutableTreeMap<Integer, String> table = ImmutableTreeMap.empty();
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
        List<ImmutableTreeMap<Integer, Integer>> held = new ArrayList<>();
        List<List<Integer>> contents = new ArrayList<>();
        ImmutableTreeMap<Integer, Integer> table = ImmutableTreeMap.empty();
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
        ImmutableTreeMap<Integer, Integer> table = ImmutableTreeMap.empty();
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
        ImmutableTreeMap<Integer, Integer> table = ImmutableTreeMap.<Integer, Integer>empty()
                .with(1, 1);
        assertSame(table, table.without(2));
    }

    @Test
    void emptyMapHasNoFirstValue() {
        ImmutableTreeMap<Integer, Integer> table = ImmutableTreeMap.<Integer, Integer>empty()
                .with(2, 5).with(1, 7);
        assertEquals(7, table.first());
        assertThrows(NoSuchElementException.class, table.without(1).without(2)::first);
    }
}
