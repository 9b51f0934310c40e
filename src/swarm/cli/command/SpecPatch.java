package swarm.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import swarm.json.Json;

/// Stores the values of flags in a request, with one [Rule] for each flag.
public final class SpecPatch {
    public static final String IMAGE = "TaskTemplate.ContainerSpec.Image";
    private static final long SECOND = 1_000_000_000L;
    private static final Json NOTHING = new Json.Str("");

    private SpecPatch() {
    }

    /// Applies the given flags, in the order of the command's table.
    public static Json.Obj apply(Json.Obj spec, Args args) {
        Json.Obj changed = spec;
        for (Flag flag : args.flags) {
            if (args.has(flag.name()) && flag.rule() != Rule.NONE) {
                changed = apply(changed, flag.rule(), args.all(flag.name()));
            }
        }
        return changed;
    }

    public static Json.Obj apply(Json.Obj spec, Rule rule, List<Json> given) {
        Json old = at(spec, rule.path());
        return put(spec, rule.path(), switch (rule.operator()) {
            case SET -> given.getLast();
            case ADD -> listed(old.asArr(), given, item -> identity(item, rule), true);
            case REMOVE -> listed(old.asArr(), given, item -> identity(item, rule), false);
            case ADD_VARIABLE -> listed(old.asArr(), given, SpecPatch::variableName, true);
            case REMOVE_VARIABLE -> listed(old.asArr(), given, SpecPatch::variableName, false);
            case PUT_KEY -> mapped(old.asObj(), given, true);
            case REMOVE_KEY -> mapped(old.asObj(), given, false);
        });
    }

    public static Json at(Json.Obj spec, String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? spec.find(path).orElse(Json.NULL)
                : at(spec.obj(path.substring(0, dot)), path.substring(dot + 1));
    }

    /// Returns the spec with `value` at `path`. Missing objects on the path are created. An
    /// empty text removes the value.
    public static Json.Obj put(Json.Obj spec, String path, Json value) {
        int dot = path.indexOf('.');
        if (dot < 0) {
            return value.equals(NOTHING) ? spec.without(path) : spec.with(path, value);
        }
        String first = path.substring(0, dot);
        Json.Obj inner = spec.find(first).isPresent() ? spec.obj(first) : defaults(first);
        return spec.with(first, put(inner, path.substring(dot + 1), value));
    }

    /// Gives the replacement for an item of a list.
    public interface Translation {
        Json of(Json item) throws CommandException;
    }

    /// Returns the spec with each item of the list at a path replaced. An absent list stays absent.
    public static Json.Obj map(Json.Obj spec, String path, Translation translation)
            throws CommandException {
        List<Json> items = new ArrayList<>();
        for (Json item : at(spec, path).asArr()) {
            items.add(translation.of(item));
        }
        return items.isEmpty() ? spec : put(spec, path, new Json.Arr(items));
    }

    /// Returns the values that Docker's client adds when only one field of the object is set.
    private static Json.Obj defaults(String object) {
        return switch (object) {
            case "UpdateConfig", "RollbackConfig" -> Json.obj().with("Parallelism", 1)
                    .with("FailureAction", "pause").with("Monitor", 5 * SECOND)
                    .with("MaxFailureRatio", 0).with("Order", "stop-first");
            case "RestartPolicy" -> Json.obj().with("Condition", "any").with("Delay", 5 * SECOND)
                    .with("MaxAttempts", 0);
            default -> Json.obj();
        };
    }

    private static Json.Obj mapped(Json.Obj old, List<Json> pairs, boolean adds) {
        Json.Obj map = old;
        for (Json pair : pairs) {
            String[] parts = pair.asStr().split("=", 2);
            map = adds ? map.with(parts[0], parts.length > 1 ? parts[1] : "")
                    : map.without(pair.asStr());
        }
        return map;
    }

    private static Json.Arr listed(List<Json> old, List<Json> given, Function<Json, String> key,
            boolean adds) {
        ArrayList<Json> items = new ArrayList<>(old);
        for (Json item : flat(given)) {
            String name = key.apply(item);
            if (!adds) {
                items.removeIf(had -> key.apply(had).equals(name));
                continue;
            }
            items.replaceAll(had -> key.apply(had).equals(name) ? item : had);
            if (!items.contains(item)) {
                items.add(item);
            }
        }
        return new Json.Arr(items);
    }

    /// Returns a flat list. One flag may have several items: a range of ports, a file of variables.
    private static List<Json> flat(List<Json> given) {
        return given.stream().flatMap(item -> item instanceof Json.Arr items
                ? items.items().stream() : Stream.of(item)).toList();
    }

    private static String variableName(Json variable) {
        return variable.asStr().split("=", 2)[0];
    }

    private static String identity(Json item, Rule rule) {
        if (!(item instanceof Json.Obj object) || rule.identity().isEmpty()) {
            return shown(item);
        }
        String identity = "";
        for (String member : rule.identity()) {
            identity += shown(at(object, member));
        }
        return identity;
    }

    private static String shown(Json value) {
        return value instanceof Json.Str ? value.asStr() : value.text();
    }
}
