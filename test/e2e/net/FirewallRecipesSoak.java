package e2e.net;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Common firewall recipes on two hosts. Each is meant to close port 8080 to a stranger, and to
/// leave 9080 open. The tasks run on the second host.
class FirewallRecipesSoak {
    private static TrafficLab lab;
    private static FirewallTrial trial;

    @BeforeAll static void formSwarm() throws IOException {
        lab = new TrafficLab(TestCluster.onEngines(1, 1));
        trial = new FirewallTrial(lab, lab.cluster.net().addStranger("10.77.0.100"));
        lab.docker("network create -d overlay front").ok();
        lab.create("public", 1, "-p 9080:80 --network front");
        lab.create("closed", 1, "-p 8080:80");
        lab.awaitTasks(2);
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    @Test void ruleOfTheGuideWorksAsItIs() throws IOException {
        trial.works(FirewallTrial.GUIDE);
    }

    @Test void allowListByTheOriginalPortWorksAsItIs() throws IOException {
        trial.works("""
                iptables -A DOCKER-USER -s 10.77.0.0/25 -j RETURN
                iptables -A DOCKER-USER -p tcp -m conntrack --ctorigdstport 9080 -j RETURN
                iptables -A DOCKER-USER -i eth0 -j DROP""");
    }

    @Test void denyListByPortWorks() throws IOException {
        trial.works("iptables -A DOCKER-USER -i eth0 ! -s 10.77.0.0/25 -p tcp --dport 8080 "
                + "-m comment --comment 'only -s our LAN' -j DROP");
    }

    @Test void negatedPortIsCorrected() throws IOException {
        trial.isCorrected("iptables -A DOCKER-USER -i eth0 ! -s 10.77.0.0/25 -p tcp "
                + "! --dport 9080 -j DROP", "blocks published port 9080/tcp");
    }

    @Test void banOfFail2banWorks() throws IOException {
        trial.works("""
                iptables -N f2b
                iptables -A f2b -s 10.77.0.200 -j REJECT
                iptables -A DOCKER-USER -p tcp -m multiport --dports 8080,8443 -j f2b""");
    }

    @Test void rulesOfUfwDockerAreCorrected() throws IOException {
        trial.isCorrected("""
                iptables -N ufw-user-forward
                iptables -A ufw-user-forward -p tcp --dport 9080 -j ACCEPT
                iptables -N ufw-docker-logging-deny
                iptables -A ufw-docker-logging-deny -j DROP
                iptables -A DOCKER-USER -j ufw-user-forward
                iptables -A DOCKER-USER -s 10.77.0.0/25 -j RETURN
                iptables -A DOCKER-USER -p tcp --syn -d 10.0.0.0/8 -j ufw-docker-logging-deny
                iptables -A DOCKER-USER -p tcp --syn -d 172.16.0.0/12 -j ufw-docker-logging-deny""",
                "published port");
    }

    @Test void ruleInInputWorks() throws IOException {
        trial.works("""
                iptables -A INPUT -s 10.77.0.0/25 -p tcp --dport 8080 -j ACCEPT
                iptables -A INPUT -p tcp --dport 8080 -j DROP""");
        TestNetwork net = lab.cluster.net();
        for (int host = 0; host < 2; host++) {
            assertTrue(FirewallTrial.answers(net.on(host), net.address(host) + ":8080"));
        }
    }

    @Test void ruleThatCannotBeCopiedIsNamed() throws IOException {
        trial.load("""
                iptables -A DOCKER-USER -m mark --mark 1 -j RETURN
                iptables -A DOCKER-USER -i eth0 ! -s 10.77.0.0/25 -p tcp --dport 8080 -j DROP""");
        String problem = "does not close published port 8080/tcp";
        Lab.await("the status names it", () -> lab.status().contains(problem));
        for (int host = 0; host < 2; host++) {
            lab.cluster.net().sh(host, FirewallTrial.GUIDE);
        }
        Lab.await("the problem ends", () -> !lab.status().contains(problem));
    }

    @Test void banInInputAtTheAddressOfTheHostWorks() throws IOException {
        trial.works("""
                iptables -N f2b-web
                iptables -A f2b-web -s 10.77.0.200 -j REJECT
                iptables -A INPUT -d 10.77.0.0/24 -p tcp --dport 8080 -j f2b-web""");
    }

    @Test void hostReachesItsOwnClosedPortAfterTheCorrection() throws IOException {
        TestNetwork net = lab.cluster.net();
        trial.works(FirewallTrial.GUIDE);
        net.sh(1, "iptables -A DOCKER-USER -p tcp --syn -j DROP");
        Lab.await("the status names it", () -> trial.command(1).contains("-s 240.0.0.0/8"));
        net.sh(1, trial.command(1));
        Lab.await("the port answers", () -> FirewallTrial.answers(net.on(0), "10.77.0.1:8080"));
        Lab.await("the problem ends", () -> trial.command(1).isEmpty());
    }

    /// An engine with the nftables backend writes no jump.
    @Test void chainThatNoPacketEntersWorks() throws IOException {
        trial.works("iptables -D FORWARD -j DOCKER-USER; " + FirewallTrial.GUIDE);
        for (int host = 0; host < 2; host++) {
            lab.cluster.net().sh(host, "iptables -I FORWARD -j DOCKER-USER");
        }
    }
}
