package swarm.cli.export;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.cli.command.CommandException;
import swarm.cli.command.SpecPatch;
import swarm.core.model.Dependency;
import swarm.core.model.Ids;
import swarm.core.model.StoredObject;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The rotated secrets and configs whose old content a service still has. An import finds objects
/// by name, so each gets a name of its own in an export.
final class SupersededFiles {
    /// Leaves room for a part of the id in a name of 64 characters.
    private static final int NAME_CHARS = 51;

    private final Optional<View> state;
    private final TreeMap<String, Dependency> used = new TreeMap<>();

    SupersededFiles(Optional<View> state) {
        this.state = state;
    }

    /// Returns a service's spec with the new names.
    Json.Obj renamed(Json.Obj spec, List<String> warnings) throws CommandException {
        Json.Obj whole = spec;
        for (String kind : List.of("Secret", "Config")) {
            String path = "TaskTemplate.ContainerSpec." + kind + "s";
            whole = SpecPatch.map(whole, path, file -> state
                    .flatMap(view -> view.dependency(file.asObj().str(kind + "ID")))
                    .filter(Dependency::superseded).<Json>map(old -> {
                        used.put(old.id(), old);
                        warnings.add("service " + spec.str("Name") + " keeps the old content of "
                                + old.spec().name() + ", as " + name(old));
                        return file.asObj().with(kind + "Name", name(old));
                    }).orElse(file));
        }
        return whole;
    }

    /// Returns the specs of one kind, followed by those that were renamed.
    Json after(Stream<Json> specs, StoredObject.Kind kind) {
        return new Json.Arr(Stream.concat(specs, used.values().stream()
                .filter(old -> old.kind() == kind).map(old -> RecordCodec
                        .toJson(old.spec(), JsonView.API).asObj().with("Name", name(old))))
                .toList());
    }

    private static String name(Dependency old) {
        String name = old.spec().name();
        return name.substring(0, Math.min(name.length(), NAME_CHARS)) + "-"
                + Ids.shortId(old.id());
    }
}
