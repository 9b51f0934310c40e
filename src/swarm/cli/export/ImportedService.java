package swarm.cli.export;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.ResolvedImage;
import swarm.cli.command.Rule;
import swarm.cli.command.SpecPatch;
import swarm.core.model.Constraint;
import swarm.core.model.ImageReference;
import swarm.core.model.ServiceLabels;
import swarm.http.Headers;
import swarm.json.Json;

/// Creates a service of an export, whose `content` is given. `ids` are those of the new swarm, as
/// [Import] keeps them.
///
/// Besides the ids a spec changes only where the next `stack deploy` would otherwise restart its
/// tasks, and where the new swarm needs it.
///
/// A service whose update had paused is exported, and so runs, as it did before that update.
record ImportedService(CommandContext context, Json.Obj content, SortedMap<String, String> ids,
        ImportTarget target, boolean isTrial) {
    private static final String CONTAINER = "TaskTemplate.ContainerSpec.";
    private static final String CONSTRAINTS = "TaskTemplate.Placement.Constraints";
    private static final String STACK_IMAGE = "com.docker.stack.image";

    /// Returns the daemon's answer.
    Json create(Json.Obj service) throws CommandException {
        Json.Obj spec = translated(service.obj("Spec"));
        target.checkService(spec);
        List<Json> slots = new ArrayList<>();
        for (Json slot : service.arr("DataSlots")) {
            slots.add(slot.asObj().with("NodeID", id("node", slot.asObj().str("Hostname"))));
        }
        String image = SpecPatch.at(spec, SpecPatch.IMAGE).asStr();
        if (target.isDocker()) {
            return send("create",
                    forDocker(constrained(spec, slots), image, service.bool("Built")), image);
        }
        Json.Obj valid = withoutMisplacedLabels(spec);
        Json.Obj pinned = inStack(valid) ? pinned(valid, image) : valid;
        return slots.isEmpty() ? send("create", pinned, image)
                : send("import", pinned.with("DataSlots", new Json.Arr(slots)), image);
    }

    private Json send(String route, Json.Obj body, String image) throws CommandException {
        return context.call("POST", "/services/" + route, body, context.login(image));
    }

    private Json.Obj translated(Json.Obj old) throws CommandException {
        Json.Obj spec = old;
        for (String path : List.of(Export.NETWORKS, "Networks")) {
            spec = SpecPatch.map(spec, path, this::network);
        }
        for (String kind : List.of("secret", "config")) {
            String word = HumanFormat.capital(kind);
            spec = SpecPatch.map(spec, CONTAINER + word + "s", file -> file.asObj()
                    .with(word + "ID", id(kind, file.asObj().str(word + "Name"))));
        }
        return SpecPatch.map(spec, CONSTRAINTS, this::constraint);
    }

    /// The daemon would refuse these labels, and the user cannot edit an export.
    private Json.Obj withoutMisplacedLabels(Json.Obj old) {
        Json.Obj spec = old;
        Json.Obj labels = SpecPatch.at(spec, CONTAINER + "Labels").asObj();
        for (String name : ServiceLabels.misplaced(spec.obj("Labels").members().keySet(),
                labels.members().keySet())) {
            warn("the containers of service " + spec.str("Name") + " lose the label " + name
                    + ", which has an effect only under deploy.labels");
            labels = labels.without(name);
            spec = SpecPatch.put(spec, CONTAINER + "Labels", labels);
        }
        return spec;
    }

    /// A network that the file lacks is one that each node has by itself.
    private Json network(Json attachment) throws CommandException {
        String name = attachment.asObj().str("Target");
        if (exported("Networks", "Name", name).isPresent()) {
            return attachment.asObj().with("Target", id("network", name));
        }
        ImportTarget.refuseIf(target.isDocker() && !name.matches("host|bridge")
                && !ids.containsKey("network " + name), "Docker's services cannot use the nodes' "
                + "own network " + name + "; create it again with --scope swarm");
        return attachment;
    }

    private Json constraint(Json text) throws CommandException {
        for (Constraint parsed : Constraint.parseAll(List.of(text.asStr()))) {
            Optional<Json.Obj> node = exported("Nodes", "ID", parsed.value());
            if (parsed.key().equalsIgnoreCase("node.id") && node.isPresent()
                    && (parsed.equal() || node.get().bool("Ready"))) {
                return new Json.Str(text.asStr()
                        .replace(parsed.value(), id("node", node.get().str("Hostname"))));
            }
        }
        return text;
    }

    /// Docker records no digest for an image without a registry, but a deployment here does.
    private Json.Obj pinned(Json.Obj spec, String image) throws CommandException {
        ResolvedImage build = ResolvedImage.ofBuild(context, image);
        if (!build.digest().isEmpty()) {
            warn("service " + spec.str("Name") + " runs this node's " + image + " on all "
                    + "hosts, as after `stack deploy`");
        }
        return build.into(spec);
    }

    /// Docker places a task without regard to its data. A constraint helps if one host has all.
    private Json.Obj constrained(Json.Obj spec, List<Json> slots) {
        List<String> hosts = slots.stream().map(slot -> slot.asObj().str("Hostname")).distinct()
                .toList();
        if (hosts.isEmpty()) {
            return spec;
        }
        String rule = "node.hostname==" + hosts.getFirst();
        warn("Docker does not keep tasks with their data, which service " + spec.str("Name")
                + " has on " + String.join(", ", hosts) + (hosts.size() > 1
                ? "; check where they start" : "; it gets the constraint " + rule
                        + ", which belongs in its stack's file too"));
        return hosts.size() > 1 ? spec
                : SpecPatch.apply(spec, new Rule(Rule.Operator.ADD, CONSTRAINTS),
                        List.of(new Json.Str(rule)));
    }

    /// `stack deploy` sends privileges that set nothing. This swarm drops them, and Docker would
    /// take them for a change. Docker cannot find an image whose id stands in place of its digest.
    private Json.Obj forDocker(Json.Obj spec, String image, boolean built)
            throws CommandException {
        Json.Obj full = inStack(spec) && SpecPatch.at(spec, CONTAINER + "Privileges") == Json.NULL
                ? SpecPatch.put(spec, CONTAINER + "Privileges", Json.obj()) : spec;
        ImageReference reference = ImageReference.of(image);
        if (reference.digest().isEmpty()) {
            return full;
        }
        String needs = "Docker does not send images between nodes; each host of service "
                + spec.str("Name") + " needs ";
        boolean byDigest = finds("/images/", image);
        boolean byId = finds("/images/", reference.digest());
        if (built || byId && !byDigest) {
            warn(needs + reference.withoutDigest());
            return SpecPatch.put(full, SpecPatch.IMAGE, new Json.Str(reference.withoutDigest()));
        }
        // The containerd store finds every image both ways. A registry may be slow: ask it once.
        if (isTrial && byId == byDigest && !finds("/distribution/", image)) {
            warn(needs + image + ", which no registry has shown; if it is a local build, run "
                    + "`docker service update --image " + reference.withoutDigest() + " "
                    + spec.str("Name") + "`");
        }
        return full;
    }

    private void warn(String text) {
        target.warn().accept(text);
    }

    private boolean finds(String route, String image) throws CommandException {
        try {
            return !context.call("GET", route + image + "/json", Json.NULL,
                    route.equals("/images/") ? Headers.NONE : context.login(image)).isEmpty();
        } catch (CommandException refused) {
            if (refused.answered == 0) {
                throw refused;
            }
            return false;
        }
    }

    private static boolean inStack(Json.Obj spec) {
        return spec.obj("Labels").find(STACK_IMAGE).isPresent();
    }

    private Optional<Json.Obj> exported(String list, String member, String value) {
        return content.arr(list).stream().map(Json::asObj)
                .filter(object -> object.str(member).equals(value)).findFirst();
    }

    private String id(String kind, String name) throws CommandException {
        if (!ids.containsKey(kind + " " + name)) {
            throw CommandException.answered(Import.INVALID, "it needs " + kind + " " + name);
        }
        return ids.get(kind + " " + name);
    }
}
