package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;

import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A client learns that its task is gone, although it sends nothing and the task could not tell it.
class QuietClientsSoak {
    @Test void allReachTheSuccessorOfALostHostsTask() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            try (GreetedClients clients = new GreetedClients(lab, "")) {
                clients.admit(MANAGER);
                lab.setAvailability(MANAGER, "active");
                lab.cluster.net().unplug(WORKER);
                clients.assertSuccessorGreets();
            }
        }
    }

    /// The successor has the same address, and the same port on the same node.
    @Test void allReachTheSuccessorOfAPinnedTaskThatHasEndedUnreachably() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            try (GreetedClients clients = new GreetedClients(lab, "--mount src=rows,dst=/rows")) {
                lab.cluster.net().unplug(WORKER);
                lab.awaitWorker("down");
                lab.causeSweep();
                clients.assertConnected();
                lab.killContainers();
                lab.cluster.net().plugIn(WORKER);
                clients.assertSuccessorGreets();
            }
        }
    }

    /// While it empties its buffer, it tells the lost host of the free space. Then it is silent.
    @Test void readerOfABacklogGetsItsReset() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab.prepare();
            lab.swarm("service create -d --no-resolve-image --name db --mode global --network back "
                    + "-p 8081:81 busybox:lab nc -ll -p 81 -e yes");
            lab.awaitRunning("db", WORKER);
            String follow = "exec " + TrafficLab.PEER + "follow %s %d y slow-listener";
            lab.start("vip", lab.inApp(), follow.formatted(lab.virtualIp("db"), 81));
            lab.start("port", lab.traffic.client,
                    follow.formatted(lab.cluster.net().address(MANAGER), 8_081));
            lab.awaitAnswers();
            lab.cluster.net().unplug(WORKER);
            for (KeptClient client : lab.clients) {
                Lab.await("the buffer is empty", () -> client.answers().getLast().equals("empty"));
            }
            lab.setAvailability(MANAGER, "active");
            for (KeptClient client : lab.clients) {
                client.awaitEnd();
            }
        }
    }
}
