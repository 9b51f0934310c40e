package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.model.TaskNetwork;
import swarm.core.scheduler.AddressAllocator;
import swarm.core.store.Change;
import swarm.core.store.View;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The addresses of containers that users start on attachable networks, with `docker run
/// --network`. A container keeps its address until its node reports that it is gone. (swarmkit
/// manager/resourceapi/allocator.go)
public final class NetworkAttachments {
    private NetworkAttachments() { }

    /// Assigns a container an address on a network, given by name or id: the one that its user has
    /// chosen, or any. The answer is a [TaskNetwork]. If the request is repeated, the container
    /// keeps its address. On a [Network.NodeLocal] network it gets none, and nothing is stored.
    public static WriteOperation attach(String name, Network.Attachment container) {
        String cannot = "Could not attach to network " + name + ": ";
        return WriteOperation.of((latestView, _) -> {
            Network network = Lookup.network(latestView, name);
            refuseIf(!network.spec().attachable(), 403, cannot + "rpc error: code = "
                    + "PermissionDenied desc = network " + name + " not manually attachable");
            if (!network.isOverlay()) {
                return new WriteResult.Propose(List.of(),
                        answer(new TaskNetwork(network, List.of())));
            }
            String chosen = container.address();
            refuseIf(!chosen.isEmpty() && !network.subnet().hasHost(chosen), 400,
                    cannot + "its subnet " + network.subnet() + " has no host " + chosen
                    + "; choose another --ip");
            Optional<String> address = address(latestView, network, container);
            refuseIf(address.isEmpty() && chosen.isEmpty(), 503, cannot + "it has no free address");
            refuseIf(address.isEmpty(), 409,
                    cannot + "address " + chosen + " is in use; choose another --ip");
            TaskNetwork attached = new TaskNetwork(network.withAttachments(List.of()),
                    List.of(address.get()));
            List<Network.Attachment> now = new ArrayList<>(latestView.attachments(network).stream()
                    .filter(known -> !known.id().equals(container.id())).toList());
            boolean waits = now.stream().anyMatch(
                    other -> other.address().equals(attached.address()) && !other.stopped());
            now.add(new Network.Attachment(container.id(), container.node(), attached.address(),
                    container.names(), container.nameservers(), false, waits));
            return new WriteResult.Propose(
                    List.of(new Change.Update(network.withAttachments(now))), answer(attached));
        });
    }

    /// Returns the address for a container, with the prefix length; empty if it is not free.
    /// Containers of one node may share a chosen address, because their engine starts only one of
    /// them at a time. Compose creates a container before it removes the predecessor.
    private static Optional<String> address(View view, Network network,
            Network.Attachment container) {
        String chosen = container.address();
        for (Network.Attachment known : network.attachments()) {
            boolean repeated = chosen.isEmpty() && known.id().equals(container.id());
            boolean shared =
                    known.address().equals(chosen) && known.node().equals(container.node());
            if (repeated || shared) {
                return Optional.of(known.address() + "/" + network.subnet().bits());
            }
        }
        AddressAllocator allocator = new AddressAllocator(view);
        return chosen.isEmpty() ? allocator.address(network) : allocator.chosen(network, chosen);
    }

    private static ApiResponse answer(TaskNetwork attached) {
        return new ApiResponse(200, "application/json", RecordCodec.toBytes(attached, JsonView.LOG),
                "");
    }

    /// Stores the names and states of a node's containers, on each network that they are on.
    public static WriteOperation update(NodeId node, List<Network.AttachmentStatus> statuses) {
        return (latestView, _) -> {
            List<Change> changes = new ArrayList<>();
            for (Network network : latestView.networksAttachedOn(node)) {
                List<Network.Attachment> now = network.attachments().stream().map(known ->
                        statuses.stream().filter(status -> status.id().equals(known.id())
                                && known.node().equals(node))
                        .findFirst().map(known::with).orElse(known)).toList();
                if (!now.equals(network.attachments())) {
                    changes.add(new Change.Update(network.withAttachments(now)));
                }
            }
            return new WriteResult.Propose(changes, ApiResponse.empty(200));
        };
    }

    /// Releases the addresses of these containers of a node, on one network or, if that is empty,
    /// on all.
    public static WriteOperation detach(NodeId node, List<String> ids, String from) {
        return (latestView, _) -> new WriteResult.Propose(detach(latestView, node,
                (network, known) -> ids.contains(known.id())
                        && (from.isEmpty() || from.equals(network.id()))), ApiResponse.empty(200));
    }

    /// Returns the changes that release the addresses of all containers of a node.
    static List<Change> detachAll(View view, NodeId node) {
        return detach(view, node, (_, _) -> true);
    }

    private static List<Change> detach(View view, NodeId node,
            BiPredicate<Network, Network.Attachment> gone) {
        List<Change> changes = new ArrayList<>();
        for (Network network : view.networksAttachedOn(node)) {
            List<Network.Attachment> left = network.attachments().stream()
                    .filter(known -> !(known.node().equals(node) && gone.test(network, known)))
                    .toList();
            if (left.size() < network.attachments().size()) {
                changes.add(new Change.Update(network.withAttachments(left)));
            }
        }
        return changes;
    }
}
