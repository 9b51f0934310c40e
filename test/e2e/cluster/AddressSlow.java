package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The address under which a node is known. It is chosen automatically if it is unambiguous;
/// otherwise the user names it. It is shown in its usual notation.
class AddressSlow {
    private static final String CHOOSE = "could not choose an IP address to advertise since this "
            + "system has multiple addresses on ";

    @Test
    void ambiguousAddressIsRefused() throws IOException {
        try (TestNetwork network = TestNetwork.of(1); Lab lab = Lab.ofProcesses()) {
            network.addInterface(0, "second");
            network.addAddress(0, "10.78.0.1/24", "second");
            lab.start(network.on(0));
            refused(lab, CHOOSE + "different interfaces (");
            refused(lab, "10.77.0.1 on eth0");
            refused(lab, "10.78.0.1 on second");
            refused(lab, ") - specify one with --advertise-addr\n");
            try (ApiClient api = new ApiClient(lab)) {
                assertTrue(api.ask("POST", "/swarm/init", "{\"ListenAddr\":\"0.0.0.0:2377\"}")
                        .text().endsWith(")\"}\n"), "Docker's client adds the flag, too");
            }
            network.addAddress(0, "10.77.0.9/24", "eth0");
            refused(lab, CHOOSE + "interface eth0 (10.77.0.", "--advertise-addr", "eth0");
            refused(lab, "advertise address must be a non-zero IP address or network interface "
                    + "(with optional port number)", "--advertise-addr", "nosuch0");
            refused(lab, "a port is a number from 1 to 65535", "--advertise-addr", "second",
                    "--listen-addr", "127.0.0.1:99999");
            refused(lab, "data path address must be a non-zero IP address", "--advertise-addr",
                    "second", "--data-path-addr", "0.0.0.0");
            assertEquals("inactive", TestCluster.info(lab).str("LocalNodeState"));
            assertTrue(lab.swarm("init", "--advertise-addr", "second").ok().out()
                    .contains(" 10.78.0.1:2377\n"));
        }
    }

    /// The command that `init` prints is the one that people type on the next host.
    @Test
    void nodeIsReachedAtThePortThatItListensOn() throws IOException {
        try (TestNetwork network = TestNetwork.of(2); Lab one = Lab.ofProcesses(); Lab two =
                Lab.ofProcesses()) {
            one.start(network.on(0), "--hostname", "one");
            two.start(network.on(1), "--hostname", "two");
            one.swarm("init", "--listen-addr", "0.0.0.0:2378").ok();
            assertEquals("10.77.0.1:2378", managerAddress(one, "one"));
            String join = one.swarm("join-token", "manager").ok().lines().stream()
                    .filter(line -> line.contains(" join --token ")).findFirst().orElseThrow();
            List<String> words = new ArrayList<>(
                    List.of(join.substring(join.indexOf("join")).split(" ")));
            words.addAll(1, List.of("--listen-addr", "eth0:2379"));
            two.swarm(words.toArray(new String[0])).ok();
            assertEquals("10.77.0.2:2379", managerAddress(one, "two"));
        }
    }

    private static String managerAddress(Lab asked, String node) throws IOException {
        return asked.swarm("node", "inspect", "--format", "{{.ManagerStatus.Addr}}", node).ok()
                .text();
    }

    private static void refused(Lab lab, String why, String... flags) throws IOException {
        String[] words = new String[flags.length + 1];
        words[0] = "init";
        System.arraycopy(flags, 0, words, 1, flags.length);
        CommandResult result = lab.swarm(words);
        assertEquals(1, result.status(), result.out());
        assertTrue(result.err().contains(why), result.err());
    }

    @Test
    void addressOfIpv6IsShortAndInBrackets() throws IOException {
        try (Lab one = Lab.ofProcesses(); Lab two = Lab.ofProcesses()) {
            String here = "[::1]:" + Lab.freePort();
            one.start("--hostname", "one");
            two.start("--hostname", "two");
            String output = one.swarm("init", "--advertise-addr", here, "--listen-addr", here).ok()
                    .out();
            String join = output.lines().filter(line -> line.contains(" join --token "))
                    .findFirst().orElseThrow().strip();
            assertTrue(join.endsWith(" " + here), join);
            two.swarm(join.substring(join.indexOf("join")).split(" ")).ok();
            for (String node : new String[] {"one", "two"}) {
                Lab.await(node + " is at ::1", () -> one.swarm("node", "inspect", "--format",
                        "{{.Status.State}} {{.Status.Addr}}", node).ok().text()
                        .equals("ready ::1"));
            }
            assertEquals(here, one.swarm("node", "inspect", "--format",
                    "{{.ManagerStatus.Addr}}", "one").ok().text());
        }
    }
}
