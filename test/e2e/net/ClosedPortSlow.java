package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// A closed port stays closed in ordinary use, and a rule that does not work is named.
class ClosedPortSlow extends ClosedPortHosts {
    @Order(1)
    @Test void closedPortStaysClosedThroughUpdatesAndRestarts() throws IOException {
        Process closed = lab.start(lab.client, "knock 8080" + ALL);
        for (String order : List.of("stop-first", "start-first", "stop-first")) {
            cluster.node(0).swarm("service", "update", "--force", "--update-order", order, "closed")
                    .ok();
        }
        cluster.node(2).swarm("daemon", "--stop").ok();
        cluster.start(2);
        cluster.node(1).kill();
        cluster.start(1);
        awaitServed();
        assertEquals("[]", TrafficLab.failures(closed));
    }

    @Order(2)
    @Test void rulesByPortCloseItBeforeItOpensAndOnlyToStrangers() throws IOException {
        net.sh(0, "iptables -I DOCKER-USER ! -s 10.77.0.0/25 -p tcp --dport 6080 -j DROP");
        net.sh(1, "iptables -I INPUT -p tcp --dport 6080 -j DROP");
        Process knocks = lab.start(lab.client, "knock 6080 10.77.0.1 10.77.0.2");
        create("late", "-p 6080:80");
        awaitPage("late", friend, "10.77.0.1:6080");
        awaitPage("late", net.on(1), "10.77.0.2:6080");
        awaitPage("late", lab.client, "10.77.0.3:6080");
        assertEquals("[]", TrafficLab.failures(knocks));
        net.sh(1, "iptables -D INPUT -p tcp --dport 6080 -j DROP");
        awaitPage("late", lab.client, "10.77.0.2:6080");
        lab.docker("service rm late").ok();
    }

    @Order(2)
    @Test void portOfModeHostIsClosedFromItsStartAndShownByTheStatus() throws IOException {
        net.sh(1, "iptables -I INPUT ! -s 10.77.0.0/25 -p tcp --dport 5080 -j DROP");
        Process knocks = lab.start(lab.client, "knock 5080 10.77.0.2");
        create("host", "-p published=5080,target=80,mode=host");
        awaitPage("host", friend, "10.77.0.2:5080");
        Lab.await("the status shows it", () -> lab.status().contains("5080/tcp"));
        cluster.node(1).kill();
        cluster.start(1);
        awaitServed();
        Lab.await("the check passes",
                () -> cluster.node(0).swarm("status", "--check").status() == 0);
        assertTrue(lab.status().contains("1 problem"), "only that of the single manager counts");
        assertEquals("", lab.docker("node inspect -f {{.Status.Message}} " + cluster.id(1)).ok()
                .text());
        assertEquals("[]", TrafficLab.failures(knocks));
        net.sh(1, "iptables -I INPUT -p tcp --dport 5080 -j ACCEPT");
        awaitPage("host", lab.client, "10.77.0.2:5080");
        Lab.await("the status drops it", () -> !lab.status().contains("5080/tcp"));
        lab.docker("service rm host").ok();
    }

    /// `FirewallRecipesSoak` has more recipes.
    @Order(3)
    @Test void allowListByPortIsNamedWithTheRuleThatWorks() throws IOException {
        new FirewallTrial(lab, friend).isCorrected("""
                iptables -A DOCKER-USER -s 10.77.0.0/25 -j RETURN
                iptables -A DOCKER-USER -p tcp --dport 9080 -j RETURN
                iptables -A DOCKER-USER -i eth0 -j DROP""", "blocks published port 9080");
    }
}
