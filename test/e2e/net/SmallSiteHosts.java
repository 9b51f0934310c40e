package e2e.net;

import e2e.TestCluster;
import e2e.TestNetwork;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestMethodOrder;

/// A manager and a worker with engines, and what small sites run: `web` on both with port 8080, and
/// on the worker a name server `dns` with a port of mode host and a hardened `proxy`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class SmallSiteHosts {
    static final String SOCKET = "/var/run/docker.sock";

    static TrafficLab lab;
    static TestCluster cluster;
    static TestNetwork net;

    @BeforeAll static void formSwarm() throws IOException {
        cluster = TestCluster.onEngines(1, 1);
        net = cluster.net();
        lab = new TrafficLab(cluster);
        cluster.heartbeat("1m");
        lab.docker("network create -d overlay front").ok();
        lab.docker("network create -d overlay back").ok();
        lab.create("web", -1, "--mode global --network back -p 8080:80 --restart-delay 1h");
        lab.create("dns", 1, "--network front -p mode=host,published=53,target=82,protocol=udp");
        lab.create("proxy", 1, "--network front --read-only --mount type=tmpfs,dst=/www "
                + "--mount type=bind,src=" + SOCKET + ",dst=" + SOCKET);
        lab.awaitTasks(4);
    }

    @AfterAll static void close() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }
}
