package swarm.node.volumes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import swarm.core.model.TaskId;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.http.HttpClient;
import swarm.http.HttpException;
import swarm.io.transport.LeaderRpc;
import swarm.io.transport.RpcClient;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.runtime.Deadline;
import swarm.runtime.IoConsumer;
import swarm.runtime.Time;
import swarm.runtime.TimeSlice;

/// Asks the leader for the volumes of this node's tasks.
public record VolumeReceiver(Supplier<Dialer> dialers, Supplier<List<String>> managers) {
    private static final long LEADER_MS = 30_000;

    /// See [swarm.io.engine.docker.VolumeFetches.Leader#pull].
    public boolean pull(TaskId task, String volume, IoConsumer<HttpClient.Parts> reader)
            throws IOException {
        List<Link> open = new ArrayList<>();
        try {
            new LeaderRpc((attempt, request) -> {
                open.add(dialers.get().dial(attempt.addr(), Protocol.ASK, Dialer.CONNECT_MS));
                open.getLast().expectHeartbeats();
                return RpcClient.ask(open.getLast(), request, Deadline.NEVER);
            }, Time.now() + LEADER_MS).ask(managers.get(), new RpcRequest.PullVolume(task, volume),
                    RpcReply.Result.class);
            TimeSlice slice = new TimeSlice();
            reader.accept(() -> next(open.getLast(), slice));
            return true;
        } catch (HttpException refused) {
            if (refused.status() != VolumeForwarder.TOO_EARLY) {
                throw refused;
            }
            return false;
        } finally {
            open.forEach(Link::close);
        }
    }

    private static byte[] next(Link leader, TimeSlice slice) throws IOException {
        try {
            slice.yieldIfOver();
            return leader.receive();
        } catch (IOException lost) {
            throw new IOException("the link to that node or to the leader was lost", lost);
        }
    }
}
