package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.NetworkFlags;
import swarm.cli.command.SpecPatch;
import swarm.json.Json;

/// Warns about each value of a flag `--…-rm` that matches nothing in a service's spec. Refuses
/// such a value of `--publish-rm` if it has the number of a port that would stay open.
///
/// Departs: Docker's client ignores them all.
final class UnmatchedRemovals {
    private UnmatchedRemovals() {
    }

    /// Returns the warnings for the spec before the update.
    static List<String> of(CommandContext context, Json.Obj spec) throws CommandException {
        Args args = context.args;
        List<String> warnings = new ArrayList<>();
        for (Flag flag : args.flags) {
            if (flag.name().equals("publish-rm")) {
                checkPorts(context, spec, flag);
            }
            for (Json value : args.all(flag.name())) {
                if (flag.name().endsWith("-rm") && !matches(context, spec, flag, value)) {
                    warnings.add("Warning: --" + flag.name() + " " + typed(value)
                            + " removes nothing, because the service has no such entry");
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

    /// A port that the same command adds is meant to be open, so such a command can be repeated.
    private static void checkPorts(CommandContext context, Json.Obj spec, Flag flag)
            throws CommandException {
        List<Json> values = context.args.all(flag.name());
        List<Json.Obj> staying = new ArrayList<>(ports(
                SpecPatch.at(SpecPatch.apply(spec, flag.rule(), values), flag.rule().path())));
        context.args.all("publish-add").forEach(added -> staying.removeAll(ports(added)));
        for (Json.Obj given : values.stream().flatMap(value -> ports(value).stream()).toList()) {
            Optional<Json.Obj> meant =
                    staying.stream().filter(port -> mayMean(given, port)).findFirst();
            if (meant.isPresent() && !matches(context, spec, flag, given)) {
                throw CommandException.of("cannot remove port " + target(given) + ": a port is "
                        + "named by its target, protocol and mode; use --publish-rm "
                        + target(meant.get()));
            }
        }
    }

    /// Whether a port has one of the given numbers, as its target or published. TCP is the default,
    /// so only another protocol rules a port out.
    private static boolean mayMean(Json.Obj given, Json.Obj port) {
        List<Long> numbers = List.of(port.num("TargetPort"), port.num("PublishedPort"));
        boolean hasNumber = Stream.of(given.num("TargetPort"), given.num("PublishedPort"))
                .anyMatch(number -> number != 0 && numbers.contains(number));
        return hasNumber && List.of("tcp", port.str("Protocol")).contains(given.str("Protocol"));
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
