package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Ids;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;

/// Releases the addresses of users' containers on the swarm's networks once the containers are
/// removed. Only the engine's list proves a removal: an event may be lost, or be that of a
/// container that has inherited the label from an image. The same list shows the containers' names
/// and whether they have stopped, which are reported if the managers have others.
final class AttachedAddresses {
    /// A container has its address before the engine has created it, which may take this long.
    private static final long CREATE_MS = 180_000;
    /// The interval of lists while any container has an address, in case an event or a release
    /// was lost.
    private static final long CHECK_MS = 10_000;
    /// Engine 20.10 sends the event of a container's end before its list shows that.
    private static final long SETTLE_MS = 500;

    /// This node's containers that have an address, as the managers have sent them, and their ids.
    private List<NetworkEndpoint> endpoints = List.of();
    private List<String> addressed = List.of();

    /// By id, a time at which the container's creation is over, in monotonic ms. A list that was
    /// requested later and lacks the container shows that it was removed.
    private final SortedMap<String, Long> createdBy = new TreeMap<>();

    /// When to request the next list, and when the one in progress was requested; NEVER for none.
    private long checkAt = NEVER;
    private long askedAt = NEVER;
    /// When the engine's list will show its last event; in the past if there was none.
    private long settledAt = Long.MIN_VALUE;

    void onAddressed(List<NetworkEndpoint> sent, long now) {
        List<String> ids = sent.stream().map(endpoint -> endpoint.task().text()).distinct()
                .toList();
        checkAt = endpoints.containsAll(sent) ? checkAt : now;
        endpoints = sent;
        addressed = ids;
        ids.forEach(id -> createdBy.putIfAbsent(id, now + CREATE_MS));
        sent.stream().filter(NetworkEndpoint::created)
                .forEach(endpoint -> createdBy.merge(endpoint.task().text(), now, Math::min));
        prune(now);
    }

    /// Takes the engine's event, which may come before the managers' message with the address.
    void onRemoved(String id, long now) {
        createdBy.merge(id, now, Math::min);
        checkAt = now;
        prune(now);
    }

    void onChanged(long now) {
        settledAt = now + SETTLE_MS;
        checkAt = now;
    }

    private void prune(long now) {
        createdBy.entrySet().removeIf(entry -> entry.getValue() < now - CREATE_MS
                && !addressed.contains(entry.getKey()));
    }

    /// Returns the call that is due, and records that it is made.
    Optional<EngineCall> startCall(long now) {
        if (now < deadline()) {
            return Optional.empty();
        }
        askedAt = now;
        checkAt = now < settledAt ? settledAt : now + CHECK_MS;
        return Optional.of(new EngineCall.ListContainers(Container.ATTACHMENT, "", addressed));
    }

    void onAnswer(EngineAnswer answer, long now, List<AgentOutput> out) {
        long asked = askedAt;
        askedAt = NEVER;
        if (answer instanceof EngineAnswer.Listed(List<Container> containers)) {
            List<String> present = containers.stream().map(Container::attachment).toList();
            present.forEach(id -> createdBy.computeIfPresent(id, (_, at) -> Math.min(at, now)));
            List<String> removed = addressed.stream()
                    .filter(id -> !present.contains(id) && createdBy.get(id) <= asked).toList();
            if (!removed.isEmpty()) {
                out.add(new AgentOutput.ReleaseAddresses(removed));
            }
            List<Network.AttachmentStatus> changed = containers.stream()
                    .map(container -> status(container, containers)).filter(this::isNews).toList();
            if (!changed.isEmpty()) {
                out.add(new AgentOutput.ReportAttached(changed));
            }
        }
    }

    /// A new container does not count as stopped, so that it has its names as soon as it runs.
    /// But it must not take the place of a running container that has the same address.
    private Network.AttachmentStatus status(Container container, List<Container> all) {
        boolean aboutToRun = container.state() == Container.State.CREATED
                && !isAddressInUse(container, all);
        return new Network.AttachmentStatus(container.attachment(), container.name(),
                Ids.shortId(container.id()),
                !container.alive() && !aboutToRun);
    }

    private boolean isAddressInUse(Container container, List<Container> all) {
        List<String> wanted = addresses(container).toList();
        return all.stream().filter(Container::alive).flatMap(this::addresses)
                .anyMatch(wanted::contains);
    }

    private Stream<String> addresses(Container container) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.task().text().equals(container.attachment()))
                .map(NetworkEndpoint::address);
    }

    private boolean isNews(Network.AttachmentStatus status) {
        return endpoints.stream().anyMatch(known -> known.task().text().equals(status.id())
                && (known.running() == status.stopped()
                        || known.names().indexOf(status.name()) != 0
                        || !known.names().contains(status.shortId())));
    }

    long deadline() {
        return addressed.isEmpty() || askedAt != NEVER ? NEVER : checkAt;
    }
}
