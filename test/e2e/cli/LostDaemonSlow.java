package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A command loses its daemon while it waits.
class LostDaemonSlow {
    @Test
    void errorSaysThatTheChangeContinues() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            lab.start().init();
            String said = lab.shell("""
                    swarm service create --constraint node.labels.a==b sleep 1d 2>&1 |
                        { read -r id; read -r progress; kill -KILL %d; cat; } || true
                    """.formatted(lab.pid())).out();
            assertTrue(said.matches("(?s).*connect.*Operation continuing in background.*"), said);
        }
    }
}
