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
            each() { for n in 0 1 2 3 4 5 6 7 8 9; do echo "$1" | sed "s/N/$n/g"; done; }
            add=$(each "link add swlinkN type veth peer name swpeerN"
                each "address add 10.99.N.1/24 dev swlinkN")
            rename=$(each "link set swlinkN name swotherN"; each "link set swotherN name swlinkN")
            delete=$(each "link delete swlinkN")
            for _ in $(seq 15); do
                printf '%s\\n' "$add" "$rename" "$rename" "$rename" "$delete" | ip -batch - || exit
            done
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
