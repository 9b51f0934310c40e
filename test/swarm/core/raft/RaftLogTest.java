package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import swarm.runtime.Invariant;

/// The log in memory, also compared with a naive one that scans.
public final class RaftLogTest {
    private static Entry configuration(long index, long term, long... voters) {
        Configuration some = new Configuration(TestServer.ids(voters), List.of());
        return new Entry(index, term, Entry.Kind.CONFIGURATION, some.encode());
    }

    private static RaftLog log(long... terms) {
        return log(SnapshotMeta.NONE, TestServer.entries(3, terms));
    }

    private static RaftLog log(SnapshotMeta snapshot, List<Entry> found) {
        return new RaftLog(new RecoveredState(HardState.START, snapshot, found));
    }

    @Test void containsOnlyItsOwnPositions() {
        RaftLog log = log(1, 1, 2);
        assertTrue(log.holds(new Position(0, 0)));
        assertTrue(log.holds(new Position(2, 1)));
        assertTrue(log.holds(new Position(3, 2)));
        assertFalse(log.holds(new Position(3, 1)));
        assertFalse(log.holds(new Position(4, 2)));
    }

    @Test void refusesGapsAndFallingTerms() {
        assertThrows(Invariant.Violation.class, () -> log(1)
                .append(List.of(TestServer.command(3, 1))));
        assertThrows(Invariant.Violation.class, () -> log(2)
                .append(List.of(TestServer.command(2, 1))));
    }

    /// F43: a configuration is removed together with its entry.
    @Test void truncationBringsBackTheMembersBefore() {
        RaftLog log = log(1, 1);
        log.append(List.of(configuration(3, 1, 1, 2), TestServer.command(4, 1)));
        assertEquals(TestServer.ids(1, 2), log.configuration().voters());
        log.truncateFrom(4);
        assertEquals(TestServer.ids(1, 2), log.configuration().voters());
        log.truncateFrom(3);
        assertEquals(TestServer.ids(1, 2, 3), log.configuration().voters());
        assertEquals(1, log.configurationIndex());
    }

    @Test void compactionKeepsTheMembersInForce() {
        RaftLog log = log(1, 1);
        log.append(
                List.of(configuration(3, 1, 1, 2), TestServer.command(4, 2),
                TestServer.command(5, 2)));
        log.compactTo(4);
        assertEquals(new Position(4, 2), log.base());
        assertEquals(TestServer.ids(1, 2), log.configuration().voters());
        assertEquals(TestServer.ids(1, 2), log.configurationAt(5).voters());
        assertEquals(5, log.lastIndex());
        assertEquals(2, log.termAt(4));
        log.compactTo(2);
        assertEquals(4, log.base().index());
    }

    @Test void fullCompactionLeavesAnEmptyLogThatContinues() {
        RaftLog log = log(1, 1, 2);
        log.compactTo(3);
        assertEquals(new Position(3, 2), log.last());
        log.append(List.of(TestServer.command(4, 2)));
        assertEquals(4, log.lastIndex());
    }

    /// F28: a sync from before a truncation does not make the replacing entries durable.
    @Test void durableIsCutByTruncationAndKnowsTerms() {
        RaftLog log = log(1, 1, 1);
        log.truncateFrom(2);
        assertEquals(1, log.durable());
        log.append(List.of(TestServer.command(2, 2), TestServer.command(3, 2)));
        log.persisted(new Position(3, 1));
        assertEquals(1, log.durable());
        log.persisted(new Position(3, 2));
        assertEquals(3, log.durable());
        log.persisted(new Position(2, 2));
        assertEquals(3, log.durable());
    }

    @Test void takesSomeEntriesButAtLeastOne() {
        RaftLog log = log(1, 1, 1, 1);
        assertEquals(1, log.from(2, 1).size());
        assertEquals(2, log.from(2, 2 * (int) RaftLog.size(log.entry(2))).size());
        assertEquals(3, log.from(2, 1000).size());
        assertTrue(log.from(5, 1000).isEmpty());
        assertEquals(List.of(2L, 3L), log.between(2, 3).stream().map(Entry::index).toList());
    }

    /// F06: entries found next to a snapshot may or may not continue it.
    @Test void recoveredEntriesMustContinueTheSnapshot() {
        SnapshotMeta three = new SnapshotMeta(3, 2,
                new Configuration(TestServer.ids(1), List.of()).encode());
        assertEquals(4, log(three, TestServer.entries(3, 1, 1, 2, 2)).lastIndex());
        assertEquals(3, log(three, TestServer.entries(3, 1, 1, 1, 1)).lastIndex());
        assertEquals(3, log(three, TestServer.entries(3, 1, 1)).lastIndex());
        assertEquals(4, log(three, List.of(TestServer.command(4, 2))).lastIndex());
        assertThrows(Invariant.Violation.class,
                () -> log(three, List.of(TestServer.command(5, 2))));
    }

    /// For random pairs of logs, the search for the last possibly common position finds the same as
    /// a scan. Two servers that take turns always arrive at the position where their logs diverge.
    @Test void backtrackingFindsTheLastCommonEntry() {
        Random random = new Random(5);
        for (int round = 0; round < 2000; round++) {
            List<Long> shared = terms(random, random.nextInt(6), 1);
            long from = shared.isEmpty() ? 1 : shared.getLast();
            RaftLog one = log(shared, terms(random, random.nextInt(6), from));
            RaftLog two = log(shared, terms(random, random.nextInt(6), from));
            Position ask = one.last();
            int asked = 0;
            while (!two.holds(ask)) {
                Position hint = two.lastPossiblyCommon(ask);
                assertEquals(naive(two, ask), hint);
                long next = Math.min(ask.index() - 1, one.lastPossiblyCommon(hint).index());
                ask = new Position(next, one.termAt(next));
                asked++;
            }
            assertTrue(asked <= 12, "asked " + asked + " times");
            assertTrue(ask.index() >= shared.size(), "went back further than needed");
        }
    }

    private static Position naive(RaftLog log, Position position) {
        long index = Math.min(position.index(), log.lastIndex());
        while (index > 0 && log.termAt(index) > position.term()) {
            index--;
        }
        return new Position(index, log.termAt(index));
    }

    private static List<Long> terms(Random random, int count, long from) {
        List<Long> terms = new ArrayList<>();
        long term = from;
        for (int i = 0; i < count; i++) {
            term += random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0;
            terms.add(term);
        }
        return terms;
    }

    private static RaftLog log(List<Long> shared, List<Long> own) {
        RaftLog log = log(SnapshotMeta.NONE, List.of());
        for (long term : shared) {
            log.append(List.of(TestServer.command(log.lastIndex() + 1, term)));
        }
        for (long term : own) {
            log.append(List.of(TestServer.command(log.lastIndex() + 1, term)));
        }
        return log;
    }
}
