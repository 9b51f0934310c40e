package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;

import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import swarm.json.Json;
import swarm.runtime.IoAction;

/// Plays the table WHICH TASK SERVES of swarm-net(7). Three services have a task on each of two
/// hosts, and the rows are about those on the worker. The clients use the manager.
class ServingTableSoak {
    /// A task sends its id three times a second, and whenever it receives a line.
    private static final String SERVE = "while echo $HOSTNAME; do read -r -t 0.3 _; done";
    private static final String PAIR = "--replicas 2 --replicas-max-per-node 1 ";
    private static final String LABELLED = "--constraint node.labels.serve==yes";
    private static final List<Served> SERVICES = List.of(
            new Served("replicated", 7_001, PAIR + LABELLED),
            new Served("global", 7_002, "--mode global " + LABELLED),
            new Served("volume", 7_003, PAIR + "--mount src=rows,dst=/rows -l swarm.data=pinned"));
    /// Three seconds of a task's lines, which is longer than a sweep with its probe.
    private static final int SURVIVED_LINES = 10;

    private record Served(String name, int port, String flags) { }

    /// What becomes of open connections.
    private enum Open { STAY, END }

    private record Row(String task, IoAction event, boolean serves, Open connections) { }

    private ConnectionLab lab;
    /// The prefix that runs a program in the network of a container that is not a task.
    private List<String> inside;
    /// By service, its task on the worker.
    private final Map<Served, Json.Obj> tasks = new TreeMap<>((a, b) -> a.port - b.port);

    private List<Row> table() {
        return List.of(
                new Row("runs", () -> connect("first"), true, Open.STAY),
                new Row("its node is down; another serves", this::pullCable, false, Open.END),
                new Row("its node is back", this::plugIn, true, Open.STAY),
                new Row("its node is down; no other serves", this::loseOthersAndDaemon,
                        true, Open.STAY),
                new Row("the same, after its host was silent", this::interruptCable,
                        true, Open.STAY),
                new Row("is told to stop", this::orderStop, false, Open.STAY),
                new Row("has ended", lab::killContainers, false, Open.END));
    }

    @Test @Timeout(1_200)
    void everyClientGetsTheSameAnswer() throws IOException {
        try (ConnectionLab opened = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab = opened;
            deploy();
            for (Row row : table()) {
                System.out.println("a task: " + row.task());
                row.event().run();
                for (Served service : SERVICES) {
                    awaitNewClients(service, row.serves());
                }
                check(row.connections());
            }
        }
    }

    private void deploy() throws IOException {
        lab.prepare();
        lab.setAvailability(MANAGER, "active");
        for (int host : List.of(MANAGER, WORKER)) {
            lab.swarm("node update --label-add serve=yes " + lab.cluster.id(host));
        }
        for (Served service : SERVICES) {
            List<String> words = new ArrayList<>(List.of(("service create -d --no-resolve-image "
                    + "--network back --hostname {{.Task.ID}} --stop-grace-period 10m --name "
                    + service.name + " -p " + service.port + ":81 " + service.flags
                    + " busybox:lab nc -ll -p 81 -e sh -c").split(" ")));
            words.add(SERVE);
            lab.cluster.node(MANAGER).swarm(words.toArray(String[]::new)).ok();
            lab.awaitRunning(service.name, MANAGER);
            lab.awaitRunning(service.name, WORKER);
            tasks.put(service, listed(service).stream()
                    .filter(task -> task.str("NodeID").equals(lab.cluster.id(WORKER)))
                    .findFirst().orElseThrow());
        }
        lab.traffic.docker("run -d --name client.1 --network back busybox:lab sleep 1d").ok();
        inside = lab.traffic.in(MANAGER, "client");
    }

    // The events

    private void pullCable() throws IOException {
        lab.cluster.net().unplug(WORKER);
        lab.awaitWorker("down");
    }

    private void plugIn() throws IOException {
        lab.cluster.net().plugIn(WORKER);
        lab.awaitWorker("ready");
        lab.stopClients();
        connect("second");
    }

    private void loseOthersAndDaemon() throws IOException {
        lab.setAvailability(MANAGER, "drain");
        TestEngine engine = lab.cluster.engine(MANAGER);
        for (Served service : SERVICES) {
            Lab.await("only the worker serves", () -> listed(service).size() == 1);
            engine.docker("kill", engine.container(service.name)).ok();
        }
        lab.cluster.node(WORKER).kill();
        lab.awaitWorker("down");
    }

    /// While a host is silent, each new container on the network causes a sweep.
    private void interruptCable() throws IOException {
        lab.cluster.net().unplug(WORKER);
        lab.traffic.docker("run --rm --network back busybox:lab sleep 5").ok();
        lab.traffic.docker("run --rm --network back busybox:lab sleep 3").ok();
        lab.cluster.net().plugIn(WORKER);
    }

    private void orderStop() throws IOException {
        lab.cluster.start(WORKER);
        lab.awaitWorker("ready");
        lab.swarm("node update --label-rm serve " + lab.cluster.id(WORKER));
        lab.swarm("service scale -d volume=0");
        lab.swarm("service create -q --no-resolve-image --mode replicated-job --name sweep "
                + "--network back busybox:lab true");
    }

    // New clients

    private void awaitNewClients(Served service, boolean serves) throws IOException {
        Json.Obj task = tasks.get(service);
        String id = task.str("ID");
        String address = task.arr("NetworksAttachments").getLast().asObj().arr("Addresses")
                .getFirst().text().replaceAll("\"|/.*", "");
        String what = service.name + (serves ? " serves" : " does not serve") + " on the worker: ";
        Lab.await(what + "in /tasks", () ->
                listed(service).stream().anyMatch(its -> its.str("ID").equals(id)) == serves);
        Lab.await(what + "by name", () -> addresses(service).contains(address) == serves);
        for (Way way : ways(service)) {
            Lab.await(what + "by " + way.name, () -> {
                Set<String> answers = way.greetings();
                return !answers.contains("silence") && answers.contains(id) == serves;
            });
        }
    }

    /// Returns the tasks that a proxy takes from the API.
    private List<Json.Obj> listed(Served service) throws IOException {
        String filters = "{'service':['" + service.name + "'],'desired-state':['running']}";
        return lab.cluster.list(MANAGER, "/tasks?filters=" + filters.replace("'", "%22")).stream()
                .map(Json::asObj).filter(task -> task.obj("Status").str("State").equals("running"))
                .toList();
    }

    private List<String> addresses(Served service) throws IOException {
        return lab.traffic.exec(MANAGER, "client", "nslookup -type=a tasks." + service.name
                + " 127.0.0.11 | awk '/^Address/ {print $2}'").lines();
    }

    /// A machine of clients, and the address and port that they dial.
    private record Way(String name, List<String> from, String to) {
        /// Returns the first lines of four connections. A refusal gives none.
        Set<String> greetings() throws IOException {
            return new TreeSet<>(TestNetwork.sh(from, TrafficLab.PEER + "greet " + to + " 4").ok()
                    .lines());
        }
    }

    private List<Way> ways(Served service) throws IOException {
        return List.of(new Way("address", inside, lab.virtualIp(service.name) + " 81"),
                new Way("port", lab.traffic.client,
                        lab.cluster.net().address(MANAGER) + " " + service.port));
    }

    // Open connections

    private void connect(String round) throws IOException {
        for (Served service : SERVICES) {
            for (Way way : ways(service)) {
                for (String role : List.of("sender", "prober", "listener")) {
                    lab.start(String.join("-", round, role, service.name, way.name), way.from,
                            "exec " + TrafficLab.PEER + "follow " + way.to + " "
                                    + tasks.get(service).str("ID") + " " + role);
                }
            }
        }
        lab.awaitAnswers();
    }

    /// These clients do not connect again, so further lines come on their first connections.
    private void check(Open expected) throws IOException {
        if (expected == Open.STAY) {
            KeptClient.awaitAnswers(lab.clients, SURVIVED_LINES);
            return;
        }
        for (KeptClient client : lab.clients) {
            client.awaitEnd();
        }
    }
}
