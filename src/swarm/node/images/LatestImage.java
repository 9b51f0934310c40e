package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.io.transport.StreamBroker;
import swarm.runtime.Deadline;
import swarm.runtime.Time;

/// Finds the image that a name without a digest stands for, on the leader. It asks each manager for
/// the image that was built or pulled there. Received copies do not count: they may be outdated.
/// Nor does a slow manager if another has the image, because the task that is updated has
/// already stopped.
record LatestImage(StreamBroker streams, View view) {
    /// How long a manager without a link is awaited. After an election all nodes connect again.
    private static final long LINK_MS = 3_000;
    /// How long the other managers are awaited if one has the image.
    private static final long OTHERS_MS = 5_000;
    private static final long POLL_MS = 50;

    /// An image that was built or pulled on a manager of this architecture, and when it got its
    /// name by that manager's clock.
    record Candidate(String id, String manager, long namedAtMs, String architecture) { }

    /// Returns the image that got the name last, or empty. Managers of the asker's architecture
    /// come first.
    Optional<Candidate> find(NodeId asker, String name) {
        String architecture = ImageForwarder.platform(view, asker);
        Comparator<Candidate> alike =
                Comparator.comparing(candidate -> candidate.architecture().equals(architecture));
        return candidates(asker, name, LINK_MS).stream()
                .max(alike.thenComparingLong(Candidate::namedAtMs));
    }

    /// Asks all other managers at once, and waits `linkMs` for those that have no link.
    List<Candidate> candidates(NodeId asker, String name, long linkMs) {
        List<CompletableFuture<List<Candidate>>> answers = new ArrayList<>();
        for (Node node : view.nodes()) {
            boolean manages = node.spec().role() == Node.Role.MANAGER;
            if (manages && node.reports() && !node.id().equals(asker)) {
                answers.add(CompletableFuture.supplyAsync(() -> ask(node, name, linkMs),
                        work -> Thread.ofVirtual().name("image").start(work)));
            }
        }
        long othersUntil = Time.now() + OTHERS_MS;
        Time.poll(Deadline.NEVER, POLL_MS, () -> answers.stream().allMatch(Future::isDone)
                || Time.now() >= othersUntil && !received(answers).isEmpty());
        return received(answers);
    }

    private static List<Candidate> received(List<CompletableFuture<List<Candidate>>> answers) {
        return answers.stream().flatMap(answer -> answer.getNow(List.of()).stream()).toList();
    }

    /// Returns the manager's image, if it has one.
    private List<Candidate> ask(Node manager, String name, long linkMs) {
        if (!Time.poll(Time.now() + linkMs, POLL_MS, () -> streams.reaches(manager.id()))) {
            return List.of();
        }
        List<Candidate> found = new ArrayList<>();
        StreamBroker.Handler reader = link -> {
            String[] words = new String(link.receive(), StandardCharsets.UTF_8).split(" ");
            found.add(new Candidate(words[0], manager.id().text(),
                    Long.parseLong(words[1]), manager.description().platform().architecture()));
        };
        try {
            streams.receive(List.of(manager.id()),
                    (stream, addr) -> new AgentMessage.SendImage(stream, addr, name, true),
                    ImageForwarder.CONNECT_MS, reader);
            return found;
        } catch (IOException silent) {
            return List.of();
        }
    }
}
