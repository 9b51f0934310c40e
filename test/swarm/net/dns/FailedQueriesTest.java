package swarm.net.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import swarm.net.dns.FailedQueries.Question;

/// A container repeats a question that the upstream servers fail to answer.
final class FailedQueriesTest {
    private static final Question ASKED = new Question("10.0.1.5", "db.lan", DnsMessage.A);

    private final FailedQueries failed = new FailedQueries();
    private long now;

    /// Asks repeatedly, and returns how often the servers were asked. They fail after `takesMs`.
    private int ask(int tries, long takesMs) {
        int forwarded = 0;
        for (int i = 0; i < tries; i++, now++) {
            if (!failed.isHeld(ASKED, now)) {
                forwarded++;
                now += takesMs;
                failed.onFailure(ASKED, now);
            }
        }
        return forwarded;
    }

    @Test void lookUpWaitsOnlyTwiceForASilentServer() {
        assertEquals(2, ask(20, 3_700));
    }

    /// musl asks in a burst, and then each second.
    @Test void clientThatAsksForTenSecondsCostsAFailingServerSixQueries() {
        int forwarded = ask(10, 1);
        for (int second = 1; second < 10; second++) {
            now = second * 1_000;
            forwarded += ask(2, 1);
        }
        assertEquals(6, forwarded);
    }

    @Test void outageIsProlongedByNoMoreThanItsLengthAndTwoSeconds() {
        ask(2, 1);
        assertFalse(failed.isHeld(ASKED, now + 250));
        ask(60_000, 1);
        assertFalse(failed.isHeld(ASKED, now + 2_000));
    }

    @Test void lookUpHasTwoTriesAgainAfterAnAnswerOrAPause() {
        ask(2, 1);
        failed.onAnswer(ASKED);
        assertEquals(2, ask(20, 1));
        now += 10_000;
        assertEquals(2, ask(20, 1));
    }

    @Test void otherClientsNamesAndTypesAreForwarded() {
        ask(2, 1);
        assertTrue(failed.isHeld(ASKED, now));
        assertFalse(failed.isHeld(new Question("10.0.1.6", "db.lan", DnsMessage.A), now));
        assertFalse(failed.isHeld(new Question("10.0.1.5", "web.lan", DnsMessage.A), now));
        assertFalse(failed.isHeld(new Question("10.0.1.5", "db.lan", DnsMessage.AAAA), now));
    }
}
