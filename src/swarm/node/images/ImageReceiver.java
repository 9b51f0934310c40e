package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.TaggedImage;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.http.HttpException;
import swarm.io.engine.docker.DockerImages;
import swarm.io.transport.LeaderRpc;
import swarm.io.transport.RpcClient;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.Json;
import swarm.runtime.Deadline;
import swarm.runtime.Time;
import swarm.runtime.TimeSlice;

/// Gets images for this node's tasks from other nodes, through the leader. The engine takes each
/// part before the next one is read.
public record ImageReceiver(Supplier<Dialer> dialers, Supplier<List<String>> managers,
        DockerImages images) implements DockerImages.Nodes {
    private static final long LEADER_MS = 30_000;
    /// The status with which the leader asks to wait.
    private static final int BUSY = 503;

    @Override public Optional<TaggedImage> latest(String name) throws IOException {
        try {
            RpcReply.Result found = new LeaderRpc((attempt, request) -> {
                try (Link link = dial(attempt.addr())) {
                    return ask(link, request);
                }
            }, Time.now() + LEADER_MS).ask(managers.get(), new RpcRequest.FindImage(name),
                    RpcReply.Result.class).reply();
            Json.Obj image = Json.parseOrNull(found.response().body()).asObj();
            return Optional.of(
                    new TaggedImage(image.str("Id"), image.str("Manager"), image.num("NamedAtMs")));
        } catch (HttpException refused) {
            if (refused.status() == BUSY) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    @Override public Optional<EngineAnswer> load(String image, Consumer<String> source)
            throws IOException {
        List<Link> open = new ArrayList<>();
        try {
            new LeaderRpc((attempt, request) -> {
                open.add(dial(attempt.addr()));
                return ask(open.getLast(), request);
            }, Time.now() + LEADER_MS).ask(managers.get(),
                    new RpcRequest.PullImage(image), RpcReply.Result.class);
            Link leader = open.getLast();
            String[] idAndHost = new String(leader.receive(), StandardCharsets.UTF_8).split(" ", 2);
            source.accept(idAndHost[1]);
            TimeSlice slice = new TimeSlice();
            return Optional.of(images.load(image, idAndHost[0], () -> {
                slice.yieldIfOver();
                return leader.receive();
            }));
        } catch (HttpException refused) {
            if (refused.status() == BUSY) {
                throw refused;
            }
            return Optional.empty();
        } finally {
            open.forEach(Link::close);
        }
    }

    private Link dial(String addr) throws IOException {
        return dialers.get().dial(addr, Protocol.ASK, Dialer.CONNECT_MS);
    }

    /// Waits for the manager's reply for as long as it sends heartbeats.
    private static RpcReply ask(Link link, RpcRequest request) throws IOException {
        link.expectHeartbeats();
        return RpcClient.ask(link, request, Deadline.NEVER);
    }
}
