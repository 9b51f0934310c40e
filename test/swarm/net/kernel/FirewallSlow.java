package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.model.Problem;

/// Forwarded packets pass the user's rules before ours, also if the engine moves DOCKER-USER while
/// ours are written. Each test runs `main` with the real iptables in a new network namespace.
class FirewallSlow {
    private static final String USER = "-A FORWARD -j DOCKER-USER";
    private static final String OURS = "-A FORWARD -j SWARM-NODE-FORWARD";
    private static final String NFT_RULE =
            "nft add rule ip filter DOCKER-USER ct state invalid drop\n";

    @TempDir
    Path dir;

    @Test void jumpFollowsUserRulesThatReturnDuringTheWrite() throws IOException {
        assertEquals(List.of("written", USER, OURS, "written", USER, OURS),
                writeTwice("", "iptables -I FORWARD -j DOCKER-USER", 1));
    }

    @Test void jumpFollowsUserRulesThatShiftDuringTheWrite() throws IOException {
        String other = "-A FORWARD -o br0 -j ACCEPT";
        assertEquals(List.of("written", other, USER, OURS, "written", other, USER, OURS),
                writeTwice("iptables -I FORWARD -j DOCKER-USER",
                        "iptables -I FORWARD -o br0 -j ACCEPT", 1));
    }

    @Test void reportsUserRulesThatKeepMovingAndSucceedsWhenTheyRest() throws IOException {
        List<String> lines = writeTwice("iptables -I FORWARD -j DOCKER-USER",
                "iptables -I FORWARD -o br0 -j ACCEPT", 2);
        assertEquals("cannot write the firewall rules for published ports: another program keeps "
                + "moving the rule \"" + USER + "\"", lines.getFirst());
        assertEquals(List.of(USER, OURS), lines.subList(lines.size() - 2, lines.size()));
        assertTrue(lines.contains("written"), lines.toString());
    }

    @Test void reportsNoRepairWhileTheFirstOfTwoJumpsToUserRulesMoves() throws IOException {
        assertEquals(List.of("written", USER, OURS, USER, "written", USER, OURS),
                writeTwice("iptables " + USER + "; iptables " + USER, ":", 0,
                        "iptables -D FORWARD -j DOCKER-USER"));
    }

    @Test void warnsThatUserRulesMayBeBypassedIfTheTableCannotBeRead() throws IOException {
        List<String> lines = writeTwice("iptables " + USER + "\n" + NFT_RULE
                + "mount --bind /dev/null \"$(command -v nft)\"", ":", 0);
        assertEquals("cannot remove outdated firewall rules, and published ports may bypass "
                + "DOCKER-USER: table filter has a rule that only nft can list", lines.getLast());
    }

    private List<String> writeTwice(String setUp, String move, int times) throws IOException {
        return writeTwice(setUp, move, times, ":");
    }

    /// Returns the output of `main`. Another program runs `move` just before each of the first
    /// `times` insertions of our jump, and `between` before the second write.
    private List<String> writeTwice(String setUp, String move, int times, String between)
            throws IOException {
        TestEngine.need("own".equals(System.getenv("SWARM_TEST_WORLD")),
                "namespaces are made in a world of the tests' own (root, unshare)");
        String path = System.getenv("PATH");
        Path program = Files.writeString(dir.resolve("iptables-restore"), """
                #!/bin/sh
                PATH='%s'
                cat > "$0.input"
                if grep -q '^-I FORWARD' "$0.input"; then
                    echo >> "$0.count"
                    if [ "$(wc -l < "$0.count")" -le %d ]; then %s; fi
                fi
                exec iptables-restore "$@" < "$0.input"
                """.formatted(path, times, move));
        assertTrue(program.toFile().setExecutable(true));
        return CommandResult.run(Map.of("PATH", dir + ":" + path), List.of("unshare", "--net",
                "--mount", "sh", "-ec",
                "iptables -N DOCKER-USER\n" + setUp + "\nexec \"$@\"", "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp", System.getProperty("java.class.path"), FirewallSlow.class.getName(),
                between)).ok().lines();
    }

    /// Writes the jump, and again after the script `args[0]`. Prints each outcome and FORWARD.
    public static void main(String[] args) throws IOException {
        Firewall firewall =
                new Firewall(Iptables.forIpv4(), part -> System.out.println("repairing " + part));
        Ruleset rules = new Ruleset();
        rules.enter("filter", "FORWARD", "", Ruleset.AFTER_USER).add("-j ACCEPT");
        for (int pass = 0; pass < 2; pass++) {
            if (pass > 0) {
                CommandResult.run("sh", "-c", args[0]).ok();
            }
            List<Problem> failures = new ArrayList<>();
            firewall.forget();
            firewall.stage(PortRules.OWNER, "published ports", _ -> rules);
            firewall.commit(failures);
            System.out.println(failures.isEmpty() ? "written" : failures.getFirst().cause());
            CommandResult.run("iptables", "-S", "FORWARD").ok().lines().stream()
                    .filter(line -> line.startsWith("-A ")).forEach(System.out::println);
        }
        firewall.problem().map(Problem::cause).ifPresent(System.out::println);
    }
}
