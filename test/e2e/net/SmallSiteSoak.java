package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// The daemon of a small site's worker is killed.
class SmallSiteSoak extends SmallSiteHosts {
    @Order(1)
    @Test void taskWithAReadOnlyRootKeepsTheSocketOverRestartsOfTheDaemon() throws IOException {
        String root = "/proc/" + lab.in(1, "proxy").getLast() + "/root";
        for (int restart = 0; restart < 2; restart++) {
            cluster.node(1).kill();
            cluster.start(1);
            Lab.await("the daemon answers in the task", () -> TestNetwork.sh(net.on(1),
                    "docker -H unix://" + root + SOCKET + " info -f '{{.Swarm.NodeID}}'").text()
                    .equals(cluster.id(1)));
        }
        assertEquals("chmod: " + SOCKET + ": Read-only file system",
                lab.exec(1, "proxy", "chmod 666 " + SOCKET + " 2>&1").text());
    }

    /// The long restart delay keeps the node from starting the task again by itself.
    @Order(2)
    @Test void nodeWhoseTasksHaveDiedGetsNoClientsBeforeItReachesTheLeader() throws IOException {
        String cut = " OUTPUT -p tcp --dport 2377 -j REJECT --reject-with tcp-reset";
        String fetch = "for i in 1 2 3 4; do timeout 3 busybox wget -q -O - http://%s/ || echo; "
                + "done | sort -u";
        String pages = fetch.formatted(net.address(0) + ":8080");
        TestEngine engine = cluster.engine(1);
        cluster.node(1).kill();
        engine.docker("kill", engine.container("web")).ok();
        net.sh(1, "iptables -I" + cut);
        cluster.start(1);
        String survivor = lab.exec(0, "web", "hostname").out();
        Lab.await("all clients reach the other task",
                () -> TestNetwork.sh(lab.client, pages).out().equals(survivor));
        assertEquals(survivor, lab.exec(0, "web", fetch.formatted("web")).out());
        net.sh(1, "iptables -D" + cut);
        Lab.await("the leader knows", () -> lab.docker("service ps web").out().contains("Failed"));
        lab.docker("service update -d --no-resolve-image --restart-delay 0s web").ok();
        Lab.await("both nodes serve",
                () -> TestNetwork.sh(lab.client, pages).out().matches("(\\w+\n){2}"));
        Lab.await("both are behind the virtual address", () -> TestNetwork.sh(net.on(0),
                "export DOCKER_HOST=" + cluster.engine(0).host() + "; docker exec "
                + "$(docker ps -q -f name=web.) sh -c '" + fetch.formatted("web") + "'")
                .out().matches("(\\w+\n){2}"));
    }
}
