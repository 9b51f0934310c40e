package swarm.core.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Which managers an agent dials, and which link it uses.
final class ManagerLinkPolicyTest {
    private static final List<String> MANAGERS = List.of("a", "b", "c");
    private static final Optional<String> ANY = Optional.empty();

    private final ManagerLinkPolicy policy = new ManagerLinkPolicy();
    private final List<String> standby = new ArrayList<>();

    @Test void dialTriesEachManagerAndBeginsAfterTheOneTriedLast() {
        assertEquals(Optional.of("a"), next(start(ANY)));
        assertEquals(List.of("b", "c", "a"), attempts(ANY));
    }

    @Test void namedLeaderIsFirstAndTheOnlyOneWhileALinkIsInUse() {
        policy.activate(start(ANY), "a");
        assertEquals(List.of("b"), attempts(Optional.of("b")));
        policy.onLinkDown();
        assertEquals(List.of("b", "c", "a", "b"), attempts(Optional.of("b")));
    }

    @Test void standbyLinksGoToTheOtherManagersAndArePreferred() {
        policy.activate(start(ANY), "b");
        assertEquals(List.of("a", "c"), policy.standbyAddresses(MANAGERS));
        standby.add("c");
        assertEquals(List.of("c", "a", "b"), attempts(ANY));
    }

    @Test void onlyADialToANamedLeaderCancelsTheOldestOfTooMany() {
        long oldest = Stream.generate(() -> start(ANY)).limit(4).toList().getFirst();
        assertEquals(Optional.empty(), policy.redial(ANY));
        assertEquals(Optional.of(oldest), policy.redial(Optional.of("b")).get().cancelled());
        assertEquals(Optional.empty(), policy.redial(Optional.of("b")));
        assertEquals(Optional.empty(), next(oldest));
        assertFalse(policy.endDial(oldest));
    }

    @Test void dialRequestedLastWins() {
        long older = start(ANY);
        assertTrue(policy.activate(start(ANY), "b"));
        assertFalse(policy.activate(older, "a"));
        assertTrue(policy.activate(start(ANY), "c"));
    }

    @Test void dialEndsIfNoManagerIsKnownAnyLonger() {
        long number = start(ANY);
        next(number);
        assertEquals(Optional.empty(), policy.next(number, List.of(), _ -> false));
    }

    private long start(Optional<String> to) {
        return policy.redial(to).orElseThrow().number();
    }

    private Optional<String> next(long number) {
        Optional<String> addr = policy.next(number, MANAGERS, standby::contains);
        addr.ifPresent(standby::remove);
        return addr;
    }

    /// Returns the addresses that a dial tries if all attempts fail.
    private List<String> attempts(Optional<String> to) {
        long number = start(to);
        List<String> tried = Stream.generate(() -> next(number)).limit(10)
                .takeWhile(Optional::isPresent).map(Optional::get).toList();
        assertTrue(policy.endDial(number));
        return tried;
    }
}
