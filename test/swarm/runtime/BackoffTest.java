package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The delays between tries.
final class BackoffTest {
    private final Backoff backoff = new Backoff(100, 500);

    @Test void delayDoublesUpToTheMaximumUntilASuccess() {
        assertEquals(List.of(100L, 200L, 400L, 500L, 500L),
                Stream.generate(backoff::nextDelayMs).limit(5).toList());
        backoff.succeeded();
        assertEquals(100, backoff.nextDelayMs());
    }

    @Test void nextTryIsDueAfterTheDelay() {
        assertTrue(backoff.due(0));
        backoff.failed(1_000);
        assertFalse(backoff.due(1_099));
        assertTrue(backoff.due(1_100));
    }
}
