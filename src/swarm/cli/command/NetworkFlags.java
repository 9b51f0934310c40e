package swarm.cli.command;

import static swarm.cli.command.Flag.field;
import static swarm.cli.command.ValueType.STRING;

import java.util.ArrayList;
import java.util.List;
import swarm.http.Request;
import swarm.json.Json;

/// Applies `--network`, `--network-add` and `--network-rm` to a spec. A spec names networks by id,
/// so each name is looked up.
///
/// Source: the requests of Docker's own client.
public final class NetworkFlags {
    private static final String PATH = "TaskTemplate.Networks";
    private static final List<Flag> FIELDS = List.of(
            field("name", STRING).sets("Target"),
            field("alias", STRING).adds("Aliases"),
            field("driver-opt", STRING).putsKey("DriverOpts"));

    private NetworkFlags() {
    }

    /// Parses `NAME` or `name=NAME,alias=OTHER`.
    static Json read(String text, Environment environment) throws CommandException {
        Json.Obj network = ValueParser.fields(Json.obj(), FIELDS,
                text.contains("=") ? text : "name=" + text, environment);
        if (network.str("Target").isEmpty()) {
            throw CommandException.of("the network has no name (example: name=back,alias=db)");
        }
        return network;
    }

    public static Json.Obj apply(CommandContext context, Json.Obj spec) throws CommandException {
        Args args = context.args;
        if (!args.hasAny("network")) {
            return spec;
        }
        ArrayList<Json> networks = new ArrayList<>(SpecPatch.at(spec, PATH).asArr());
        for (String name : args.texts("network-rm")) {
            String id = id(context, name);
            networks.removeIf(network -> List.of(id, name).contains(target(network)));
        }
        for (Json added : args.all(args.has("network") ? "network" : "network-add")) {
            String id = id(context, target(added));
            if (networks.stream().map(NetworkFlags::target).anyMatch(id::equals)) {
                throw CommandException.of("service is already attached to network "
                        + target(added));
            }
            networks.add(added.asObj().with("Target", id));
        }
        return SpecPatch.put(spec.without("Networks"), PATH, new Json.Arr(networks));
    }

    /// Returns whether a spec has the network with this name or id.
    public static boolean isAttached(CommandContext context, Json.Obj spec, String name)
            throws CommandException {
        List<String> names = List.of(id(context, name), name);
        return SpecPatch.at(spec, PATH).asArr().stream().map(NetworkFlags::target)
                .anyMatch(names::contains);
    }

    private static String target(Json network) {
        return network.asObj().str("Target");
    }

    private static String id(CommandContext context, String name) throws CommandException {
        return context.get("/networks/" + Request.escaped(name) + "?scope=swarm").str("Id");
    }
}
