package swarm.node.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.manager.LogReader;
import swarm.core.manager.ManagerOutput;
import swarm.core.manager.MemberNames;
import swarm.core.raft.RaftStatus;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.json.Json;
import swarm.node.LocalManager;
import swarm.runtime.Time;

/// `GET /swarm/raft` and `GET /swarm/raft/log`: raft's state on this node's own manager, which
/// needs no other manager for it. Runs on the thread of the client's connection.
record RaftEndpoints(LocalManager manager) {
    /// How often a client that follows the log is served.
    private static final long POLL_MS = 100;

    ApiResponse status() throws HttpException {
        ManagerOutput.RaftView reply = manager.inspectRaft(Long.MAX_VALUE);
        RaftStatus raft = reply.status();
        MemberNames names = reply.names();
        List<Json> followers = raft.followers().stream().map(one -> follower(one, names)).toList();
        return ApiResponse.json(200, Json.obj().with("Node", names.of(raft.self()))
                .with("Role", raft.role()).with("Term", raft.term())
                .with("VotedFor", raft.votedFor().map(names::of).orElse(""))
                .with("Leader", raft.leader().map(names::of).orElse(""))
                .with("Voters", Json.arr(names.of(raft.members().voters())))
                .with("Learners", Json.arr(names.of(raft.members().learners())))
                .with("FirstIndex", raft.firstIndex()).with("LastIndex", raft.lastIndex())
                .with("CommitIndex", raft.commitIndex())
                .with("Followers", new Json.Arr(followers)));
    }

    private static Json follower(RaftStatus.Replica follower, MemberNames names) {
        return Json.obj().with("Node", names.of(follower.member()))
                .with("MatchIndex", follower.matchIndex()).with("NextIndex", follower.nextIndex())
                .with("Mode", follower.mode()).with("SilentMs", follower.silentMs());
    }

    /// Sends one line of JSON for each entry. If the manager stops, the last line is an error.
    void log(Exchange exchange, ApiRequest request, Headers headers) throws IOException {
        String tail = request.value("tail");
        if (!tail.matches("\\d{0,18}")) {
            throw new HttpException(400, "invalid tail \"" + tail + "\": expected a number");
        }
        LogReader reader = new LogReader(manager.inspectRaft(Long.MAX_VALUE),
                tail.isEmpty() ? Long.MAX_VALUE : Long.parseLong(tail), request.flag("follow"));
        OutputStream out = exchange.stream(200, headers.with("Content-Type", "application/json"));
        AtomicBoolean left = new AtomicBoolean();
        if (request.flag("follow")) {
            exchange.whenClientLeaves(() -> left.set(true));
        }
        try {
            while (!reader.done() && !left.get()) {
                ManagerOutput.RaftView reply = manager.inspectRaft(reader.from());
                for (Json.Obj entry : reader.read(reply)) {
                    out.write((entry.text() + "\n").getBytes(StandardCharsets.UTF_8));
                }
                Time.pause(reply.entries().isEmpty() ? POLL_MS : 0);
            }
        } catch (HttpException stopped) {
            out.write(ApiResponse.error(503, stopped.getMessage()).body());
        }
    }
}
