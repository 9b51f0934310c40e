package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.api.WriteOperation;
import swarm.core.raft.Entry;
import swarm.core.raft.RaftStatus;
import swarm.core.replies.RaftReport.LogEntry;

/// What `swarm raft` gets from managers: their status, and their logs in words.
class LogReaderTest {
    @Test
    void entriesAreDescribedByNamesAlsoAfterTheirObjectsAreGone() {
        SingleManager single = new SingleManager(10_000);
        single.write(1, "a", write("POST", "/services/create", "{'Name':'web','TaskTemplate':"
                + "{'ContainerSpec':{'Image':'busybox','Env':['PASSWORD=hidden']}}}"));
        single.run(100);
        single.write(2, "b", write("DELETE", "/services/web", ""));
        single.run(1_000);
        List<String> all = lines(read(single.manager, single.now, Long.MAX_VALUE));
        assertEquals(List.of("1 1 voters node1",
                "2 1 create swarm; create node node1 (manager, unknown, active)",
                "3 2 a new leader begins its term"), all.subList(0, 3));
        String rest = String.join("\n", all);
        assertTrue(rest.matches("(?s).* create service web \\(replicas 1\\)\n.* create task "
                + "(web.1.[0-9a-z]{4}) .* remove service web\n.*remove task \\1"), rest);
        assertEquals(all.subList(all.size() - 2, all.size()),
                lines(read(single.manager, single.now, 2)));
        assertEquals(List.of(), read(single.manager, single.now, 0));
    }

    @Test
    void managerHandsOutOnlyAFewEntriesOfALongLogAndCopiesNone() {
        SingleManager single = new SingleManager(10_000);
        for (int i = 1; i <= 40; i++) {
            single.write(i, "r" + i, secret("s" + i, "QUJD".repeat(2_500)));
        }
        List<Entry> some = inspect(single.manager, single.now, 10).entries();
        assertTrue(some.size() > 1 && some.size() < 8, some.size() + " entries");
        assertSame(single.log.get(9).data(), some.getFirst().data());
        assertEquals(LongStream.rangeClosed(1, single.log.size()).boxed().toList(),
                read(single.manager, single.now, Long.MAX_VALUE).stream()
                        .map(entry -> entry.index()).toList());
    }

    @Test
    void lastEntriesOfALongLogDoNotNeedAllOthers() {
        SingleManager single = new SingleManager(10_000);
        for (int i = 1; i <= 1_000; i++) {
            single.write(i, "r" + i, secret("s" + i, "QUJD"));
        }
        LogReader reader = new LogReader(inspect(single.manager, single.now, Long.MAX_VALUE), 1,
                false);
        assertTrue(reader.from() > 700, "from " + reader.from());
        assertEquals(List.of(single.log.size() + " 2 create secret s1000"),
                lines(poll(reader, single.manager, single.now)));
    }

    @Test
    void logBeginsWhereItWasCompacted() {
        TestManagers group = new TestManagers(1, 100);
        TestManager only = group.leader();
        for (int i = 1; i <= 700; i++) {
            group.write(only, "r" + i, secret("s" + i, "QUJD"));
            group.run(1);
        }
        long first = inspect(only.machine, group.now, 0).status().firstIndex();
        assertTrue(first > 100, "first index " + first);
        assertEquals(first,
                read(only.machine, group.now, Long.MAX_VALUE).getFirst().index());
    }

    @Test
    void managerThatStartsAloneKnowsItsMembersBeforeItHasAppliedAnything() {
        SingleManager back = new SingleManager(new SingleManager(10_000));
        ManagerOutput.RaftView raft = inspect(back.manager, back.now, 0);
        assertEquals(0, raft.view().index());
        assertEquals(List.of("node1"), raft.names().of(raft.status().members().voters()));
        assertEquals("1 1 uncommitted voters node1",
                lines(read(back.manager, back.now, Long.MAX_VALUE)).getFirst());
    }

    @Test
    void followingShowsTheEntryThatReplacesAnUncommittedOne() {
        TestManagers group = new TestManagers(3, 10_000);
        group.run(200);
        TestManager old = group.leader();
        LogReader reader = new LogReader(inspect(old.machine, group.now, 0), 0, true);
        group.disconnected.add(old);
        group.write(old, "lost", secret("lost", "QUJD"));
        group.run(10);
        long index = old.machine.lastIndex();
        long term = inspect(old.machine, group.now, 0).status().term();
        assertEquals(List.of(index + " " + term + " uncommitted create secret lost"),
                lines(poll(reader, old.machine, group.now)));
        group.leader();
        group.run(3_000);
        RaftStatus alone = inspect(old.machine, group.now, 0).status();
        assertEquals(List.of("pre-candidate", term, Optional.empty(), index - 1),
                List.of(alone.role(), alone.term(), alone.leader(), alone.commitIndex()));
        assertEquals(List.of(), poll(reader, old.machine, group.now));
        group.disconnected.clear();
        group.until(() -> old.machine.committed().index() >= index, "the old leader follows");
        assertEquals(index + " " + (term + 1) + " a new leader begins its term",
                lines(poll(reader, old.machine, group.now)).getFirst());
        assertFalse(reader.done());
    }

    @Test
    void entryThatIsCommittedLaterKeepsItsWords() {
        SingleManager single = new SingleManager(10_000);
        single.write(1, "a", secret("key", "QUJD"));
        single.write(2, "b", secret("other", "QUJD"));
        single.write(3, "c", write("DELETE", "/secrets/other", ""));
        SingleManager back = new SingleManager(single);
        LogReader reader = new LogReader(inspect(back.manager, back.now, 0), 1, true);
        long last = back.manager.lastIndex();
        assertEquals(List.of(last + " 2 uncommitted remove secret other"),
                lines(poll(reader, back.manager, back.now)));
        back.run(100);
        assertEquals(List.of(last + " 2 remove secret other",
                last + 1 + " 3 a new leader begins its term"),
                lines(poll(reader, back.manager, back.now)).subList(0, 2));
    }

    @Test
    void leaderShowsWhichFollowerIsBehind() {
        TestManagers group = new TestManagers(3, 10_000);
        group.run(200);
        group.disconnected.add(group.manager(3));
        long before = group.leader().machine.lastIndex();
        group.write(group.leader(), "a", secret("key", "QUJD"));
        group.run(300);
        RaftStatus leader = inspect(group.leader().machine, group.now, 0).status();
        assertEquals(List.of(before + 1, before),
                leader.followers().stream().map(RaftStatus.Replica::matchIndex).toList());
        assertTrue(leader.followers().getLast().silentMs() >= 300);
        RaftStatus follower = inspect(group.manager(2).machine, group.now, 0).status();
        assertEquals(List.of("follower", Optional.of(leader.self()), List.of()),
                List.of(follower.role(), follower.leader(), follower.followers()));
    }

    private static ManagerOutput.RaftView inspect(Manager manager, long now, long from) {
        return (ManagerOutput.RaftView) manager.step(now, TestManagers.BEGIN,
                new ManagerInput.InspectRaft(1, from)).getFirst();
    }

    private static List<LogEntry> read(Manager manager, long now, long tail) {
        LogReader reader = new LogReader(inspect(manager, now, Long.MAX_VALUE), tail, false);
        List<LogEntry> entries = poll(reader, manager, now);
        assertTrue(reader.done());
        return entries;
    }

    /// Reads until the manager has nothing more.
    private static List<LogEntry> poll(LogReader reader, Manager manager, long now) {
        List<LogEntry> entries = new ArrayList<>();
        for (int turn = 0; turn < 20 && !reader.done(); turn++) {
            entries.addAll(reader.read(inspect(manager, now, reader.from())));
        }
        return entries;
    }

    private static List<String> lines(List<LogEntry> entries) {
        return entries.stream().map(entry -> entry.index() + " " + entry.term()
                + (entry.committed() ? " " : " uncommitted ") + String.join("; ",
                        entry.changes())).toList();
    }

    private static WriteOperation secret(String name, String data) {
        return write("POST", "/secrets/create", "{'Name':'" + name + "','Data':'" + data + "'}");
    }

    private static WriteOperation write(String method, String path, String body) {
        return ((Route.Write) ApiRouter.route(ApiRequest.of(method, path, new TreeMap<>())
                .with(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))).operation();
    }
}
