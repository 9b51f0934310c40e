package swarm.cli.export;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.store.View;
import swarm.json.Json;

/// The swarm that an import goes into, as it was before, with the rules that a trial on a copy
/// cannot apply: those of the manager's engine, and those in which Docker is stricter.
///
/// @param dockerMinor the version 1.MINOR of Docker's API; 0 for a swarm of this program
/// @param ports       the ports that Docker's services publish, each with the member `Service`
record ImportTarget(int dockerMinor, List<Json.Obj> networks, List<Json.Obj> ports,
        Json.Obj settings, boolean acceptsLoss, Consumer<String> warn) {
    /// The target of an export's trial.
    static final ImportTarget EMPTY =
            new ImportTarget(0, List.of(), List.of(), Json.obj(), true, _ -> { });
    /// Docker 26. A later manager needs the configuration network itself.
    private static final int LAST_WITHOUT_CONFIG = 45;
    /// Stands for a version of another form.
    private static final int LATER = 100;

    /// Reads the target. Each warning is printed once, and so by the trial, before any change.
    static ImportTarget read(CommandContext context, Optional<View> state) throws CommandException {
        List<Json.Obj> ports = new ArrayList<>();
        int minor = 0;
        if (state.isEmpty()) {
            String version = context.get("/version").str("ApiVersion");
            minor = version.matches("1\\.\\d\\d") ? Integer.parseInt(version.substring(2)) : LATER;
            context.list("/services").forEach(service -> service.obj("Endpoint").arr("Ports")
                    .forEach(its -> ports.add(its.asObj().with("Service", Import.name(service)))));
        }
        TreeSet<String> warned = new TreeSet<>();
        return new ImportTarget(minor, context.list("/networks"), ports,
                MovedSettings.read(context, state, _ -> { }),
                context.args.isSet("accept-loss"), text -> context.environment
                        .printError(warned.add(text) ? "Warning: " + text + "\n" : ""));
    }

    boolean isDocker() {
        return dockerMinor > 0;
    }

    /// Refuses an object that has losses, or names them if the operator accepts them.
    void lose(String object, List<String> losses) throws CommandException {
        refuseIf(!losses.isEmpty() && !acceptsLoss,
                String.join("; ", losses) + "; --accept-loss accepts that");
        losses.forEach(loss -> warn.accept(object + ": " + loss));
    }

    /// Returns the body that creates a network here. Each network of a swarm has IPv4, although
    /// Docker 28.0 to 28.2 list it without.
    Json.Obj network(Json.Obj exported) throws CommandException {
        Json.Obj network = exported.without("EnableIPv4");
        refuseIf(hasNetwork(network.str("Name")),
                "this host has a network of its own by that name; remove it");
        String source = network.obj("ConfigFrom").str("Network");
        if (!isDocker() || source.isEmpty()) {
            return network;
        }
        refuseIf(dockerMinor > LAST_WITHOUT_CONFIG && !hasNetwork(source), "Docker needs network "
                + source + " on this host too; run `docker network create --config-only`");
        lose("network " + network.str("Name"), Stream.of("Labels", "Options")
                .filter(member -> !network.obj(member).isEmpty()).map(member -> "Docker takes no "
                        + member + " beside --config-from, so " + network.obj(member).text()
                        + " is left out").toList());
        return network.without("Labels").without("Options");
    }

    /// Checks a service's spec. Only ports of mode `host` can be shared.
    /// (swarmkit manager/controlapi/service.go, `checkPortConflicts`)
    void checkService(Json.Obj spec) throws CommandException {
        for (Json port : spec.obj("EndpointSpec").arr("Ports")) {
            long number = port.asObj().num("PublishedPort");
            for (Json.Obj used : ports) {
                refuseIf(number > 0 && number == used.num("PublishedPort")
                        && port.asObj().str("Protocol").equals(used.str("Protocol"))
                        && (Export.isIngress(port) || Export.isIngress(used)), "port '" + number
                        + "' is already in use by service '" + used.str("Service") + "'");
            }
        }
        List<String> losses = new ArrayList<>(ServiceLosses.ofIds(spec));
        if (isDocker()) {
            losses.addAll(ServiceLosses.ofLabels(spec));
            losses.addAll(ServiceLosses.ofFields(spec, dockerMinor));
        }
        lose("service " + spec.str("Name"), losses);
    }

    private boolean hasNetwork(String name) {
        return networks.stream().anyMatch(network -> network.str("Name").equals(name));
    }

    static void refuseIf(boolean broken, String why) throws CommandException {
        if (broken) {
            throw CommandException.answered(Import.INVALID, why);
        }
    }
}
