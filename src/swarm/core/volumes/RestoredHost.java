package swarm.core.volumes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.MoveNote;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRoles;
import swarm.core.model.TlsInfo;
import swarm.core.model.Volume;
import swarm.core.slots.DataHomes;
import swarm.core.slots.SlotAddresses;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.core.store.View;

/// The host on which a backup is restored, with the volumes that its engine has.
///
/// A host that has lost its state directory becomes a new node. It is recognised by its name, and
/// gets the settings of its former node, and the homes whose volumes it has, with their addresses.
public record RestoredHost(String hostname, SortedMap<String, Volume.Driver> volumes) {
    /// Returns the node that this host was; empty unless exactly one live node had its name.
    public Optional<Node> formerNode(View backup) {
        List<Node> named =
                backup.nodeTable().named(hostname).stream().filter(node -> !node.down()).toList();
        return named.size() == 1 ? Optional.of(named.getFirst()) : Optional.empty();
    }

    /// Returns the changes that create `self` as the successor of the former node.
    public List<Change> succeed(Node former, Node self, View backup) {
        Node node = successor(former, self);
        List<Change> changes = new ArrayList<>();
        changes.add(new Change.Create(node));
        changes.add(retire(former, self));
        volumes.forEach((name, driver) -> {
            backup.volume(former.id(), name).map(Change.Delete::of).ifPresent(changes::add);
            Volume known = new DataHomes(backup).stored(former.id(), name);
            changes.add(new Change.Create(known.on(node.id()).withDriver(Optional.of(driver))));
        });
        for (SlotRecord home : backup.slotRecordsOn(former.id())) {
            if (volumes.keySet().containsAll(home.volumes()) || hasLeft(home)) {
                changes.add(new Change.Update(home.withHome(home.service(), node, home.sources())
                        .withAddresses(addresses(home, backup))
                        .withRoles(home.roles().map(RestoredHost::moved))));
            }
        }
        return changes;
    }

    /// The old copy of a move may have been deleted. The slot then waits for a choice here.
    private boolean hasLeft(SlotRecord home) {
        return volumes.keySet().stream().flatMap(name -> MoveNote.Kept.parse(name).stream())
                .anyMatch(kept -> kept.note().left() && kept.note().slot().equals(home.key()));
    }

    private static List<String> addresses(SlotRecord home, View backup) {
        return backup.service(home.service())
                .flatMap(owner -> home.slotIn(owner).map(slot -> SlotState.of(owner, slot, backup)))
                .map(slot -> new SlotAddresses(slot).ofHome()).orElse(home.addresses());
    }

    /// A restore declares only the managers lost. A worker at another address may be another host
    /// with this name, which needs its record to come back.
    private static Change retire(Node former, Node self) {
        boolean isLost = former.spec().role() == Node.Role.MANAGER
                || former.status().addr().equals(self.status().addr());
        return isLost ? Change.Delete.of(former)
                : new Change.Update(former.withStatus(new Node.Status(Node.State.DOWN,
                        "a host with its name was restored", former.status().addr())));
    }

    /// As after `service move`, the slot does not wait for its task on the former node.
    private static SlotRoles moved(SlotRoles roles) {
        return roles.withHome(SlotRoles.HomeState.of(true, Optional.empty()));
    }

    /// The labels pass on, because constraints would otherwise keep the slots from their homes. A
    /// host with volumes is ready at once, or the tasks that may leave them would go elsewhere.
    private Node successor(Node former, Node self) {
        Node.Description known = former.description();
        Node.State state = volumes.isEmpty() ? self.status().state() : Node.State.READY;
        return self.withStatus(new Node.Status(state, "", self.status().addr()))
                .withDescription(new Node.Description(hostname, known.platform(),
                        known.resources(), known.engine(), TlsInfo.NONE))
                .withSpec(new Node.Spec("", former.spec().labels(), self.spec().role(),
                        former.spec().availability()));
    }
}
