package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Addresses are accepted as users type them, and written in one standard form.
class HostPortTest {
    private static String read(String text, int usual) {
        return HostPort.of(text, usual).map(HostPort::text).orElse("");
    }

    @Test
    void defaultPortIsUsedIfNoneIsGiven() {
        assertEquals("10.0.0.1:2377", read("10.0.0.1", 2377));
        assertEquals("10.0.0.1:99", read("10.0.0.1:99", 2377));
        assertEquals("[::1]:2377", read("::1", 2377));
        assertEquals("[::1]:2377", read("[::1]", 2377));
        assertEquals("[::1]:99", read("[::1]:99", 2377));
        assertEquals(Optional.of(new HostPort("", 99)), HostPort.of(":99", 2377));
    }

    @Test
    void invalidPortsAreRefused() {
        for (String text : List.of("a", "::1", "a:", "a:0", "a:65536", "a:-1", "a:x", "a:999999",
                "[::1]")) {
            assertEquals("", read(text, 0), text);
        }
    }
}
