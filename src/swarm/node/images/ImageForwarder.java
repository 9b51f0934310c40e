package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import swarm.core.api.ApiResponse;
import swarm.core.model.ImageReference;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.RpcReply;
import swarm.core.store.View;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.Link;
import swarm.json.Json;
import swarm.runtime.Time;
import swarm.runtime.TimeSlice;

/// Passes images from nodes that have them to nodes that need them for a task, on the leader, which
/// is the only one with links to all nodes. Nodes that need the same image share an [ImageTransfer]
/// if they ask before its first part arrives. The sending engine prepares the whole image before
/// that, so nodes that get their tasks at the same time share one.
///
/// A worker supplies only an image that is requested by its digest, which the receiver verifies.
/// For a name alone the receiver has to trust the sender, so that is a manager.
public final class ImageForwarder {
    /// How long a node that is not down may take to connect with an image, or to answer that it has
    /// none. Longer than the slowest handshake: it only ends the wait for a lost answer.
    static final long CONNECT_MS = 360_000;
    /// The number of workers asked if tasks with this image run. Any of them can send it.
    private static final int ASKED_MAX = 3;
    /// More transfers at once take as long, and delay the heartbeats on the manager's line.
    private static final int TRANSFERS_MAX = 8;

    /// How long an image that no node has is not looked for again. Many nodes may ask for it.
    private static final long ABSENT_MS = 10_000;

    /// How long a node may delay the others that receive the same image.
    private static final long SLOW_MS = 5_000;

    /// An image that no node had.
    private record Absent(String image, long until) { }

    private final StreamBroker streams;
    private final RandomGenerator random;
    private final Semaphore turns = new Semaphore(TRANSFERS_MAX);
    /// The transfers that have not sent a part yet, by image and the receivers' platform. Guarded
    /// by itself.
    private final Map<String, ImageTransfer> starting = new TreeMap<>();
    /// The last image that was looked for in vain. Set by any thread.
    private volatile Absent absent = new Absent("", 0);

    public ImageForwarder(StreamBroker streams, RandomGenerator random) {
        this.streams = streams;
        this.random = random;
    }

    /// Returns the id that the image of a node's task stands for, which has no digest.
    public RpcReply find(View view, NodeId asker, String name) {
        if (!needs(view, asker, name)) {
            return RpcReply.error(403, "no task of this node has the image " + name);
        }
        Optional<LatestImage.Candidate> latest = new LatestImage(streams, view).find(asker, name);
        if (latest.isEmpty()) {
            return RpcReply.error(404, "no manager has built or pulled " + name);
        }
        return new RpcReply.Result(ApiResponse.json(200, Json.obj().with("Id", latest.get().id())
                .with("Manager", latest.get().manager())
                .with("NamedAtMs", latest.get().namedAtMs())));
    }

    /// Whether the image is that of a node's task, with the id that a manager has as its digest.
    private boolean isOffered(View view, NodeId asker, String image) {
        String name = ImageReference.of(image).withoutDigest();
        return needs(view, asker, name) && new LatestImage(streams, view).candidates(asker, name, 0)
                .stream().anyMatch(candidate -> image.equals(name + "@" + candidate.id()));
    }

    private static boolean needs(View view, NodeId node, String image) {
        return view.tasksOn(node).stream().anyMatch(task -> uses(task, image));
    }

    /// Sends a node the image of one of its tasks. Returns `DONE` after the last frame, or why
    /// there is none. Status 503 means that it may ask again.
    ///
    /// @throws IOException if the image was cut short
    public RpcReply serve(View view, Link link, String image) throws IOException {
        NodeId asker = link.peerNode();
        if (!needs(view, asker, image) && !isOffered(view, asker, image)) {
            return RpcReply.error(403, "no task of this node has the image " + image);
        }
        RpcReply missing = RpcReply.error(404, "no node has the image " + image);
        if (absent.image().equals(image) && Time.now() < absent.until()) {
            return missing;
        }
        if (!turns.tryAcquire()) {
            return RpcReply.error(503, "the leader already passes on " + TRANSFERS_MAX + " images");
        }
        ImageTransfer.Receiver frames = join(view, asker, image);
        try {
            byte[] frame = frames.next();
            if (frame == ImageTransfer.END) {
                return missing;
            }
            StreamBroker.accept(link);
            StreamBroker.onClose(link, frames::leave);
            for (; frame != ImageTransfer.END; frame = frames.next()) {
                link.send(frame);
            }
            link.goodbye();
            return RpcReply.Result.DONE;
        } finally {
            frames.leave();
            turns.release();
        }
    }

    private ImageTransfer.Receiver join(View view, NodeId asker, String image) {
        synchronized (starting) {
            String key = image + " " + platform(view, asker);
            ImageTransfer transfer = starting.get(key);
            if (transfer == null || transfer.abandoned()) {
                ImageTransfer created = new ImageTransfer(SLOW_MS);
                Thread.ofVirtual().name("image").start(() -> send(view, asker, image, created));
                starting.put(key, created);
                transfer = created;
            }
            return transfer.join();
        }
    }

    private void send(View view, NodeId asker, String image, ImageTransfer to) {
        try {
            List<Node> others = new ArrayList<>(view.nodes().stream().filter(node ->
                    node.status().state() == Node.State.READY && !node.id().equals(asker))
                    .toList());
            Collections.shuffle(others, random);
            boolean found = false;
            for (List<NodeId> holders : holders(view, others, asker, image)) {
                found = found || ask(view, holders, image, to);
            }
            if (!found) {
                absent = new Absent(image, Time.now() + ABSENT_MS);
                close(to);
                to.give(ImageTransfer.END);
            }
        } catch (IOException e) {
            close(to);
            to.cut();
        }
    }

    private boolean ask(View view, List<NodeId> holders, String image, ImageTransfer to)
            throws IOException {
        return streams.receive(holders,
                (stream, addr) -> new AgentMessage.SendImage(stream, addr, image, false),
                CONNECT_MS, from -> pass(view, from, to));
    }

    private void pass(View view, Link from, ImageTransfer to) throws IOException {
        String id = new String(from.receive(), StandardCharsets.US_ASCII);
        String host = view.node(from.peerNode())
                .map(node -> node.description().hostname()).orElse("another node");
        to.begin((id + " " + host).getBytes(StandardCharsets.UTF_8));
        byte[] part = from.receive();
        close(to);
        for (TimeSlice slice = new TimeSlice(); part.length > 0; part = from.receive()) {
            to.give(part);
            slice.yieldIfOver();
        }
        to.give(ImageTransfer.END);
    }

    /// Lets no more nodes join the transfer.
    private void close(ImageTransfer transfer) {
        synchronized (starting) {
            starting.values().remove(transfer);
        }
    }

    /// Returns the groups of nodes to ask in turn. Those of the asker's platform come first. The
    /// others may have built the image for it.
    private static List<List<NodeId>> holders(View view, List<Node> others, NodeId asker,
            String image) {
        boolean isVerifiable = ImageReference.hasDigest(image) || ImageReference.isId(image);
        List<List<NodeId>> groups = new ArrayList<>();
        for (boolean alike : List.of(true, false)) {
            List<Node> nodes = others.stream().filter(node ->
                    platform(view, node.id()).equals(platform(view, asker)) == alike).toList();
            groups.add(managers(nodes));
            groups.add(isVerifiable ? workers(view, nodes, image) : List.of());
        }
        return groups;
    }

    static String platform(View view, NodeId node) {
        return view.node(node).map(its -> its.description().platform().architecture()).orElse("");
    }

    private static List<NodeId> managers(List<Node> nodes) {
        return nodes.stream().filter(node -> node.spec().role() == Node.Role.MANAGER)
                .map(Node::id).toList();
    }

    /// Returns some workers that run tasks with the image; all workers if none does.
    private static List<NodeId> workers(View view, List<Node> nodes, String image) {
        List<NodeId> workers = nodes.stream().filter(node -> node.spec().role() == Node.Role.WORKER)
                .map(Node::id).toList();
        List<NodeId> running = workers.stream().filter(id -> view.tasksOn(id).stream()
                .anyMatch(task -> task.state() == TaskState.RUNNING && uses(task, image)))
                .limit(ASKED_MAX).toList();
        return running.isEmpty() ? workers : running;
    }

    private static boolean uses(Task task, String image) {
        return task.spec().container().image().equals(image);
    }
}
