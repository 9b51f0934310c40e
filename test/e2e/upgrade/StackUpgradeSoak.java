package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.net.TrafficLab;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Releases that are too old to be peers are upgraded on all hosts together. The stack keeps its
/// containers.
class StackUpgradeSoak extends StackHosts {
    @Test
    void stackWithPortsInTheKernelIsServed() throws IOException {
        upgradeTogether("1d59ab1");
    }

    @Test
    void stackWithPortsInTheProxyIsServed() throws IOException {
        upgradeTogether("023258c");
        awaitKernel(nodes.getFirst());
    }

    @Override TestEngine startEngine(int host) throws IOException {
        return TestEngine.startWithoutUdev(net, host);
    }

    private void upgradeTogether(String commit) throws IOException {
        form(ReleasedJar.of(commit));
        // A daemon may start slowly, and one of version 0.1 does not announce its restart.
        nodes.getFirst().docker("swarm", "update", "--dispatcher-heartbeat", "20s").ok();
        deploy(1);
        List<String> containers = containers();
        for (Lab lab : nodes) {
            lab.stop();
            lab.install(THIS);
        }
        for (int host = 0; host < HOSTS; host++) {
            start(host);
        }
        awaitReady();
        awaitServed(1);
        assertEquals(containers, containers());
        deploy(2);
    }

    /// The kernel takes over only when it is asked to, and the rule of a port still closes it.
    private void awaitKernel(Lab manager) throws IOException {
        List<String> client = net.addStranger(TrafficLab.CLIENT);
        String ask = "timeout 2 busybox wget -qO- http://" + net.address(2) + ":8010";
        net.sh(2, "iptables -A INPUT -p tcp --dport 8010 -j DROP");
        assertEquals("", TestNetwork.sh(client, ask).text());
        manager.swarm("update", "--port-forwarding", "kernel").ok();
        Lab.await("the kernel forwards",
                () -> net.sh(2, "iptables-save -t nat").contains("8010"));
        assertEquals("", TestNetwork.sh(client, ask).text());
        net.sh(2, "iptables -D INPUT -p tcp --dport 8010 -j DROP");
        Lab.await("the port is open", () -> TestNetwork.sh(client, ask).text().equals("secret"));
    }
}
