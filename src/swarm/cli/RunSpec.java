package swarm.cli;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.CommandException;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.SpecPatch;
import swarm.core.model.HostSettings;
import swarm.core.model.KeptVolumes;
import swarm.core.model.StackName;
import swarm.core.model.Storage;
import swarm.core.model.TaskSpec;
import swarm.json.Json;

/// Derives the job of `service run` from a service as the API shows it.
///
/// The job has nothing by which clients, proxies or the commands for stacks would take it for the
/// service: no port, no host name, none of its aliases, and only labels that configure its host.
record RunSpec(Json.Obj service, RunPlace place, Instant now) {
    private static final String CONTAINER = "TaskTemplate.ContainerSpec.";
    private static final int NAME_MAX = 63;
    /// A job's name ends with the microseconds of `now`, as six digits of this radix.
    private static final int RADIX = 36;
    private static final long SUFFIXES = 2_176_782_336L;
    private static final List<String> LABELS = List.of(HostSettings.DEVICES,
            HostSettings.PRIVILEGED, HostSettings.SHM_SIZE, Storage.LABEL);
    /// These belong to the service's own tasks. A reservation might not fit beside them, or would
    /// take the room of their successors.
    private static final List<String> DROPPED = List.of(CONTAINER + "Labels",
            CONTAINER + "Hostname", CONTAINER + "TTY", CONTAINER + "Healthcheck",
            "TaskTemplate.Placement.MaxReplicas", "TaskTemplate.Resources.Reservations.NanoCPUs",
            "TaskTemplate.Resources.Reservations.MemoryBytes");

    Json.Obj job() throws CommandException {
        long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
        String suffix = "-run-" + Long.toString(SUFFIXES + micros % SUFFIXES, RADIX).substring(1);
        String name = name().substring(0, Math.min(name().length(), NAME_MAX - suffix.length()))
                + suffix;
        Json.Obj job = Json.obj().with("Name", name).with("Labels", labels())
                .with("Mode", Json.obj().with("ReplicatedJob", Json.obj()))
                .with("TaskTemplate", service.obj("Spec").obj("TaskTemplate")
                        .with("LogDriver",
                                Json.obj().with("Name", TaskSpec.LogDriver.CLIENT.name()))
                        .with("RestartPolicy", Json.obj().with("Condition", "none")));
        for (String path : DROPPED) {
            boolean isSet = SpecPatch.at(job, path) != Json.NULL;
            job = isSet ? SpecPatch.put(job, path, new Json.Str("")) : job;
        }
        job = SpecPatch.put(job, CONTAINER + "Healthcheck.Test", Json.arr(List.of("NONE")));
        job = SpecPatch.map(job, "TaskTemplate.Networks", item -> attachment(item.asObj(), name));
        job = SpecPatch.map(job, CONTAINER + "Env", this::expanded);
        job = SpecPatch.map(job, CONTAINER + "Mounts", this::expanded);
        if (place.node().isEmpty()) {
            return job;
        }
        List<String> constraints =
                new ArrayList<>(job.obj("TaskTemplate").obj("Placement").texts("Constraints"));
        constraints.add("node.id==" + place.node().get());
        return SpecPatch.put(job, "TaskTemplate.Placement.Constraints", Json.arr(constraints));
    }

    private String name() {
        return service.obj("Spec").str("Name");
    }

    /// A job that is given its node needs no home, which would outlive it.
    private Json.Obj labels() {
        Json.Obj labels = Json.obj();
        for (String label : LABELS) {
            String value = service.obj("Spec").obj("Labels").str(label);
            labels = value.isEmpty() ? labels : labels.with(label, value);
        }
        if (place.node().isEmpty()) {
            return labels;
        }
        labels = labels.with(Storage.LABEL, Storage.NONE.word());
        return place.imageVolumes().isEmpty() ? labels
                : labels.with(KeptVolumes.LABEL, place.imageVolumes());
    }

    /// The job gets a [StackName] of its own. So `db` means its stack's service, as it does for the
    /// service's tasks, also on a network that several stacks share.
    private Json attachment(Json.Obj network, String job) {
        List<String> names = new ArrayList<>(List.of(name()));
        names.addAll(network.texts("Aliases"));
        return network.with("Aliases", Json.arr(StackName.of(names).map(StackName::stack)
                .filter(job::startsWith).map(stack -> job.substring(stack.length())).stream()
                .toList()));
    }

    /// Expands the templates that name the service or the slot, because the job has other values
    /// there. A volume `data-{{.Task.Slot}}` would otherwise be another one.
    private Json expanded(Json value) throws CommandException {
        if (value instanceof Json.Obj object) {
            Json.Obj result = object;
            for (var member : object.members().entrySet()) {
                result = result.with(member.getKey(), expanded(member.getValue()));
            }
            return result;
        }
        boolean differs = value.asStr().matches("(?s).*\\{\\{.*\\.(Service|Task\\.Slot).*");
        return !differs ? value
                : new Json.Str(HumanFormat.object(value.asStr(), templateData(), now));
    }

    /// The node's and the task's other fields stay templates, for the node to expand.
    private Json.Obj templateData() {
        boolean isJob = service.find("JobStatus").isPresent();
        boolean isGlobal = service.obj("Spec").obj("Mode").members().keySet().stream()
                .anyMatch(mode -> mode.startsWith("Global"));
        String slot = isGlobal ? "{{.Node.ID}}" : Long.toString(place.slot() + (isJob ? 1 : 0));
        Json.Obj data = Json.obj().with("Task", Json.obj().with("Slot", slot))
                .with("Service", Json.obj().with("ID", service.str("ID")).with("Name", name())
                        .with("Labels", service.obj("Spec").obj("Labels")));
        for (String field : List.of("Node.ID", "Node.Hostname", "Node.Platform.OS",
                "Node.Platform.Architecture", "Task.ID", "Task.Name")) {
            data = SpecPatch.put(data, field, new Json.Str("{{." + field + "}}"));
        }
        return data;
    }
}
