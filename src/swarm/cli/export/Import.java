package swarm.cli.export;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.SealedFiles;
import swarm.core.model.Dependency;
import swarm.core.model.Subnet;
import swarm.core.store.View;
import swarm.json.Json;

/// `swarm import`: creates the objects of an [Export] in this swarm or in Docker's.
///
/// The import runs twice, first as a trial that changes nothing (`SwarmCopy`). An object whose name
/// exists stays as it is, so an import can be repeated after any failure.
///
/// Leaves to others: what changes in the spec of a service (`ImportedService`), the settings
/// (`MovedSettings`), and the refusals that a copy does not show (`ImportTarget`).
public final class Import {
    /// The status of a refusal, also of one that the client finds.
    static final int INVALID = 400;
    private static final int CREATED = 201;

    private final CommandContext context;
    private final Json.Obj content;
    private final ImportTarget target;
    /// Whether the steps are printed.
    private final boolean shown;
    /// The reasons why something was not created.
    private final List<String> problems = new ArrayList<>();
    /// The ids in this swarm, by kind and name: `network back`, `node host1`.
    private final TreeMap<String, String> ids = new TreeMap<>();

    private Import(CommandContext context, Json.Obj content, ImportTarget target, boolean shown) {
        this.context = context;
        this.content = content;
        this.target = target;
        this.shown = shown;
    }

    public static void run(CommandContext context, String file) throws CommandException {
        context.get("/swarm");
        Json.Obj content = Export.parse(SealedFiles.open(context.environment, file, "import",
                "an export")).orElseThrow(() -> CommandException.of("cannot import: " + file
                        + " is a backup; use `swarm restore`"));
        if (content.num(Export.FORMAT) > 1) {
            throw CommandException.of("cannot import: a newer version of swarm wrote " + file);
        }
        run(context, content);
    }

    public static void run(CommandContext context, Json.Obj content) throws CommandException {
        Optional<View> state = SwarmCopy.read(context);
        ImportTarget target = ImportTarget.read(context, state);
        List<String> problems = new Import(state.map(view -> SwarmCopy.trial(context, view))
                .orElseGet(() -> SwarmCopy.trial(context)), content, target, false).all();
        if (!problems.isEmpty() && !context.args.isSet("partial")) {
            throw CommandException.of(String.join("\n", problems)
                    + "\nNothing was imported; --partial imports the rest.");
        }
        CommandException.unless(
                String.join("\n", new Import(context, content, target, true).all()));
    }

    /// Returns what an empty swarm of this program would refuse, whichever hosts it has.
    static List<String> refusals(CommandContext context, Json.Obj content) throws CommandException {
        Json services = new Json.Arr(content.arr("Services").stream()
                .<Json>map(service -> service.asObj().without("DataSlots")).toList());
        return new Import(SwarmCopy.trial(context, View.empty()), content.without("Nodes")
                .without("Settings").with("Services", services), ImportTarget.EMPTY, false).all();
    }

    /// Imports everything that it can, and returns the problems.
    private List<String> all() throws CommandException {
        List<Json.Obj> present = context.list(Export.ALL_SERVICES);
        List<String> names = items("service").stream().map(Import::name).toList();
        boolean repeated = present.stream().map(Import::name).anyMatch(names::contains);
        settings(repeated);
        nodes(repeated);
        networks();
        for (String kind : List.of("secret", "config")) {
            for (Json.Obj spec : missing(kind, context.list("/" + kind + "s"))) {
                attempt(kind, spec, () -> create(kind, withContent(kind, spec)));
                if (target.isDocker() && spec.obj("Labels").find(Dependency.ROTATE).isPresent()) {
                    warn("Docker ignores " + Dependency.ROTATE + ", and refuses new content for "
                            + kind + " " + name(spec));
                }
            }
        }
        ImportedService specs = new ImportedService(context, content, ids, target, !shown);
        List<Json.Obj> services = missing("service", present);
        // The swarm must not choose a port that a later service names.
        services.sort(Comparator.comparing(service -> Export.hasChosenPort(service.obj("Spec"))));
        for (Json.Obj service : services) {
            attempt("service", service, () -> specs.create(service));
        }
        return problems;
    }

    /// A file of version 0.5.0 has no settings.
    private void settings(boolean repeated) throws CommandException {
        try {
            if (content.find("Settings").isPresent()) {
                MovedSettings.restore(context, target, content.obj("Settings"), repeated);
            }
        } catch (CommandException refused) {
            addProblem("cannot import the settings", refused);
        }
    }

    /// A host that was down is needed only by the services that refer to it. If the import is
    /// `repeated`, services depend on what was set since, so a node only gets the labels it lacks.
    private void nodes(boolean repeated) throws CommandException {
        TreeMap<String, Json.Obj> joined = Export.byHostname(context.list("/nodes"));
        for (Json.Obj old : items("node")) {
            String host = old.str("Hostname");
            Json.Obj node = joined.getOrDefault(host, Json.obj());
            if (node.isEmpty() || old.bool("Ready") && !Export.isUp(node)) {
                if (old.bool("Ready")) {
                    problems.add("host " + host + (node.isEmpty() ? " has not joined yet"
                            : " is not ready"));
                }
                continue;
            }
            ids.put("node " + host, node.str("ID"));
            if (!old.str("Role").equals(node.obj("Spec").str("Role"))) {
                warn("node " + host + " was a " + old.str("Role") + ", and is a "
                        + node.obj("Spec").str("Role"));
            }
            String availability = node.obj("Spec").str("Availability");
            if (repeated && !availability.equals(old.str("Availability"))) {
                warn("node " + host + " keeps its availability " + availability + "; the file has "
                        + old.str("Availability"));
            }
            if (!restored(node.obj("Spec"), old, repeated).equals(node.obj("Spec"))) {
                context.update("/nodes/", node.str("ID"), "", now -> restored(now, old, repeated));
                context.print(shown ? "Updated node " + host + "\n" : "");
            }
        }
    }

    private static Json.Obj restored(Json.Obj spec, Json.Obj old, boolean repeated) {
        Json.Obj labels = spec.obj("Labels");
        for (String label : old.obj("Labels").members().keySet()) {
            if (!repeated || labels.find(label).isEmpty()) {
                labels = labels.with(label, old.obj("Labels").str(label));
            }
        }
        return spec.with("Labels", labels)
                .with("Availability", (repeated ? spec : old).str("Availability"));
    }

    /// A network keeps its subnet if it can. The others come last, or the swarm might give them the
    /// subnet of a later one. Docker would accept a subnet that is in use.
    private void networks() throws CommandException {
        List<Json.Obj> present = context.list("/networks").stream()
                .filter(network -> network.str("Scope").equals("swarm")).toList();
        List<Subnet> used = present.stream().flatMap(Import::subnets).toList();
        List<Json.Obj> moved = new ArrayList<>();
        for (Json.Obj network : missing("network", present)) {
            if (subnets(network).anyMatch(subnet -> used.stream().anyMatch(subnet::overlaps))) {
                moved.add(network);
            } else if (createNetwork(network) == INVALID && subnets(network).count() == 1) {
                problems.removeLast();
                moved.add(network);
            }
        }
        for (Json.Obj network : moved) {
            if (createNetwork(network.without("IPAM")) == CREATED) {
                warn("network " + name(network) + " has another subnet, because "
                        + subnets(network).findFirst().orElseThrow() + " is not available here");
            }
        }
    }

    private int createNetwork(Json.Obj network) throws CommandException {
        return attempt("network", network, () -> create("network", target.network(network)));
    }

    private static Stream<Subnet> subnets(Json.Obj network) {
        return network.obj("IPAM").arr("Config").stream()
                .flatMap(range -> Subnet.parse(range.asObj().str("Subnet")).stream());
    }

    private static Json.Obj withContent(String kind, Json.Obj spec) throws CommandException {
        if (spec.str("Data").isEmpty() && spec.obj("Driver").isEmpty()) {
            throw CommandException.answered(INVALID, "Docker does not show the content of a " + kind
                    + " that is a template; create it before the import");
        }
        return spec;
    }

    /// Notes the ids of the present objects of a kind, and returns those of the file that lack.
    private List<Json.Obj> missing(String kind, List<Json.Obj> present) {
        present.forEach(object -> ids.put(kind + " " + name(object), id(object)));
        List<Json.Obj> missing = new ArrayList<>();
        for (Json.Obj object : items(kind)) {
            if (ids.containsKey(kind + " " + name(object))) {
                context.print(shown ? "Kept existing " + kind + " " + name(object) + "\n" : "");
            } else {
                missing.add(object);
            }
        }
        return missing;
    }

    /// A request that creates an object.
    private interface Creation {
        Json send() throws CommandException;
    }

    private Json create(String kind, Json.Obj body) throws CommandException {
        return context.post("/" + kind + "s/create", body);
    }

    /// Returns the status of the request.
    private int attempt(String kind, Json.Obj object, Creation creation) throws CommandException {
        String what = kind + " " + name(object);
        try {
            ids.put(what, id(creation.send().asObj()));
            context.print(shown ? "Created " + what + "\n" : "");
            return CREATED;
        } catch (CommandException refused) {
            addProblem("cannot create " + what, refused);
            return refused.answered;
        }
    }

    /// A daemon that is gone or has no leader ends the import.
    private void addProblem(String step, CommandException refused) throws CommandException {
        if (refused.answered == 0 || refused.answered == 503) {
            throw refused;
        }
        problems.add(step + ": " + refused.error.replaceFirst("^rpc error: .*? desc = ", ""));
    }

    private void warn(String text) {
        target.warn().accept(text);
    }

    private List<Json.Obj> items(String kind) {
        return content.arr(HumanFormat.capital(kind) + "s").stream().map(Json::asObj).toList();
    }

    public static String name(Json.Obj object) {
        return object.str("Name") + object.obj("Spec").str("Name");
    }

    static String id(Json.Obj object) {
        return object.str("ID") + object.str("Id");
    }
}
