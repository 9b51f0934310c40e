package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.TestEngine;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import swarm.runtime.HostInterface;

/// An engine adds, renames and removes links at any time, also while a daemon reads them.
class ChangingLinksSlow {
    private static final String CHANGES = """
            round() {
                echo "link add swlink0 type veth peer name swlink1"
                echo "address add 10.99.0.1/24 dev swlink0"
                echo "address add 10.99.1.1/24 dev swlink1"
                for flip in $(seq 20); do
                    echo "link set swlink0 name swlink2"
                    echo "link set swlink2 name swlink0"
                done
                echo "link delete swlink0"
            }
            for _ in $(seq 100); do round | ip -batch - || exit; done
            """;

    @Test void linksThatChangeWhileTheyAreReadAreNoError() throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "links are made in a world of the tests' own (root, unshare)");
        Process changes = new ProcessBuilder("sh", "-c", CHANGES).inheritIO().start();
        try {
            while (changes.isAlive()) {
                assertTrue(HostInterface.readAll().stream()
                        .anyMatch(link -> link.kind() == HostInterface.Kind.LOOPBACK));
                HostInterface.read("swlink0");
            }
        } finally {
            changes.onExit().join();
        }
        assertEquals(0, changes.exitValue());
    }
}
