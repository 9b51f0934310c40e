package swarm.core.api;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.model.Cluster;
import swarm.core.model.Dependency;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.SlotRecord;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;
import swarm.json.Json;

/// A change of a node, service, secret or config, in the form of Docker's events. It is derived
/// from a log entry and has the entry's index and time, so it is the same on every manager.
public record SwarmEvent(long index, Instant at, String action, StoredObject.Kind kind, String id,
        SortedMap<String, String> attributes) {
    private static final String NAME = "name";

    /// Returns the events of an entry, in order. The swarm itself has none, nor do tasks: the
    /// engines report their containers.
    public static List<SwarmEvent> of(Store.Applied applied) {
        List<SwarmEvent> told = new ArrayList<>();
        for (StoreEvent event : applied.events()) {
            StoredObject object = event.object();
            TreeMap<String, String> attributes = attributes(event);
            if (!attributes.isEmpty()) {
                told.add(new SwarmEvent(applied.view().index(), applied.at(), switch (event) {
                    case StoreEvent.Created _ -> "create";
                    case StoreEvent.Updated _ -> "update";
                    case StoreEvent.Deleted _ -> "remove";
                }, object.kind(), object.key(), attributes));
            }
        }
        return told;
    }

    /// The object's type in Docker's events.
    String type() {
        return Messages.lowerCase(kind);
    }

    /// Returns one line of `GET /events`.
    public Json.Obj json() {
        return Json.obj().with("Type", type()).with("Action", action)
                .with("Actor", Json.obj().with("ID", id).with("Attributes", Json.obj(attributes)))
                .with("scope", "swarm").with("time", at.getEpochSecond())
                .with("timeNano", at.getEpochSecond() * 1_000_000_000 + at.getNano());
    }

    /// Returns the object's name, and the old and new values of the fields
    /// that an update has changed.
    private static TreeMap<String, String> attributes(StoreEvent event) {
        TreeMap<String, String> attributes = new TreeMap<>();
        TreeMap<String, String> facts = facts(event.object());
        if (!facts.isEmpty()) {
            attributes.put(NAME, facts.remove(NAME));
        }
        if (event instanceof StoreEvent.Updated(StoredObject object, _)) {
            TreeMap<String, String> before = facts(object);
            facts.entrySet().removeAll(before.entrySet());
            before.keySet().retainAll(facts.keySet());
            facts.forEach((fact, value) -> attributes.put(fact + ".new", value));
            before.forEach((fact, value) -> attributes.put(fact + ".old", value));
        }
        return attributes;
    }

    /// Returns the fields that Docker's events report; empty for a kind of object without events.
    private static TreeMap<String, String> facts(StoredObject object) {
        TreeMap<String, String> facts = new TreeMap<>();
        switch (object) {
            case Node node -> {
                facts.put(NAME, node.spec().name().isEmpty() ? node.description().hostname()
                        : node.spec().name());
                facts.put("availability", Messages.lowerCase(node.spec().availability()));
                facts.put("role", Messages.lowerCase(node.spec().role()));
                facts.put("state", Messages.lowerCase(node.status().state()));
            }
            case Service service -> {
                facts.put(NAME, service.spec().name());
                facts.put("image", service.spec().taskTemplate().container().image());
                if (service.spec().modeOrReplicated() instanceof ServiceMode.Replicated mode) {
                    facts.put("replicas", Long.toUnsignedString(mode.replicas().orElse(1L)));
                }
                service.updateStatus().ifPresent(update ->
                        facts.put("updatestate", Messages.lowerCase(update.state())));
            }
            case Dependency file -> facts.put(NAME, file.spec().name());
            case Network network -> facts.put(NAME, network.name());
            case Task _, Cluster _, SlotRecord _, Volume _ -> { }
        }
        return facts;
    }
}
