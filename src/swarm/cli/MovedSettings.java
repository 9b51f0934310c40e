package swarm.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import swarm.core.model.ClusterSpec;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The settings of a swarm in an export. `Chosen` has each member of the spec's sections that is
/// not the default, as `SECTION.MEMBER`, so that either swarm keeps its own defaults. `Init` has
/// the flags of `init` for what an import cannot set: autolock has a key for the operator to keep.
final class MovedSettings {
    private static final String DOCKER_KNOWS = "(Labels|Raft|TaskDefaults)\\..*"
            + "|.*\\.(TaskHistoryRetentionLimit|HeartbeatPeriod|NodeCertExpiry)";
    /// Each swarm has a root and an unlock key of its own.
    private static final String STAYS = "EncryptionConfig\\..*|CAConfig\\.(?!NodeCertExpiry).*";
    private static final List<String> USUAL_FLAGS = List.of("--default-addr-pool 10.0.0.0/8",
            "--default-addr-pool-mask-length 24", "--data-path-port 4789");
    private static final long DOCKER_HEARTBEAT_NS = 5_000_000_000L;
    /// Not in the spec, but a parameter of its update.
    private static final String FORWARDING = "PortForwarding";

    private MovedSettings() {
    }

    /// Returns the settings of a swarm; `state` is empty for Docker's.
    static Json.Obj read(CommandContext context, Optional<View> state, Consumer<String> warn)
            throws CommandException {
        Json.Obj swarm = context.get("/swarm");
        Json.Obj usual = members(RecordCodec.toJson(ClusterSpec.initial(), JsonView.API).asObj());
        if (state.isEmpty()) {
            usual = usual.with("Dispatcher.HeartbeatPeriod", DOCKER_HEARTBEAT_NS);
        }
        Json.Obj chosen = Json.obj();
        for (Map.Entry<String, Json> member : members(swarm.obj("Spec")).members().entrySet()) {
            Json value = member.getValue();
            if (!member.getKey().matches(STAYS) && !usual.find(member.getKey()).map(value::equals)
                    .orElse(value.isEmpty() && !(value instanceof Json.Str))) {
                chosen = chosen.with(member.getKey(), value);
            }
        }
        List<String> flags = initFlags(swarm);
        if (!flags.isEmpty()) {
            warn.accept("an import cannot set " + String.join(" ", flags)
                    + "; give that to `init` of the new swarm");
        }
        if (!swarm.obj("Spec").obj("CAConfig").arr("ExternalCAs").isEmpty()) {
            warn.accept("the ExternalCAs are left out; the new swarm signs with its own root");
        }
        lostInDocker(chosen).forEach(warn);
        return Json.obj().with("Chosen", chosen).with("Init", Json.arr(flags)).with(FORWARDING,
                state.flatMap(View::cluster).filter(its -> !its.kernelForwarding()).isPresent()
                        ? "proxy" : "");
    }

    /// Gives the target the settings of the file. What its operator has chosen stays, and
    /// everything does if the import is `repeated`.
    static void restore(CommandContext context, ImportTarget target, Json.Obj file,
            boolean repeated) throws CommandException {
        Json.Obj present = target.settings();
        file.arr("Init").stream().filter(flag -> !present.arr("Init").contains(flag)).forEach(
                flag -> target.warn().accept("unlike the old swarm, this has no " + flag.asStr()));
        Json.Obj chosen = file.obj("Chosen");
        List<String> missing = new ArrayList<>();
        Json.Obj now = members(context.get("/swarm").obj("Spec"));
        chosen.members().forEach((name, value) -> {
            boolean differs = !now.find(name).equals(Optional.of(value))
                    && (!target.isDocker() || name.matches(DOCKER_KNOWS));
            if (differs && (repeated || present.obj("Chosen").find(name).isPresent())) {
                target.warn().accept("the swarm keeps its " + typed(name) + "; the file has "
                        + typed(name, value));
            } else if (differs) {
                missing.add(name);
            }
        });
        boolean lacksProxy = !file.str(FORWARDING).isEmpty() && present.str(FORWARDING).isEmpty();
        boolean getsProxy = lacksProxy && !repeated && !target.isDocker();
        if (lacksProxy && !getsProxy) {
            target.warn().accept("unlike the old swarm, this has no --port-forwarding proxy, so "
                    + "firewall rules in INPUT do not close its published ports");
        }
        if (getsProxy || !missing.isEmpty()) {
            context.update("/swarm", "", getsProxy ? "portForwarding=proxy&" : "",
                    spec -> with(spec, missing, chosen));
        }
        target.lose("the swarm", target.isDocker() ? lostInDocker(chosen) : List.of());
    }

    private static List<String> lostInDocker(Json.Obj chosen) {
        return chosen.members().keySet().stream().filter(name -> !name.matches(DOCKER_KNOWS))
                .map(name -> "Docker does not have the setting " + typed(name)).toList();
    }

    private static Optional<Flag> flag(String name) {
        Rule sets = new Rule(Rule.Operator.SET, "Spec." + name);
        return SwarmCommands.SETTINGS.stream()
                .filter(flag -> flag.rule().equals(sets)).findFirst();
    }

    /// Returns a setting as an operator types it: its flag, or else its name in the API.
    private static String typed(String name) {
        return flag(name).map(flag -> "--" + flag.name()).orElse(name);
    }

    private static String typed(String name, Json value) {
        return flag(name).filter(flag -> flag.type() == ValueType.DURATION).isEmpty() ? value.text()
                : Duration.ofNanos(value.asNum()).toString().substring("PT".length())
                        .toLowerCase(Locale.ROOT);
    }

    private static Json.Obj with(Json.Obj spec, List<String> names, Json.Obj values) {
        Json.Obj changed = spec;
        for (String name : names) {
            String[] path = name.split("\\.", 2);
            changed = changed.with(path[0],
                    changed.obj(path[0]).with(path[1], values.find(name).orElseThrow()));
        }
        return changed;
    }

    private static Json.Obj members(Json.Obj spec) {
        TreeMap<String, Json> all = new TreeMap<>();
        spec.members().forEach((section, inner) -> inner.asObj().members()
                .forEach((name, value) -> all.put(section + "." + name, value)));
        return new Json.Obj(all);
    }

    private static List<String> initFlags(Json.Obj swarm) {
        List<String> flags = new ArrayList<>();
        if (swarm.obj("Spec").obj("EncryptionConfig").bool("AutoLockManagers")) {
            flags.add("--autolock");
        }
        swarm.arr("DefaultAddrPool")
                .forEach(pool -> flags.add("--default-addr-pool " + pool.asStr()));
        flags.add("--default-addr-pool-mask-length " + swarm.num("SubnetSize"));
        flags.add("--data-path-port " + swarm.num("DataPathPort"));
        flags.removeIf(flag -> flag.endsWith(" 0") || USUAL_FLAGS.contains(flag));
        return flags;
    }
}
