package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tries a firewall recipe on the first two hosts of a lab, and runs the commands that their status
/// prints. In the end port 9080 must be open to all, and 8080 only to the `friend`.
record FirewallTrial(TrafficLab lab, List<String> friend) {
    static final String GUIDE = "iptables -I DOCKER-USER -i eth0 ! -s 10.77.0.0/25 -m conntrack "
            + "--ctorigdstport 8080 --ctdir ORIGINAL -j DROP";
    private static final int HOSTS = 2;
    private static final Pattern COMMAND = Pattern.compile("Run `(iptables [^`]*)`");

    void works(String recipe) throws IOException {
        load(recipe);
        String rules = operatorsRules();
        Lab.await("the recipe has its effect, and no problem",
                () -> hasEffect() && (command(0) + command(1)).isEmpty());
        assertEquals(rules, operatorsRules());
    }

    void isCorrected(String recipe, String problem) throws IOException {
        load(recipe);
        assertFalse(hasEffect(), "the recipe needs no correction");
        Lab.await("the status says: " + problem, () -> lab.status().contains(problem));
        TreeSet<String> done = new TreeSet<>();
        Lab.await("the printed rules work", () -> !followStatus(done) && hasEffect());
    }

    private String operatorsRules() throws IOException {
        return lab.cluster.net().sh(0, "iptables -S | grep -v SWARM");
    }

    /// Replaces the last recipe, once the port has opened without it.
    void load(String recipe) throws IOException {
        TestNetwork net = lab.cluster.net();
        for (int host = 0; host < HOSTS; host++) {
            net.sh(host, "set -e; iptables -F DOCKER-USER; iptables -S INPUT "
                    + "| sed -n '/--dport 8080/s/^-A/iptables -D/p' | sh");
        }
        for (int host = 0; host < HOSTS; host++) {
            String at = net.address(host) + ":8080";
            Lab.await(at + " is open again", () -> answers(lab.client, at));
            net.sh(host, "set -e; " + recipe);
        }
    }

    /// Runs each printed command that is not `done`. Returns whether any is printed.
    private boolean followStatus(TreeSet<String> done) throws IOException {
        boolean printed = false;
        for (int host = 0; host < HOSTS; host++) {
            String command = command(host);
            printed |= !command.isEmpty();
            if (!command.isEmpty() && done.add(host + command)) {
                lab.cluster.net().sh(host, command);
            }
        }
        return printed;
    }

    /// Returns the correction that the status prints for a host; empty if there is none.
    String command(int host) throws IOException {
        Matcher command = COMMAND.matcher(lab.docker("node inspect -f {{.Status.Message}} "
                + lab.cluster.id(host)).ok().text());
        return command.find() && lab.status().contains(command.group(1)) ? command.group(1) : "";
    }

    private boolean hasEffect() throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            String at = lab.cluster.net().address(host);
            if (!answers(lab.client, at + ":9080") || !answers(friend, at + ":8080")
                    || answers(lab.client, at + ":8080")) {
                return false;
            }
        }
        return true;
    }

    static boolean answers(List<String> from, String at) throws IOException {
        return TestNetwork.sh(from, "timeout 1 busybox wget -qO- http://" + at + "/").status() == 0;
    }
}
