package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;

import e2e.Lab;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A client that awaits no acknowledgement goes on when the host of its task returns, although it
/// has sent something before.
class QuietClientsSoak {
    /// While it empties its buffer, it tells the lost host of the free space.
    @Test void slowReaderGoesOn() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            createGlobal(lab, "yes $NODE");
            follow(lab, "slow-listener");
            lab.cluster.net().unplug(WORKER);
            for (KeptClient client : lab.clients) {
                Lab.await("the buffer is empty", () -> client.answers().getLast().equals("empty"));
            }
            lab.awaitWorker("down");
            serveOnManager(lab);
            lab.causeSweep();
            lab.cluster.net().plugIn(WORKER);
            KeptClient.awaitAnswers(lab.clients, 3);
        }
    }

    @Test void listenerGoesOnAfterAnEarlierLossHasEndedAllConnections() throws IOException {
        try (ConnectionLab lab = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            createGlobal(lab, "while echo $NODE; do sleep 0.3; done");
            serveOnManager(lab);
            follow(lab, "prober");
            lab.cluster.net().unplug(WORKER);
            for (KeptClient client : lab.clients) {
                client.awaitEnd();
            }
            lab.stopClients();
            lab.cluster.net().plugIn(WORKER);
            lab.awaitWorker("ready");

            follow(lab, "listener");
            lab.cluster.net().unplug(WORKER);
            lab.awaitWorker("down");
            lab.causeSweep();
            lab.cluster.net().plugIn(WORKER);
            lab.awaitAnswers();
        }
    }

    /// Creates `db`, whose tasks run a script for each client. The manager has none yet.
    private static void createGlobal(ConnectionLab lab, String script) throws IOException {
        lab.prepare();
        List<String> words = new ArrayList<>(List.of(("service create -d --no-resolve-image "
                + "--name=db --mode=global --network=back -p8081:81 --env=NODE={{.Node.ID}} "
                + "busybox:lab nc -ll -p81 -e sh -c").split(" ")));
        words.add(script);
        lab.cluster.node(MANAGER).swarm(words.toArray(String[]::new)).ok();
        lab.awaitRunning("db", WORKER);
    }

    private static void serveOnManager(ConnectionLab lab) throws IOException {
        lab.setAvailability(MANAGER, "active");
        lab.awaitRunning("db", MANAGER);
    }

    /// Connects clients with a role of peer.py to the worker's task, by address and by port.
    private static void follow(ConnectionLab lab, String role) throws IOException {
        String follow = "exec " + TrafficLab.PEER + "follow ";
        String rest = lab.cluster.id(WORKER) + " " + role;
        lab.start(role + "-vip", lab.inApp(), follow + lab.virtualIp("db") + " 81 " + rest);
        lab.start(role + "-port", lab.traffic.client,
                follow + lab.cluster.net().address(MANAGER) + " 8081 " + rest);
        lab.awaitAnswers();
    }
}
