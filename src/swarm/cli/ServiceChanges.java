package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import swarm.cli.command.Args;
import swarm.cli.command.CommandException;
import swarm.cli.command.SpecPatch;
import swarm.json.Json;

/// Applies the flags of `service create` and `service update` to a spec: the rules of
/// `ServiceFlags`, and the flags that a rule cannot express because they depend on other fields.
///
/// Source: the requests of Docker's own client.
final class ServiceChanges {
    private static final String CONTAINER = "TaskTemplate.ContainerSpec.";
    private static final String HEALTH_TEST = CONTAINER + "Healthcheck.Test";
    private static final Json NO_TEST = Json.arr(List.of("NONE"));
    private static final String ALL = "ALL";
    private static final String RESET = "RESET";

    private ServiceChanges() {
    }

    static Json.Obj apply(Json.Obj old, Args args) throws CommandException {
        Json.Obj spec = SpecPatch.apply(withoutHosts(old, args.texts("host-rm")), args);
        spec = args.hasAny("cap-") ? capabilities(spec, args) : spec;
        if (args.isSet("no-healthcheck")) {
            if (args.hasAny("health-")) {
                throw CommandException.of("--no-healthcheck conflicts with --health-* options");
            }
            spec = SpecPatch.put(spec, CONTAINER + "Healthcheck",
                    Json.obj().with("Test", NO_TEST));
        }
        if (args.hasAny("health-") && SpecPatch.at(spec, HEALTH_TEST).equals(NO_TEST)) {
            spec = SpecPatch.put(spec, HEALTH_TEST, Json.arr(List.of()));
        }
        if (args.isSet("force")) {
            spec = SpecPatch.put(spec, "TaskTemplate.ForceUpdate", Json.Num.of(
                    spec.obj("TaskTemplate").num("ForceUpdate") + 1));
        }
        boolean job = spec.obj("Mode").find("ReplicatedJob").isPresent();
        if (args.has("max-concurrent") && job) {
            spec = SpecPatch.put(spec, "Mode.ReplicatedJob.MaxConcurrent",
                    args.last("max-concurrent"));
        }
        boolean newJob = args.text("mode", "").equals("replicated-job");
        return args.has("replicas") && !newJob ? scaled(spec, args.last("replicas")) : spec;
    }

    static Json.Obj scaled(Json.Obj spec, Json replicas) throws CommandException {
        if (spec.obj("Mode").find("Replicated").isEmpty()) {
            throw CommandException.of("only replicated services can be scaled");
        }
        return SpecPatch.put(spec, "Mode.Replicated.Replicas", replicas);
    }

    /// Applies the capability flags. Adding a dropped capability undoes the drop, and the reverse.
    /// If a call does both, adding wins. `RESET` first empties the list of its flag.
    private static Json.Obj capabilities(Json.Obj spec, Args args) {
        Json.Obj container = spec.obj("TaskTemplate").obj("ContainerSpec");
        TreeSet<String> added = new TreeSet<>(container.texts("CapabilityAdd"));
        TreeSet<String> dropped = new TreeSet<>(container.texts("CapabilityDrop"));
        TreeSet<String> adds = new TreeSet<>(args.texts("cap-add"));
        TreeSet<String> drops = new TreeSet<>(args.texts("cap-drop"));
        if (adds.remove(RESET)) {
            added.clear();
        }
        if (drops.remove(RESET)) {
            dropped.clear();
        }
        for (String name : drops) {
            if (!adds.contains(name) && !added.remove(name)) {
                dropped.add(name);
            }
        }
        for (String name : adds) {
            if (!dropped.remove(name)) {
                added.add(name);
            }
        }
        return SpecPatch.put(SpecPatch.put(spec, CONTAINER + "CapabilityAdd", list(added)),
                CONTAINER + "CapabilityDrop", list(dropped));
    }

    private static Json list(TreeSet<String> names) {
        return Json.arr(names.contains(ALL) ? List.of(ALL) : List.copyOf(names));
    }

    /// Returns whether `--host-rm` with this value removes a name.
    static boolean hasHost(Json.Obj spec, String removed) {
        for (Json line : SpecPatch.at(spec, CONTAINER + "Hosts").asArr()) {
            List<String> words = List.of(line.asStr().split(" +"));
            if (words.stream().skip(1).anyMatch(name -> removed.equals(name)
                    || removed.equals(name + ":" + words.getFirst()))) {
                return true;
            }
        }
        return false;
    }

    /// Removes host names from the lines of the hosts file, `address name...`: `name` from every
    /// line, `name:address` from the lines of that address. A line without names is removed.
    private static Json.Obj withoutHosts(Json.Obj spec, List<String> removed) {
        ArrayList<String> lines = new ArrayList<>();
        for (Json line : SpecPatch.at(spec, CONTAINER + "Hosts").asArr()) {
            ArrayList<String> words = new ArrayList<>(List.of(line.asStr().split(" +")));
            String address = words.removeFirst();
            words.removeIf(name -> removed.contains(name)
                    || removed.contains(name + ":" + address));
            if (!words.isEmpty()) {
                lines.add(address + " " + String.join(" ", words));
            }
        }
        return removed.isEmpty() ? spec : SpecPatch.put(spec, CONTAINER + "Hosts", Json.arr(lines));
    }
}
