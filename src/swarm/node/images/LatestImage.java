package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import swarm.core.api.ImageChoice;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.io.transport.StreamBroker;
import swarm.runtime.Time;

/// Finds the image that a name without a digest stands for, on the leader. It asks each manager for
/// the image that was built or pulled there. Received copies do not count: they may be outdated.
record LatestImage(StreamBroker streams, View view) {
    /// Returns the image's id; empty if no other manager has such an image.
    ///
    /// @throws IOException if a manager is silent and not yet down; it may have the latest image
    Optional<String> find(NodeId asker, String name) throws IOException {
        List<ImageChoice.Candidate> candidates = new ArrayList<>();
        for (Node node : view.nodes()) {
            boolean manages = node.spec().role() == Node.Role.MANAGER;
            if (manages && node.reports() && !node.id().equals(asker)) {
                candidates.addAll(ask(node, name));
            }
        }
        return ImageChoice.latest(candidates, ImageForwarder.platform(view, asker));
    }

    /// Returns the manager's image, if it has one. A manager of an earlier release sends no time,
    /// and may send the id of a copy.
    private List<ImageChoice.Candidate> ask(Node manager, String name) throws IOException {
        List<ImageChoice.Candidate> found = new ArrayList<>();
        boolean connected = streams.reaches(manager.id());
        long deadline = Time.now() + ImageForwarder.CONNECT_MS;
        boolean delivered = streams.receive(List.of(manager.id()),
                (stream, addr) -> new AgentMessage.SendImage(stream, addr, name, true),
                ImageForwarder.CONNECT_MS, link -> {
                    String[] words = new String(link.receive(), StandardCharsets.UTF_8).split(" ");
                    if (words.length == 2) {
                        found.add(new ImageChoice.Candidate(words[0], Long.parseLong(words[1]),
                                manager.description().platform().architecture()));
                    }
                });
        boolean refused = connected && Time.now() < deadline;
        if (!delivered && !refused) {
            throw new IOException("manager " + manager.description().hostname()
                    + " does not answer whether it has the image " + name);
        }
        return found;
    }
}
