package swarm.io.transport;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import swarm.core.model.Ids;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.RpcReply;
import swarm.io.wire.Link;

/// Gets a stream from another node to the leader: the output of tasks, or an image. The node gets a
/// request over its agent's link, and opens a new link to deliver the stream ([StreamSender]). So
/// it need not be reachable itself.
///
/// A request can be lost with its link, so it is repeated on each new link of the node. Only the
/// first delivery is accepted. A node that is down, or has no link at a check, has refused. It gets
/// that time because an agent is briefly without a link after an election or a cut.
///
/// Threads: the thread that wants the stream waits for the node and reads the node's link. The
/// thread that accepted the link keeps it open until the first one has finished.
public final class StreamBroker {
    /// The interval at which a wait looks for nodes that are down or have no link.
    private static final long CHECK_MS = 1_000;

    private final Supplier<String> addr;
    private final AgentLinks agents;
    private final Predicate<NodeId> isDown;
    private final RandomGenerator random;
    /// The requests whose node has not connected yet, by stream.
    private final Map<String, Subscription> awaited = new ConcurrentHashMap<>();

    /// `nodes` are those that may still connect.
    private record Subscription(Set<NodeId> nodes, AgentMessage.ToAgent request,
            CompletableFuture<Link> link, CountDownLatch done) { }

    /// Reads or writes the frames of a stream.
    public interface Handler {
        void handle(Link link) throws IOException;
    }

    /// `addr` is the address that nodes dial to deliver a stream.
    public StreamBroker(Supplier<String> addr, AgentLinks agents, Predicate<NodeId> isDown,
            RandomGenerator random) {
        this.addr = addr;
        this.agents = agents;
        this.isDown = isDown;
        this.random = random;
        agents.onNewLink(node -> awaited.values().forEach(expected -> ask(node, expected)));
    }

    /// Sends a request to these nodes, and reads what the first one that connects delivers. The
    /// request is made from the stream's id and the address to dial. Returns false if no node
    /// connects in time, or as soon as all have refused. Returns early if this thread is
    /// interrupted.
    public boolean receive(List<NodeId> nodes,
            BiFunction<String, String, AgentMessage.ToAgent> request, long connectMs,
            Handler reader) throws IOException {
        if (nodes.isEmpty()) {
            return false;
        }
        String stream = Ids.random(random);
        Subscription expected = new Subscription(new ConcurrentSkipListSet<>(nodes),
                request.apply(stream, addr.get()), new CompletableFuture<>(),
                new CountDownLatch(1));
        awaited.put(stream, expected);
        try {
            nodes.forEach(node -> ask(node, expected));
            reader.handle(awaitLink(stream, expected, connectMs));
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            awaited.remove(stream);
            expected.done().countDown();
        }
        return true;
    }

    private Link awaitLink(String stream, Subscription expected, long connectMs)
            throws ExecutionException, TimeoutException, InterruptedException {
        long leftMs = connectMs;
        for (; leftMs > CHECK_MS; leftMs -= CHECK_MS) {
            try {
                return expected.link().get(CHECK_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException notYet) {
                expected.nodes().stream().filter(node -> isDown.test(node) || !reaches(node))
                        .forEach(node -> refuse(node, stream));
            }
        }
        return expected.link().get(leftMs, TimeUnit.MILLISECONDS);
    }

    private void ask(NodeId node, Subscription expected) {
        if (expected.nodes().contains(node)) {
            agents.send(node, expected.request());
        }
    }

    /// Whether a request can be sent to the node now.
    public boolean reaches(NodeId node) {
        return agents.isConnected(node);
    }

    /// A node cannot deliver the stream. Ends the wait for it if no other node can.
    public void refuse(NodeId node, String stream) {
        Optional.ofNullable(awaited.get(stream)).filter(each -> each.nodes().remove(node)
                && each.nodes().isEmpty()).ifPresent(each -> each.link()
                .completeExceptionally(new IOException("no node delivers it")));
    }

    /// Serves a node that delivers a stream, until it is no longer wanted.
    public RpcReply serve(Link link, String stream) throws IOException {
        NodeId node = link.peerNode();
        Optional<Subscription> expected = Optional.ofNullable(awaited.get(stream))
                .filter(each -> each.nodes().contains(node) && awaited.remove(stream, each));
        if (expected.isEmpty()) {
            return RpcReply.error(404, "nobody waits for this output");
        }
        link.send(RpcReply.Result.DONE.frame(link.release()));
        link.expectHeartbeats();
        expected.get().link().complete(link);
        try {
            expected.get().done().await();
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
        return RpcReply.Result.DONE;
    }

    /// Accepts the request for a stream that this end serves on the link.
    public static void accept(Link link) throws IOException {
        link.send(RpcReply.Result.DONE.frame(link.release()));
        link.sendHeartbeats();
    }

    /// Runs the task on another thread once the other end sends a message or closes the link.
    public static void onClose(Link link, Runnable task) {
        Thread.ofVirtual().name("stream-close").start(() -> {
            try {
                link.receive();
            } catch (IOException left) {
                link.close();
            } finally {
                task.run();
            }
        });
    }
}
