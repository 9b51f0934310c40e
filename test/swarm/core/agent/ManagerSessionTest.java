package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.runtime.NodeTimeouts;

/// How the agent finds the leader, one input at a time: the managers that it dials and asks, and
/// when.
class ManagerSessionTest {
    private final ManagerSession session = new ManagerSession(new Random(1), 0);
    private final List<AgentOutput> out = new ArrayList<>();
    private long now;

    @BeforeEach
    void linkIsUp() {
        session.describe(Node.Description.EMPTY);
        session.tick(now, Instant.EPOCH, out);
        assertEquals(List.of(Optional.empty()), redialTarget());
        session.linkUp(now);
        pass(0);
        assertEquals(1, sent(AgentMessage.Register.class));
        out.clear();
    }

    @Test
    void namedLeaderIsDialedAtOnceAndTheSessionContinuesThere() {
        grant();
        session.notLeading("b:2377", now, out);
        pass(0);
        assertEquals(List.of(Optional.of("b:2377")), redialTarget());
        assertFalse(session.live(), "nothing is said to one who does not lead");
        session.linkUp(now);
        pass(0);
        assertTrue(session.live() && session.holds("s"));
        assertEquals(1, sent(AgentMessage.Heartbeat.class));
        assertEquals(0, sent(AgentMessage.Register.class));
    }

    /// A manager that was stopped, demoted and promoted again has not been dialed since.
    @Test
    void failedStandbyDialIsDroppedWhenTheManagersChange() {
        grant();
        session.onStandbyDialed(new AgentInput.StandbyDialed("b:2377", false));
        assertEquals(List.of("b:2377"), nextUnreachable());
        session.onManagersChanged();
        assertEquals(List.of(), nextUnreachable());
    }

    private List<String> nextUnreachable() {
        out.clear();
        pass(1_000);
        return out.stream().filter(AgentOutput.ToManager.class::isInstance)
                .map(output -> ((AgentOutput.ToManager) output).message())
                .filter(AgentMessage.Heartbeat.class::isInstance)
                .map(heartbeat -> ((AgentMessage.Heartbeat) heartbeat).unreachable())
                .toList().getLast();
    }

    /// The leader changes faster than heartbeats are answered, after a time of refusals.
    @Test
    void nodeThatHadASessionAsksForTheNextWithinAHeartbeat() {
        for (int refusal = 0; refusal < 20; refusal++) {
            session.refused(Problem.Kind.REFUSED.of("why"), true, now);
            pass(10_000);
        }
        for (int leader = 0; leader < 20; leader++) {
            grant();
            out.clear();
            session.refused(Problem.Kind.REFUSED.of("why"), true, now);
            pass(1_000);
            assertEquals(1, sent(AgentMessage.Register.class));
        }
    }

    @Test
    void standbyLinksAreOpenedAndRenewedAtIntervalsOfTheirOwn() {
        grant();
        List<Long> asked = new ArrayList<>();
        for (int ms = 0; ms < 60_000; ms++) {
            pass(1);
            if (out.contains(new AgentOutput.OpenStandbyLinks())) {
                asked.add(now);
            }
            if (sent(AgentMessage.Heartbeat.class) > 0) {
                answerHeartbeat();
            }
            out.clear();
        }
        assertTrue(asked.size() >= 2 && asked.getFirst() < 30_000, "asked at " + asked);
        for (int leader = 0; leader < 100; leader++) {
            grant();
            pass(1_000);
        }
        long atOnce = out.stream().filter(AgentOutput.OpenStandbyLinks.class::isInstance).count();
        assertTrue(atOnce < 50, "of 100 agents that come at once: " + atOnce);
    }

    @Test
    void duplicateRepliesCountOnce() {
        grant();
        for (int answer = 0; answer < 10; answer++) {
            session.notLeading("b:2377", now, out);
            pass(0);
        }
        assertEquals(1, redialTarget().size());
    }

    @Test
    void redirectLoopBacksOff() {
        grant();
        String next = "b:2377";
        for (int ms = 0; ms < 60_000; ms++) {
            session.notLeading(next, now, out);
            int before = redialTarget().size();
            pass(1);
            if (redialTarget().size() > before) {
                session.linkUp(now);
                next = next.equals("b:2377") ? "a:2377" : "b:2377";
            }
        }
        assertTrue(redialTarget().size() < 80, "dials: " + redialTarget().size());
        assertTrue(redialTarget().size() > 20, "dials: " + redialTarget().size());
    }

    @Test
    void slowLinkIsNotReplaced() {
        grant();
        long beat = Long.MAX_VALUE;
        for (int ms = 0; ms < 60_000; ms++) {
            pass(1);
            if (sent(AgentMessage.Heartbeat.class) > 0) {
                beat = Math.min(beat, now);
                out.removeIf(AgentOutput.ToManager.class::isInstance);
            }
            if (beat < now - 700) {
                answerHeartbeat();
                beat = Long.MAX_VALUE;
            }
        }
        assertTrue(redialTarget().size() <= 1, "dials: " + redialTarget().size());
    }

    @Test
    void restartedNodeWaitsAsLongAsItsSwarmDoes() {
        session.restore(NodeTimeouts.STANDARD);
        assertFalse(session.isCutOff(14_000));
        assertTrue(session.isCutOff(14_001));
    }

    /// Both standby links are taken and silent. A dial that began during the cut hangs.
    @Test
    void dialsDoNotSlowDownShortlyBeforeTheNodeCountsAsDown() {
        grant();
        pass(1_500);
        session.linkUp(now);
        pass(500);
        session.linkUp(now);
        pass(500);
        while (now < 3_250) {
            out.clear();
            pass(250);
            assertEquals(1, redialTarget().size(), "until " + now);
        }
    }

    @Test
    void managerThatKnowsNoLeaderIsAskedAgainWithinHalfASecondAndOthersToo() {
        grant();
        long asked = 0;
        for (int ms = 0; ms < 10_000; ms++) {
            if (sent(AgentMessage.Heartbeat.class) > 0 || ms == 0) {
                assertTrue(now - asked <= 551, "ms: " + (now - asked));
                asked = now;
                out.removeIf(AgentOutput.ToManager.class::isInstance);
                session.notLeading("", now, out);
            }
            pass(1);
        }
        assertTrue(redialTarget().size() > 3, "dials: " + redialTarget().size());
        assertTrue(redialTarget().size() < 30, "dials: " + redialTarget().size());
        assertTrue(session.holds("s"), "nobody who leads has ended it");
    }

    @Test
    void newLeaderThatDoesNotKnowTheSessionIsAskedForOneAtOnce() {
        grant();
        session.linkDown(now);
        pass(0);
        session.linkUp(now);
        session.refused(Problem.Kind.REFUSED.of("why"), true, now);
        pass(0);
        assertEquals(1, sent(AgentMessage.Register.class));
        session.refused(Problem.Kind.REFUSED.of("why"), true, now);
        pass(0);
        assertEquals(1, sent(AgentMessage.Register.class), "and then less and less often");
        pass(101);
        assertEquals(2, sent(AgentMessage.Register.class));
    }

    @Test
    void repeatedlyEndedSessionsBackOff() {
        for (int ms = 0; ms < 60_000; ms++) {
            if (sent(AgentMessage.Register.class) > 0) {
                out.removeIf(AgentOutput.ToManager.class::isInstance);
                grant();
                session.refused(Problem.Kind.REFUSED.of("why"), true, now);
                out.add(new AgentOutput.Save(new byte[0]));
            } else if (ms == 0) {
                session.refused(Problem.Kind.REFUSED.of("why"), true, now);
            }
            pass(1);
        }
        long grants = out.stream().filter(AgentOutput.Save.class::isInstance).count();
        assertTrue(grants > 8 && grants < 200, "grants: " + grants);
    }

    @Test
    void leaderNamedWhileTheLinkEndsIsStillDialed() {
        grant();
        session.notLeading("b:2377", now, out);
        pass(0);
        session.linkUp(now);
        out.clear();
        session.notLeading("c:2377", now, out);
        session.linkDown(now);
        pass(0);
        assertEquals(List.of(Optional.of("c:2377")), redialTarget());
    }

    @Test
    void finalRefusalIsRespected() {
        session.refused(Problem.Kind.REFUSED.of("why"), false, now);
        session.notLeading("b:2377", now, out);
        session.linkDown(now);
        pass(100_000);
        assertEquals(List.of(), redialTarget());
    }

    /// The engine answers between two registrations, on two links. The manager takes them in either
    /// order, so the session may have the description without an engine.
    @Test
    void sessionGetsTheDescriptionOfNowWhicheverRegistrationItIsFrom() {
        session.describe(new Node.Description("n1", new Placement.Platform("x86_64", "linux"),
                Resources.NONE, Node.Description.EMPTY.engine(), TlsInfo.NONE));
        session.linkUp(now);
        pass(0);
        assertEquals(1, sent(AgentMessage.Register.class));
        for (int sessions = 1; sessions <= 2; sessions++) {
            grant();
            pass(0);
            assertEquals(sessions, sent(AgentMessage.UpdateDescription.class));
        }
        pass(1_000);
        assertEquals(2, sent(AgentMessage.UpdateDescription.class));
    }

    /// On another link the agent would need all its tasks and routes again, which delays the next
    /// answer even more.
    @Test
    void linkThatIsBusyIsKeptUntilTheLastPeriod() {
        grant();
        while (now < 2_400) {
            session.onReceived(now);
            pass(100);
        }
        assertEquals(List.of(), redialTarget());
        session.onReceived(now);
        pass(101);
        assertEquals(List.of(Optional.empty()), redialTarget());
    }

    @Test
    void longerHeartbeatPeriodGivesTheLeaderMoreTimeToAnswer() {
        session.granted(new AgentMessage.Session("s", new NodeId("n1"), 10_000), now);
        pass(14_999);
        assertEquals(List.of(), redialTarget());
        pass(1);
        assertEquals(List.of(Optional.empty()), redialTarget());
    }

    private void answerHeartbeat() {
        session.heard(new AgentMessage.HeartbeatAck("s", 1_000), now);
    }

    private void grant() {
        session.granted(new AgentMessage.Session("s", new NodeId("n1"), 1_000), now);
    }

    /// Advances the time and calls the session whenever it asks to be called. Fails if this happens
    /// more than once per millisecond, because the time would then stand still.
    private void pass(long ms) {
        long until = now + ms;
        session.tick(now, Instant.EPOCH, out);
        for (int turn = 0; session.deadline() <= until; turn++) {
            assertTrue(turn <= ms, "it asks to be woken at once, again and again");
            now = Math.max(now, session.deadline());
            session.tick(now, Instant.EPOCH, out);
        }
        now = until;
    }

    private List<Optional<String>> redialTarget() {
        return out.stream().filter(AgentOutput.Redial.class::isInstance)
                .map(output -> ((AgentOutput.Redial) output).to()).toList();
    }

    private long sent(Class<? extends AgentMessage.ToManager> kind) {
        return out.stream().filter(output -> output instanceof AgentOutput.ToManager to
                && kind.isInstance(to.message())).count();
    }
}
