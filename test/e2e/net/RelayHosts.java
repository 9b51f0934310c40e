package e2e.net;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;

/// Hosts of which some are behind a NAT. Host N may have the service `sN`, on a plain and on an
/// encrypted network, with the ports 80N0 and 80N1.
abstract class RelayHosts {
    static TrafficLab lab;
    static TestCluster cluster;

    /// Starts the services of these hosts.
    static void deploy(List<Integer> hosts) throws IOException {
        lab = new TrafficLab(cluster);
        lab.docker("network create -d overlay plain").ok();
        lab.docker("network create -d overlay --opt encrypted secret").ok();
        for (int host : hosts) {
            lab.create("s" + host, host, "--network plain --network secret -p 80" + host + "0:80 "
                    + "-p 80" + host + "1:81");
        }
        lab.awaitTasks(hosts.size());
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    /// Returns the command that sends a megabyte from a task to a name and back, once that answers.
    static String echo(int from, String name) throws IOException {
        awaitAnswer(from, name);
        return String.join(" ", lab.in(from, "s" + from)) + " " + TrafficLab.PEER + "echo "
                + lab.resolve(from, "s" + from, name) + " 81 1000000";
    }

    static void awaitAnswer(int from, String name) throws IOException {
        Lab.await("s" + from + " reaches " + name, () -> lab.exec(from, "s" + from,
                "timeout 3 wget -q -O /dev/null http://" + name + "/").status() == 0);
    }

    static String capture(String command) throws IOException {
        return cluster.net().sh(0, TrafficLab.PEER + "capture " + command).replace('\n', ' ');
    }
}
