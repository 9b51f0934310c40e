package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.NetworkFlags;
import swarm.cli.command.SpecPatch;
import swarm.json.Json;

/// Warns about each value of a flag `--…-rm` that matches nothing in a service's spec.
///
/// Departs: Docker's client ignores them, so a port that its user has closed may stay open.
final class UnmatchedRemovals {
    private UnmatchedRemovals() {
    }

    /// Returns the warnings for the spec before the update.
    static List<String> of(CommandContext context, Json.Obj spec) throws CommandException {
        Args args = context.args;
        List<String> warnings = new ArrayList<>();
        for (Flag flag : args.flags) {
            for (Json value : args.all(flag.name())) {
                if (flag.name().endsWith("-rm") && !matches(context, spec, flag, value)) {
                    warnings.add("Warning: --" + flag.name() + " " + typed(value)
                            + " removes nothing, because the service has no such entry"
                            + (flag.name().equals("publish-rm") ? portHint(spec, value) : ""));
                }
            }
        }
        return warnings;
    }

    private static boolean matches(CommandContext context, Json.Obj spec, Flag flag, Json value)
            throws CommandException {
        if (flag.name().equals("network-rm")) {
            return NetworkFlags.isAttached(context, spec, value.asStr());
        }
        if (flag.name().equals("host-rm")) {
            return ServiceChanges.hasHost(spec, value.asStr());
        }
        Json before = SpecPatch.at(spec, flag.rule().path());
        Json after = SpecPatch.at(SpecPatch.apply(spec, flag.rule(), List.of(value)),
                flag.rule().path());
        return !before.isEmpty() && !before.equals(after);
    }

    /// Returns a value as a user would type it: a text, a placement preference, or ports.
    private static String typed(Json value) {
        if (value instanceof Json.Str) {
            return value.asStr();
        }
        if (value.asObj().find("Spread").isPresent()) {
            return "spread=" + value.asObj().obj("Spread").str("SpreadDescriptor");
        }
        return String.join(",", ports(value).stream().map(UnmatchedRemovals::target).toList());
    }

    /// Names the flag for a port that has one of the given numbers, as its target or published.
    private static String portHint(Json.Obj spec, Json value) {
        List<Long> numbers = new ArrayList<>();
        for (Json.Obj given : ports(value)) {
            numbers.addAll(List.of(given.num("TargetPort"), given.num("PublishedPort")));
        }
        numbers.removeIf(number -> number == 0);
        for (Json.Obj port : ports(SpecPatch.at(spec, "EndpointSpec.Ports"))) {
            if (numbers.contains(port.num("PublishedPort"))
                    || numbers.contains(port.num("TargetPort"))) {
                return "; a port is named by its target, so use --publish-rm " + target(port);
            }
        }
        return "";
    }

    private static List<Json.Obj> ports(Json value) {
        return value instanceof Json.Obj port ? List.of(port)
                : value.asArr().stream().map(Json::asObj).toList();
    }

    /// Returns the value of `--publish-rm` that matches a port.
    private static String target(Json.Obj port) {
        String protocol = port.str("Protocol");
        if (port.str("PublishMode").equals("host")) {
            return "target=" + port.num("TargetPort") + ",protocol=" + protocol + ",mode=host";
        }
        return port.num("TargetPort") + (protocol.equals("tcp") ? "" : "/" + protocol);
    }
}
