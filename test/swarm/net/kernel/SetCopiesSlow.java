package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Our rules follow the operator's ipset, and never keep it in use. The test runs `main` with the
/// real iptables and ipset in a new network namespace.
class SetCopiesSlow {
    private static final String MATCH = "-m set --match-set office src ";
    private static final String SCRIPT = "iptables -F INPUT; ipset -q destroy office || :; "
            + "ipset create office hash:net; ipset add office %s; iptables -A INPUT " + MATCH
            + "-j ACCEPT";

    @Test void operatorMakesTheSetAnewAndItsCopyFollowsAndEnds() throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "namespaces are made in a world of the tests' own (root, unshare)");
        assertEquals(List.of("192.0.2.1", "192.0.2.2", "office"), CommandResult.run("unshare",
                "--net", Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), SetCopiesSlow.class.getName()).ok().lines());
    }

    /// Prints the members of the set in our rule after each run of the operator's script, and then
    /// the sets that outlast the rule.
    public static void main(String[] args) throws IOException {
        Firewall firewall = new Firewall(Iptables.forIpv4(), System.out::println);
        Ruleset rules = new Ruleset();
        rules.enter("mangle", "PREROUTING", "", ClosingRules.ENTRY)
                .add(SetCopies.inCopies(MATCH) + "-j RETURN");
        for (String member : List.of("192.0.2.1", "192.0.2.2")) {
            shell(SCRIPT.formatted(member));
            firewall.forget();
            firewall.write(PortRules.OWNER, rules).orFail("cannot write");
            shell("ipset save $(iptables -t mangle -S | grep -o 'match-set [^ ]*' | cut -d' ' -f2) "
                    + "| grep ^add | cut -d' ' -f3");
        }
        firewall.write(PortRules.OWNER, new Ruleset()).orFail("cannot remove");
        shell("ipset list -n");
    }

    private static void shell(String script) throws IOException {
        System.out.print(CommandResult.run("sh", "-ec", script).ok().out());
    }
}
