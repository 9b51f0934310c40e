package swarm.core.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.runtime.NodeTimeouts;

/// When the link to a member of raft is dialled and closed, and which messages are dropped.
final class RaftLinkPolicyTest {
    private NodeTimeouts timeouts = NodeTimeouts.SHORTEST;
    private final RaftLinkPolicy policy = new RaftLinkPolicy(() -> timeouts);
    private long now = 1_000;

    @Test void dialsInAdvanceAndEverMoreSlowlyUntilALinkOpens() {
        assertTrue(policy.dialAt() <= now);
        assertEquals(List.of(50L, 100L, 200L, 400L, 400L),
                Stream.generate(this::delayAfterFailure).limit(5).toList());
        policy.onOpened(now);
        assertEquals(50, delayAfterFailure());
    }

    @Test void linkFromTheMemberEndsOneWait() {
        delayAfterFailure();
        policy.onCalled(1);
        assertTrue(policy.dialAt() <= now);
        policy.beginDial();
        assertEquals(100, delayAfterFailure());
    }

    @Test void idleLinkIsReplacedOnceWhenTheMemberHasRestarted() {
        policy.onCalled(1);
        policy.onOpened(now);
        policy.onCalled(1);
        assertTrue(policy.check(now + 60_000));
        policy.onCalled(2);
        assertFalse(policy.check(now + 60_000));
        policy.onOpened(now + 60_000);
        policy.onCalled(2);
        assertTrue(policy.check(now + 120_000));
    }

    @Test void refusalDelaysDialsUntilALinkOpens() {
        policy.onRefused();
        assertEquals(2_000, delayAfterFailure());
        policy.onOpened(now);
        assertEquals(50, delayAfterFailure());
    }

    @Test void countsTimeoutsUntilALinkOpens() {
        policy.onFailure(true, now);
        policy.onFailure(false, now);
        assertEquals(1, policy.beginDial());
        policy.onOpened(now);
        assertEquals(0, policy.beginDial());
    }

    @Test void dropsMessagesAfterAFailureAndBeyondTheLimits() {
        policy.offer(new byte[1]);
        delayAfterFailure();
        assertFalse(policy.hasMessages());
        Stream.generate(() -> new byte[1]).limit(5_000).forEach(policy::offer);
        assertEquals(4_096, policy.beginSend(now).size());
        byte[] large = new byte[1 << 20];
        Stream.generate(() -> large).limit(40).forEach(policy::offer);
        assertEquals(32, policy.beginSend(now).size());
    }

    @Test void silenceLimitGrowsWhileLinksOpenAtTheFirstDial() {
        assertEquals(List.of(1_500L, 3_000L, 6_000L, 12_000L, 12_000L),
                Stream.generate(this::lifeOfNewLink).limit(5).toList());
    }

    @Test void silenceLimitStaysIfADialFails() {
        lifeOfNewLink();
        delayAfterFailure();
        assertEquals(1_500, lifeOfNewLink());
    }

    @Test void silenceLimitBeginsAgainOnAStableLink() {
        lifeOfNewLink();
        policy.onOpened(now);
        now += 60_001;
        assertTrue(policy.check(now));
        assertEquals(1_500, timeUntilClosed());
    }

    @Test void acknowledgementRestartsTheLimit() {
        policy.onOpened(now);
        send();
        now += 1_000;
        policy.onAcknowledged();
        assertEquals(1_500, timeUntilClosed());
    }

    @Test void lastMessagesBeforeAnIdlePeriodNeedNoAcknowledgement() {
        policy.onOpened(now);
        send();
        now += 5_000;
        assertTrue(policy.check(now));
        assertEquals(1_500, timeUntilClosed());
    }

    @Test void linkIsCheckedOftenOnlyWhileAnAcknowledgementIsAwaited() {
        policy.onOpened(now);
        assertEquals(1_500, policy.checkInMs(now));
        send();
        assertEquals(250, policy.checkInMs(now));
        assertEquals(1_500, policy.checkInMs(now + 2_000));
        policy.onAcknowledged();
        assertEquals(1_500, policy.checkInMs(now));
    }

    @Test void blockedSendEndsAfterTheLimitOfTheSettings() {
        timeouts = NodeTimeouts.STANDARD;
        policy.onOpened(now);
        policy.beginSend(now);
        assertTrue(policy.check(now + 5_999));
        assertFalse(policy.check(now + 6_000));
    }

    private long delayAfterFailure() {
        policy.onFailure(false, now);
        return policy.dialAt() - now;
    }

    private long lifeOfNewLink() {
        policy.onOpened(now);
        return timeUntilClosed();
    }

    /// Sends without acknowledgements until the link is closed.
    private long timeUntilClosed() {
        long start = now;
        for (; policy.check(now) && now < start + 30_000; now += 100) {
            send();
        }
        policy.onFailure(false, now);
        return now - start;
    }

    private void send() {
        policy.offer(new byte[1]);
        policy.beginSend(now);
        policy.onSent(now);
    }
}
