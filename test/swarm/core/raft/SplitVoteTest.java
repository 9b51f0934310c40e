package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import swarm.runtime.NodeTimeouts;

/// Elections after the leader was killed, on hosts so busy that the followers' turns overlap.
class SplitVoteTest {
    private static final long TIMEOUT_MS = NodeTimeouts.STANDARD.electionMs();
    private static final int SEEDS = 300;

    @Test void twoFollowersNeverWaitForATimeout() {
        assertEquals(0, slowElections(3, 200));
    }

    /// Two of four followers can both win their pre-votes before they receive each other's request.
    /// The turns make that rare.
    @Test void fourFollowersRarelyWaitForATimeout() {
        assertEquals(0, slowElections(5, 30));
        long slow = slowElections(5, 200);
        assertTrue(slow <= SEEDS / 20, slow + " elections");
    }

    /// The others give way to server 1, which asks again and again and cannot win.
    @Test void serverThatReceivesNothingDoesNotPreventAnElection() {
        for (int seed = 0; seed < SEEDS; seed++) {
            long ms = new Election(seed, 200, (_, to) -> to == 1).durationMs(5);
            assertTrue(ms < 5 * TIMEOUT_MS, "seed " + seed + ": " + ms + " ms");
        }
    }

    private static long slowElections(int voters, long delayMaxMs) {
        return LongStream.range(0, SEEDS).filter(seed -> TIMEOUT_MS
                <= new Election(seed, delayMaxMs, (_, _) -> false).durationMs(voters)).count();
    }

    /// The followers of a dead leader. Each link has its own delay, and keeps the order.
    private static final class Election {
        private final SplittableRandom random;
        private final long delayMaxMs;
        private final BiPredicate<Long, Long> lost;
        private final TreeMap<Long, TestServer> servers = new TreeMap<>();
        private final TreeMap<String, Long> delays = new TreeMap<>();
        private final TreeMap<Long, List<Runnable>> planned = new TreeMap<>();
        private long now = TestServer.START_MS;

        Election(long seed, long delayMaxMs, BiPredicate<Long, Long> lost) {
            this.random = new SplittableRandom(seed);
            this.delayMaxMs = delayMaxMs;
            this.lost = lost;
        }

        /// Returns the time until the voter with the highest id has a successor, at most a minute.
        long durationMs(int voters) {
            for (long id = 1; id < voters; id++) {
                TestServer server =
                        new TestServer(TestServer.log(voters, 1, 1), id, random.nextLong());
                server.step(
                        new RaftInput.SetTimeouts(NodeTimeouts.STANDARD));
                server.receive(voters, new Message.Heartbeat(1, 1, 0));
                servers.put(id, server);
                plan(delayMs(), id, new RaftInput.ConnectionRefused(TestServer.id(voters)));
            }
            while (servers.values().stream().noneMatch(server -> server.raft.isLeader())
                    && now < TestServer.START_MS + 60_000) {
                now = planned.firstKey();
                planned.remove(now).forEach(Runnable::run);
            }
            return now - TestServer.START_MS;
        }

        private long delayMs() {
            return random.nextLong(1, delayMaxMs);
        }

        private void plan(long inMs, long id, RaftInput input) {
            planned.computeIfAbsent(now + inMs, _ -> new ArrayList<>()).add(() -> step(id, input));
        }

        private void step(long id, RaftInput input) {
            TestServer server = servers.get(id);
            server.now = now;
            long deadline = server.raft.deadline();
            for (var send : TestServer.ofType(RaftOutput.Send.class, server.step(input))) {
                long to = send.to().number();
                if (servers.containsKey(to) && !lost.test(id, to)) {
                    plan(delays.computeIfAbsent(id + ">" + to, _ -> delayMs()), to,
                            new RaftInput.Received(TestServer.id(id), send.message()));
                }
            }
            if (server.raft.deadline() != deadline) {
                plan(server.raft.deadline() - now, id, new RaftInput.Tick());
            }
        }
    }
}
