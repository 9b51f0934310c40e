package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import swarm.core.model.StoredObject;
import swarm.core.store.Table;
import swarm.json.Json;
import swarm.json.JsonException;

/// The `filters` of a request: values by filter name. Docker accepts two forms,
/// `{"name":{"web":true}}` and the older `{"name":["web"]}`. An object must match every filter. It
/// matches a filter if it matches one of its values; a label filter requires all of them.
record Filters(SortedMap<String, List<String>> values) {
    private static final String FORMS = "{\"name\":[\"value\"]} or {\"name\":{\"value\":true}}";
    private static final String STACK = Table.STACK_LABEL + "=";

    /// Returns the route of a list request that supports only the filters in `known`.
    static Route list(ApiRequest request, List<String> known,
            Function<Filters, Query> query) throws ApiException {
        Filters filters = parse(request);
        return new Route.Read((view, quorum) -> {
            filters.checkNames(known);
            return query.apply(filters).answer(view, quorum);
        });
    }

    /// Refuses a filter that is not one of `known`.
    void checkNames(List<String> known) throws ApiException {
        for (String name : values.keySet()) {
            refuseIf(!known.contains(name), 400, "Invalid filter '" + name + "'");
        }
    }

    static Filters parse(ApiRequest request) throws ApiException {
        String text = request.value("filters");
        TreeMap<String, List<String>> values = new TreeMap<>();
        try {
            Json json = text.isEmpty() || text.equals("null") ? Json.obj() : Json.parse(text);
            if (!(json instanceof Json.Obj object)) {
                throw malformed(json.text());
            }
            for (Map.Entry<String, Json> filter : object.members().entrySet()) {
                if (!wellFormed(filter.getValue())) {
                    throw malformed(filter.getValue().text() + " at " + filter.getKey());
                }
                values.put(filter.getKey(), valuesOf(filter.getValue()));
            }
            return new Filters(values);
        } catch (JsonException e) {
            throw new ApiException(400, "filters are " + e.getMessage());
        }
    }

    private static ApiException malformed(String found) {
        return new ApiException(400, "filters: found " + found + ", expected " + FORMS);
    }

    private static boolean wellFormed(Json filter) {
        return switch (filter) {
            case Json.Obj(Map<String, Json> members) -> members.values().stream()
                    .allMatch(used -> used instanceof Json.Bool || used instanceof Json.Null);
            case Json.Arr(List<Json> items) -> items.stream()
                    .allMatch(value -> value instanceof Json.Str || value instanceof Json.Null);
            case Json.Null _ -> true;
            case Json.Str _, Json.Num _, Json.Bool _ -> false;
        };
    }

    private static List<String> valuesOf(Json json) {
        List<String> values = new ArrayList<>(json.asObj().members().keySet());
        json.asArr().forEach(item -> values.add(item.asStr()));
        return values;
    }

    /// Refuses a value of the filter that is not one of `known`.
    void checkValues(String filter, List<String> known) throws ApiException {
        for (String value : words(filter).toList()) {
            refuseIf(!known.contains(value), 400, "Invalid " + filter + " filter: '" + value + "'");
        }
    }

    /// Returns the values of a filter; empty if it is not used.
    List<String> of(String filter) {
        return values.getOrDefault(filter, List.of());
    }

    /// Returns the objects that a list must test with its filters, in the order of ids: those that
    /// an index finds for the filter on a stack, on ids or on names, otherwise all.
    <T extends StoredObject> Stream<T> candidates(Table<T> table) {
        Optional<String> stack = of("label").stream()
                .filter(label -> label.startsWith(STACK) && !label.equals(STACK)).findFirst();
        if (stack.isPresent()) {
            return table.inStack(stack.get().substring(STACK.length())).stream();
        }
        if (of("id").isEmpty() && of("name").isEmpty() && of("names").isEmpty()) {
            return table.all().stream();
        }
        TreeMap<String, T> found = new TreeMap<>();
        List<String> names = of("name").isEmpty() ? of("names") : of("name");
        Stream<T> matches = of("id").isEmpty()
                ? names.stream().flatMap(name -> mayBeNamed(table, name))
                : of("id").stream().flatMap(prefix -> table.withIdPrefix(prefix).stream());
        matches.forEach(object -> found.put(object.key(), object));
        return found.values().stream();
    }

    /// A task is indexed by its service's name, which ends at the first dot of its own. A network's
    /// filter may be any [#part] of a name; the index helps only with one that begins with `^`.
    private static <T extends StoredObject> Stream<T> mayBeNamed(Table<T> table, String name) {
        if (table.kind() == StoredObject.Kind.NETWORK) {
            return name.startsWith("^") ? table.withNamePrefix(unanchored(name))
                    : table.all().stream();
        }
        return table.kind() == StoredObject.Kind.TASK && name.contains(".")
                ? table.named(name.substring(0, name.indexOf('.'))).stream()
                : table.withNamePrefix(name);
    }

    /// Whether a text starts with one of the filter's values; true if the filter is not used.
    boolean prefixed(String filter, String text) {
        return of(filter).isEmpty() || of(filter).stream().anyMatch(text::startsWith);
    }

    /// Whether a text contains one of the filter's values, at its start after `^` and at its end
    /// before `$`; true if the filter is not used. Departs: Docker takes any regular expression.
    /// The JDK's matcher may need hours for one.
    boolean part(String filter, String text) {
        return of(filter).isEmpty() || of(filter).stream().anyMatch(value -> {
            String part = unanchored(value);
            if (value.startsWith("^")) {
                return value.endsWith("$") ? text.equals(part) : text.startsWith(part);
            }
            return value.endsWith("$") ? text.endsWith(part) : text.contains(part);
        });
    }

    private static String unanchored(String value) {
        int start = value.startsWith("^") ? 1 : 0;
        int end = value.endsWith("$") ? value.length() - 1 : value.length();
        return value.substring(start, end);
    }

    /// Whether a word is one of the filter's values; true if the filter is not used.
    boolean has(String filter, String word) {
        return of(filter).isEmpty() || words(filter).findAny().isEmpty()
                || words(filter).anyMatch(word::equals);
    }

    /// Returns the values of a filter that takes keywords, in lower case, because clients may write
    /// them in any case. Empty values are ignored.
    private Stream<String> words(String filter) {
        return of(filter).stream().filter(value -> !value.isEmpty())
                .map(value -> value.toLowerCase(Locale.ROOT));
    }

    /// Whether the labels match all values of the filter: `key` requires the label,
    /// `key=value` also its value.
    boolean labelled(String filter, SortedMap<String, String> labels) {
        return of(filter).stream().allMatch(wanted -> {
            String[] parts = wanted.split("=", 2);
            return labels.containsKey(parts[0]) && (parts.length == 1 || parts[1].isEmpty()
                    || labels.get(parts[0]).equals(parts[1]));
        });
    }
}
