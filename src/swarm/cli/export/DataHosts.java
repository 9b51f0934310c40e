package swarm.cli.export;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Finds the host with the local data of each slot, for an export. This swarm has a record of it.
/// In Docker's swarm it is the host of the slot's running task, or else of the last that has run.
final class DataHosts {
    /// Of two tasks of a slot the later one counts.
    private static final Comparator<Json.Obj> ORDER = Comparator
            .comparing((Json.Obj task) -> task.obj("Status").str("State").equals("running")
                    && task.str("DesiredState").equals("running"))
            .thenComparing(task -> Instant.parse(task.str("CreatedAt")));

    /// The host of each slot, by the id of its service.
    private final TreeMap<String, TreeMap<Long, String>> hosts = new TreeMap<>();
    /// The slots that should have a task, as `SERVICE/SLOT`.
    private final TreeSet<String> wanted = new TreeSet<>();

    DataHosts(List<Json.Obj> nodes, List<Json.Obj> tasks, Optional<View> state) {
        TreeMap<String, String> names = new TreeMap<>();
        nodes.forEach(node -> names.put(node.str("ID"), Export.hostname(node)));
        for (Json.Obj task : tasks.stream().sorted(ORDER).toList()) {
            String service = task.str("ServiceID");
            if (List.of("ready", "running").contains(task.str("DesiredState"))) {
                wanted.add(service + "/" + task.num("Slot"));
            }
            if (hasRun(task.obj("Status")) && names.containsKey(task.str("NodeID"))) {
                slots(service).put(task.num("Slot"), names.get(task.str("NodeID")));
            }
        }
        for (SlotRecord known : state.map(View::slotRecords).orElse(List.of())) {
            known.home().map(home -> names.get(home.text()))
                    .ifPresent(name -> slots(known.service().text()).put(known.slot(), name));
        }
    }

    /// Returns the slots of a service that have local data, with those that should run first.
    Json of(Json.Obj service, List<String> warnings) {
        Optional<ServiceSpec> spec = withLocalData(service.obj("Spec"));
        if (spec.isEmpty()) {
            return Json.NULL;
        }
        String id = service.str("ID");
        if (slots(id).isEmpty()) {
            warnings.add("no task shows where service " + spec.get().name() + " has its data, so "
                    + "it may start on an empty volume; let it run first, or give it a constraint");
        }
        return new Json.Arr(slots(id).keySet().stream()
                .sorted(Comparator.comparing(slot -> !wanted.contains(id + "/" + slot)))
                .<Json>map(slot -> Json.obj().with("Slot", slot)
                        .with("Hostname", slots(id).get(slot))).toList());
    }

    private TreeMap<Long, String> slots(String service) {
        return hosts.computeIfAbsent(service, _ -> new TreeMap<>());
    }

    /// A task that fails to start keeps the message of that step.
    private static boolean hasRun(Json.Obj status) {
        return status.str("State").equals("running")
                || List.of("complete", "failed", "shutdown").contains(status.str("State"))
                && !status.obj("ContainerStatus").str("ContainerID").isEmpty()
                && !status.str("Message").equals("starting");
    }

    /// Returns the spec if it is of a replicated service with local data that can run here.
    private static Optional<ServiceSpec> withLocalData(Json.Obj json) {
        try {
            ServiceSpec spec = RecordCodec.fromJson(ServiceSpec.class, json, JsonView.API);
            boolean local = spec.modeOrReplicated() instanceof ServiceMode.Replicated
                    && Storage.of(spec.taskTemplate(), spec.labels()) == Storage.LOCAL;
            return local ? Optional.of(spec) : Optional.empty();
        } catch (JsonException unsupported) {
            return Optional.empty();
        }
    }
}
