package swarm.node.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.manager.LogReader;
import swarm.core.manager.ManagerOutput;
import swarm.core.manager.MemberNames;
import swarm.core.raft.RaftStatus;
import swarm.core.replies.RaftReport;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.node.manager.LocalManager;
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
        List<RaftReport.Follower> followers =
                raft.followers().stream().map(one -> follower(one, names)).toList();
        return ApiResponse.ok(new RaftReport(names.of(raft.self()), raft.role(), raft.term(),
                raft.votedFor().map(names::of).orElse(""), raft.leader().map(names::of).orElse(""),
                names.of(raft.members().voters()), names.of(raft.members().learners()),
                raft.firstIndex(), raft.lastIndex(), raft.commitIndex(), followers));
    }

    private static RaftReport.Follower follower(RaftStatus.Replica follower, MemberNames names) {
        return new RaftReport.Follower(names.of(follower.member()), follower.matchIndex(),
                follower.nextIndex(), follower.mode(), follower.silentMs());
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
                for (RaftReport.LogEntry entry : reader.read(reply)) {
                    out.write(ApiResponse.ok(entry).body());
                }
                Time.pause(reply.entries().isEmpty() ? POLL_MS : 0);
            }
        } catch (HttpException stopped) {
            out.write(ApiResponse.error(503, stopped.getMessage()).body());
        }
    }
}
