package e2e.net;

import e2e.Lab;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Clients without timeouts work as soon as their service does.
class ConnectionsSlow {
    @Test void clientsAreRefusedWithoutATaskAndLeaveOnlyOneThatIsGone() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            lab.createDb("--replicas 0");
            List<String> app = lab.inApp();
            String dial = "timeout 5 busybox nc " + lab.virtualIp("db") + " 81";
            Lab.await("a service refuses before its first task",
                    () -> TestNetwork.sh(app, dial).err().contains("refused"));
            String datagram = TrafficLab.PEER + "udp " + lab.virtualIp("db") + " 81 1";
            Lab.await("it refuses UDP too",
                    () -> TestNetwork.sh(app, datagram).err().contains("refused"));
            lab.startClients("early");
            lab.swarm("service scale -d db=1");
            lab.awaitAnswers();
            lab.loseDaemonAndThenHost();
        }
    }
}
