package swarm.cli.export;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The settings of a swarm in an export, which has three members for them:
/// - `Chosen`: each [Setting] that is not the default, so that either swarm keeps its own defaults.
/// - `Init`: the flags of `init` for what an import cannot set. Autolock is among them, because the
///   operator must keep its key.
/// - `PortForwarding`: `proxy` or empty. It is not in the spec, but a parameter of its update.
final class MovedSettings {
    private static final List<String> USUAL_FLAGS = List.of("--default-addr-pool 10.0.0.0/8",
            "--default-addr-pool-mask-length 24", "--data-path-port 4789");
    private static final Setting DOCKER_HEARTBEAT =
            new Setting("Dispatcher", "HeartbeatPeriod", Json.Num.of(5_000_000_000L));
    private static final String FORWARDING = "PortForwarding";

    private MovedSettings() {
    }

    /// Returns the settings of a swarm; `state` is empty for Docker's.
    static Json.Obj read(CommandContext context, Optional<View> state, Consumer<String> warn)
            throws CommandException {
        Json.Obj swarm = context.get("/swarm");
        Json.Obj chosen = chosen(swarm.obj("Spec"), state.isEmpty());
        List<String> flags = initFlags(swarm);
        if (!flags.isEmpty()) {
            warn.accept("an import cannot set " + String.join(" ", flags)
                    + "; give that to `init` of the new swarm");
        }
        if (!swarm.obj("Spec").obj("CAConfig").arr("ExternalCAs").isEmpty()) {
            warn.accept("the ExternalCAs are left out; the new swarm signs with its own root");
        }
        lostInDocker(chosen).forEach(warn);
        boolean inKernel = state.flatMap(View::cluster).map(Cluster::kernelForwarding).orElse(true);
        return Json.obj().with("Chosen", chosen).with("Init", Json.arr(flags))
                .with(FORWARDING, inKernel ? "" : "proxy");
    }

    private static Json.Obj chosen(Json.Obj spec, boolean isDocker) {
        Json.Obj ours = RecordCodec.toJson(ClusterSpec.initial(), JsonView.API).asObj();
        Json.Obj defaults = isDocker ? DOCKER_HEARTBEAT.applyTo(ours) : ours;
        Json.Obj chosen = Json.obj();
        for (Setting setting : Setting.ofSpec(spec)) {
            Json value = setting.value();
            boolean isUnset = value.isEmpty() && !(value instanceof Json.Str);
            boolean isDefault = setting.valueIn(defaults).map(value::equals).orElse(isUnset);
            if (!isDefault && !setting.isAboutKeys()) {
                chosen = chosen.with(setting.name(), value);
            }
        }
        return chosen;
    }

    /// Gives the target the settings of the file. What its operator has chosen stays, and
    /// everything does if the import is `repeated`.
    static void restore(CommandContext context, ImportTarget target, Json.Obj file,
            boolean repeated) throws CommandException {
        Json.Obj present = target.settings();
        file.arr("Init").stream().filter(flag -> !present.arr("Init").contains(flag)).forEach(
                flag -> target.warn().accept("unlike the old swarm, this has no " + flag.asStr()));
        List<Setting> missing = new ArrayList<>();
        for (Setting wanted : differences(context, target, file)) {
            if (repeated || present.obj("Chosen").find(wanted.name()).isPresent()) {
                target.warn().accept("the swarm keeps its " + wanted.typedName()
                        + "; the file has " + wanted.typedValue());
            } else {
                missing.add(wanted);
            }
        }
        boolean lacksProxy = !file.str(FORWARDING).isEmpty() && present.str(FORWARDING).isEmpty();
        boolean getsProxy = lacksProxy && !repeated && !target.isDocker();
        if (lacksProxy && !getsProxy) {
            target.warn().accept("unlike the old swarm, this has no --port-forwarding proxy");
        }
        if (getsProxy || !missing.isEmpty()) {
            context.update("/swarm", "", getsProxy ? "portForwarding=proxy&" : "",
                    spec -> with(spec, missing));
        }
        target.lose("the swarm", target.isDocker() ? lostInDocker(file.obj("Chosen")) : List.of());
    }

    /// Returns the settings of the file that the target knows, but has with another value.
    private static List<Setting> differences(CommandContext context, ImportTarget target,
            Json.Obj file) throws CommandException {
        Json.Obj spec = context.get("/swarm").obj("Spec");
        return Setting.ofExport(file.obj("Chosen")).stream()
                .filter(wanted -> !target.isDocker() || wanted.isKnownToDocker())
                .filter(wanted -> !wanted.valueIn(spec).equals(Optional.of(wanted.value())))
                .toList();
    }

    private static List<String> lostInDocker(Json.Obj chosen) {
        return Setting.ofExport(chosen).stream().filter(setting -> !setting.isKnownToDocker())
                .map(setting -> "Docker does not have the setting " + setting.typedName()).toList();
    }

    private static Json.Obj with(Json.Obj spec, List<Setting> settings) {
        Json.Obj changed = spec;
        for (Setting setting : settings) {
            changed = setting.applyTo(changed);
        }
        return changed;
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
