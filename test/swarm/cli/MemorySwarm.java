package swarm.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import swarm.cli.command.Api;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.core.api.ApiResponse;
import swarm.core.api.MemoryApi;
import swarm.core.api.QuorumStatus;
import swarm.core.api.Route;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Version;
import swarm.core.orchestrator.LeaderFixtures;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.Snapshot;
import swarm.core.volumes.VolumeLoop;
import swarm.http.Headers;
import swarm.json.Json;

/// A swarm in memory behind the API, with the leader's real loops. Its tasks start at once.
final class MemorySwarm implements Api {
    final VolumeLoop volumes = new VolumeLoop();
    final LeaderFixture leader = LeaderFixtures.all(() -> volumes);
    /// Answers that replace the swarm's, by `METHOD path`.
    final TreeMap<String, ApiResponse> fixed = new TreeMap<>();
    /// The requests that are not reads, as `METHOD path`.
    final List<String> writes = new ArrayList<>();
    /// Runs before each request.
    Consumer<String> before = _ -> { };
    /// Runs after each write.
    Runnable agents = leader::runAgents;
    private final Random random;
    /// The beginning of the ids of the nodes.
    private final String prefix;

    MemorySwarm(String prefix, String... hosts) {
        this.prefix = prefix;
        random = new Random(prefix.hashCode());
        List.of(hosts).forEach(this::join);
    }

    void join(String host) {
        join(id(host), host);
    }

    void join(NodeId id, String host) {
        NodeId model = leader.node(host);
        Node node = leader.view.node(model).orElseThrow();
        leader.write(Change.Delete.of(node), new Change.Create(new Node(id, Version.NONE,
                Instant.EPOCH, Instant.EPOCH, node.spec(), node.description(), node.status(),
                Optional.empty())));
    }

    NodeId id(String host) {
        return new NodeId(prefix + host);
    }

    /// Makes it look like Docker's swarm, which has no backups.
    MemorySwarm ofDocker() {
        fixed.put("GET /swarm/backup", ApiResponse.error(404, "page not found"));
        return this;
    }

    /// Prepares an answer. The JSON has single quotes.
    void fix(String request, String json) {
        fixed.put(request, ApiResponse.text(200, json.replace('\'', '"')));
    }

    /// Sends a request that must succeed. The JSON has single quotes.
    Json call(String request, String json) {
        ApiResponse answer = answer(request.split(" ")[0], request.split(" ")[1],
                json.replace('\'', '"'));
        if (answer.status() >= 300) {
            throw new AssertionError(answer.message());
        }
        return Json.parseOrNull(answer.body());
    }

    @Override public Environment.Answer ask(String method, String target, Json body,
            Headers headers) throws CommandException {
        String request = method + " " + target.split("\\?")[0];
        before.accept(request);
        if (!method.equals("GET")) {
            writes.add(request);
        }
        ApiResponse answer = fixed.containsKey(request) ? fixed.get(request)
                : answer(method, target, body.text());
        return new Environment.Answer(answer.status(), new ByteArrayInputStream(answer.body()), "");
    }

    ApiResponse answer(String method, String target, String text) {
        return answer(MemoryApi.route(method, target, "", text));
    }

    ApiResponse answer(Route route) {
        if (route instanceof Route.Backup) {
            ByteArrayOutputStream lines = new ByteArrayOutputStream();
            Snapshot.write(leader.view).forEach(lines::writeBytes);
            return new ApiResponse(200, "", lines.toByteArray(), "");
        }
        ApiResponse answer = new MemoryApi(leader.view,
                new QuorumStatus(id(""), Optional.empty(), new TreeMap<>(), Optional.empty(),
                        leader.wallClock()),
                new Moment(leader.now, leader.wallClock(), random), changes -> {
                    leader.write(changes);
                    agents.run();
                }).ask(route);
        return answer.status() == MemoryApi.OF_NODE ? ApiResponse.error(404, "page not found")
                : answer;
    }
}
