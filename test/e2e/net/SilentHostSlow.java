package e2e.net;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Calls between services avoid a silent host long before it is down.
class SilentHostSlow {
    private static final String CALLS = "for i in 1 2 3 4; do timeout 2 wget -qO- http://vip "
            + "|| echo failed; done | sort -u";

    @Test void virtualAddressesAndNamesLeaveItsTasksOutUntilItAnswers() throws IOException {
        try (TrafficLab lab = new TrafficLab(TestCluster.onEngines(1, 1))) {
            lab.cluster.heartbeat("10m");
            lab.docker("network create -d overlay back").ok();
            lab.create("vip", -1, "--network back --mode global");
            lab.create("dnsrr", -1, "--network back --mode global --endpoint-mode dnsrr");
            lab.create("single", 1, "--network back --endpoint-mode dnsrr");
            lab.awaitTasks(5);
            awaitAnswers(lab, 2);
            lab.cluster.net().sh(1, "iptables -w -t raw -I PREROUTING -i eth0 -j DROP");
            awaitAnswers(lab, 1);
            assertNotEquals("", lab.resolve(0, "vip", "single"), "the last task keeps its name");
            lab.cluster.net().sh(1, "iptables -w -t raw -D PREROUTING -i eth0 -j DROP");
            awaitAnswers(lab, 2);
        }
    }

    private static void awaitAnswers(TrafficLab lab, int tasks) throws IOException {
        Lab.await(tasks + " tasks answer all calls", () -> {
            List<String> answers = lab.exec(0, "vip", CALLS).lines();
            return answers.size() == tasks && !answers.contains("failed");
        });
        for (String name : List.of("tasks.vip", "dnsrr")) {
            String lookup = "nslookup -type=a " + name + " 127.0.0.11 | grep ^Name";
            Lab.await(name + " has " + tasks + " addresses",
                    () -> lab.exec(0, "vip", lookup).lines().size() == tasks);
        }
    }
}
