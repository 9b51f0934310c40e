package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.Lab;
import e2e.examples.Document;
import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// The status names the settings of a host that stop traffic, and their remedies work.
class HostSlow extends RoutedHosts {
    @Order(1)
    @Test void hostThatDoesNotForwardIsNamedUntilTheRemedyIsRun() throws IOException {
        net.sh(1, "sysctl -w net.ipv4.ip_forward=0");
        Lab.await("the status names it", () -> lab.status().matches(".*node2.*ip_forward=0.*"));
        net.sh(1, lab.status().replaceFirst(".*`(sysctl [^`]*)`.*", "$1"));
        lab.awaitClientSeen("10.77.0.2:8080");
        Lab.await("the status is clean", () -> !lab.status().contains("sysctl"));
    }

    @Order(1)
    @Test void taskReachesItsHostWithTheRuleOfTheGuide() throws IOException {
        String rule = Document.read("man/swarm-guide.7.md")
                .replaceFirst("(?s).*(iptables -I INPUT -i br-vx[^\n]*).*", "$1");
        String ask = "timeout 2 nc host.docker.internal 5432";
        net.sh(0, "iptables -A INPUT -p tcp --dport 5432 -j DROP; "
                + "timeout 120 busybox nc -l -p 5432 -e echo hello >/dev/null 2>&1 &");
        assertEquals("", lab.exec(0, "idle", ask).text());
        net.sh(0, rule);
        Lab.await("the host answers", () -> lab.exec(0, "idle", ask).text().equals("hello"));
    }

    @Order(2)
    @Test void statusBlamesTheTunnelsPortOnlyIfItIsClosed() throws IOException {
        net.sh(1, "nft add table inet own; "
                + "nft add chain inet own in '{ type filter hook input priority -1; }'; "
                + "nft add rule inet own in iifname swarm0 ct state new drop");
        Lab.await("the status names the interface", () -> lab.status().contains("on node2: the "
                + "tunnel is open, but probes"));
        assertFalse(lab.status().contains("4789"), lab.status());
        lab.cluster.heartbeat("4s");
        net.sh(1, "nft add rule inet own in iifname eth0 udp dport 4789 drop");
        Lab.await("the status names the port", () -> lab.status().contains("on node2: no answer "
                + "from 10.77.0.2 on 4789/udp"));
        lab.cluster.unhurried();
        net.sh(1, "nft delete table inet own");
        Lab.await("the status is clean", () -> !lab.status().contains("cannot reach"));
    }

    @Order(3)
    @Test void nodeThatLosesTheEnginesRulesIsNamedAndKeepsItsTasks() throws IOException {
        String container = cluster.engine(0).container("idle");
        net.sh(0, "nft flush ruleset");
        Lab.await("the status names it", () -> lab.status().matches(".*node1.* another program has "
                + "removed the engine's firewall rules.* `systemctl restart docker`.*"));
        lab.docker("service update -d --publish-add 8082:80 idle").ok();
        Lab.await("the new task waits", () -> lab.docker("service ps --no-trunc idle").text()
                .contains("container engine not usable on 1 node"));
        assertEquals(container, cluster.engine(0).container("idle"));
        cluster.engine(0).restart();
        lab.awaitClientSeen("10.77.0.1:8082");
        Lab.await("the status is clean", () -> !lab.status().contains("firewall"));
    }
}
