package swarm.core.manager;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import run.Recording;
import run.TestPaths;
import sim.SimEngine;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentConfig;
import swarm.core.agent.AgentEvent;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentOutput;
import swarm.core.agent.Creator;
import swarm.core.agent.SavedTasks;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.dispatcher.AgentId;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.AgentMessage;
import swarm.core.raft.RaftEvent;
import swarm.core.routes.PortNumbers;
import swarm.core.store.StoreEvent;

/// Plays the stories in golden/swarm on three hosts, each with a real manager, a real agent and a
/// simulated engine. Lines that begin with `>` are commands, indented ones are what follows, and
/// all others are notes for the reader.
class RecordedSwarmTest {
    private static final String SERVICE = """
            {"Name":"web","Mode":{"Replicated":{"Replicas":3}},
             "TaskTemplate":{"ContainerSpec":{"Image":"busybox:lab","Args":["run"]}}}""";

    private final TestManagers managers = new TestManagers(3, 10_000);
    private final List<Host> hosts = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    /// The time of the story's fault, in simulated ms; empty before it, when nothing is recorded.
    private Optional<Long> faultAt = Optional.empty();

    @Test void lostLeaderMatchesItsRecording() throws IOException {
        play("swarm/1-lost-leader.txt");
    }

    @Test void crashedContainerMatchesItsRecording() throws IOException {
        play("swarm/2-crashed-container.txt");
    }

    private void play(String name) throws IOException {
        deploy();
        for (String line : Files.readAllLines(TestPaths.dir().resolve("golden").resolve(name))) {
            if (!line.startsWith("  ")) {
                lines.add(line);
            }
            if (line.startsWith("> ")) {
                perform(line.split(" "));
            }
        }
        Recording.assertSame(name, String.join("\n", lines) + "\n");
    }

    private void deploy() {
        managers.useDefaultHeartbeat();
        managers.managers.forEach(manager -> hosts.add(new Host(manager)));
        hosts.forEach(host -> host.link(hosts.getFirst()));
        run(1_000);
        ApiRequest request = ApiRequest.of("POST", "/services/create",
                new TreeMap<>(Map.of("content-type", "application/json")))
                .with(SERVICE.getBytes(StandardCharsets.UTF_8));
        managers.write(managers.leader(), "web",
                ((Route.Write) ApiRouter.route(request, "1.41")).operation());
        run(11_000);
    }

    private void perform(String[] words) {
        faultAt = faultAt.or(() -> Optional.of(managers.now));
        switch (words[1]) {
            case "unplug" -> hosts.stream().filter(host -> host.name.equals(words[2]))
                    .forEach(host -> managers.managers.remove(host.manager));
            case "crash" ->
                hosts.forEach(host -> host.engine.running(words[2]).forEach(host.engine::kill));
            case "wait" -> run(Long.parseLong(words[2]) * 1_000);
            default -> throw new IllegalArgumentException(words[1]);
        }
    }

    private void run(long ms) {
        for (long end = managers.now + ms; managers.now < end; managers.run(1)) {
            living().forEach(Host::runManager);
            living().forEach(Host::runAgent);
        }
    }

    private List<Host> living() {
        return hosts.stream().filter(host -> managers.managers.contains(host.manager)).toList();
    }

    private Host host(NodeId node) {
        return hosts.stream().filter(host -> host.manager.node.equals(node)).findAny()
                .orElseThrow();
    }

    private String describe(StoreEvent event) {
        return switch (event) {
            case StoreEvent.Updated(Node before, Node node)
                    when before.status().state() != node.status().state() ->
                host(node.id()).name + " is " + node.status().state();
            case StoreEvent.Created(Task task) -> "new " + describe(task);
            case StoreEvent.Updated(Task _, Task task) -> describe(task);
            case StoreEvent _ -> "";
        };
    }

    private String describe(Task task) {
        return "task web." + task.slot()
                + task.nodeId().map(node -> " on " + host(node).name).orElse("") + ": "
                + task.state() + ", desired " + task.desiredState();
    }

    private static String describe(RaftEvent event) {
        return switch (event) {
            case RaftEvent.AskedPreVotes _ -> "asks whether it could win";
            case RaftEvent.StoodForElection(long term) -> "stands for election in term " + term;
            case RaftEvent.Voted _ -> "grants its vote";
            case RaftEvent.BecameLeader _ -> "has won, and appends an empty entry";
            case RaftEvent _ -> "";
        };
    }

    /// Leaves out the calls that watch the engine.
    private static String describe(EngineCall call) {
        return switch (call) {
            case EngineCall.EnsureImage _, EngineCall.Create _, EngineCall.Start _,
                    EngineCall.Inspect _, EngineCall.Stop _ ->
                "calls " + call.getClass().getSimpleName();
            case EngineCall _ -> "";
        };
    }

    /// A manager with the agent and the engine beside it.
    private final class Host {
        private final String name = "node" + (hosts.size() + 1);
        private final SimEngine engine = new SimEngine(new Random(hosts.size()));
        private final TestManager manager;
        private final Agent agent;
        /// The host whose manager the agent has dialed last.
        private Host linked = this;

        Host(TestManager manager) {
            this.manager = manager;
            agent = new Agent(new AgentConfig(manager.node, "c", new Creator("", name), "", "",
                    false, TlsInfo.NONE), SavedTasks.NONE, PortNumbers.Saved.NONE,
                    new Random(hosts.size()), managers.now);
        }

        void link(Host other) {
            linked = other;
            step(new AgentInput.LinkUp());
        }

        void runManager() {
            manager.events.forEach(event -> record(name + " raft", describe(event)));
            manager.events.clear();
            for (ManagerOutput output : manager.outputs) {
                switch (output) {
                    case ManagerOutput.SendToAgent send -> living().stream()
                            .filter(host -> host.manager.node.equals(send.agent().node()))
                            .forEach(host -> host.step(new AgentInput.FromManager(send.message())));
                    case ManagerOutput.Event(ManagerEvent.Leading _) ->
                        record(name + " manager", "begins its Leadership");
                    case ManagerOutput.Applied(var applied) when TestManagers.isLeader(manager) ->
                        applied.events().forEach(event -> record("log", describe(event)));
                    case ManagerOutput _ -> { }
                }
            }
            manager.outputs.clear();
        }

        void runAgent() {
            engine.run(managers.now).forEach(this::step);
            if (agent.deadline() <= managers.now) {
                step(new AgentInput.Tick());
            }
        }

        private void step(AgentInput input) {
            if (input instanceof AgentInput.FromEngine(EngineEvent.ContainerChanged _)) {
                record(name + " engine", "sends an event of the container");
            }
            for (AgentOutput output : agent.step(managers.now,
                    TestManagers.BEGIN.plusMillis(managers.now), input)) {
                switch (output) {
                    case AgentOutput.ToManager(var message) -> send(message);
                    case AgentOutput.Call(long id, EngineCall call) -> {
                        record(name + " agent", describe(call));
                        engine.call(id, call, managers.now);
                    }
                    case AgentOutput.Redial redial -> redial(redial.to());
                    case AgentOutput.Event(AgentEvent.SessionGranted _) ->
                        record(name + " agent", "has a session with " + linked.name);
                    case AgentOutput _ -> { }
                }
            }
        }

        private void send(AgentMessage.ToManager message) {
            if (message instanceof AgentMessage.UpdateTaskStatus update) {
                update.reports().forEach(
                        report -> record(name + " agent", "reports " + report.status().state()));
            }
            linked.manager.mailbox.add(new ManagerInput.FromAgent(
                    new AgentId(manager.node, "boot"), "127.0.0.1", message));
        }

        /// Dials the leader that a manager has named, and otherwise its own manager.
        private void redial(Optional<String> leader) {
            Host next = leader.flatMap(addr -> living().stream()
                    .filter(host -> host.addr().equals(addr)).findAny()).orElse(this);
            record(name + " agent", next == linked ? "" : "dials " + next.name);
            link(next);
        }

        private String addr() {
            return manager.machine.committed().node(manager.node).orElseThrow().manager()
                    .orElseThrow().addr();
        }
    }

    private void record(String who, String what) {
        if (faultAt.isPresent() && !what.isEmpty()) {
            long seconds = (managers.now - faultAt.get()) / 1_000;
            lines.add("  %2d s  %-15s%s".formatted(seconds, who, what));
        }
    }
}
