package swarm.core.model;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A resource that the operator of a node has defined, such as its graphics cards: either one named
/// piece, or a number of equal ones. Services reserve either, and a task gets either. Exactly one
/// of the two is set. (swarmkit design/generic_resources.md)
public record GenericResource(Optional<Named> namedResourceSpec,
        Optional<Discrete> discreteResourceSpec) {
    /// One piece with a name.
    public record Named(String kind, String value) { }

    /// A number of equal pieces.
    public record Discrete(String kind, long value) { }

    /// Returns a number of equal pieces.
    public static GenericResource of(String kind, long number) {
        return new GenericResource(Optional.empty(), Optional.of(new Discrete(kind, number)));
    }

    /// Returns one piece with a name.
    public static GenericResource of(String kind, String name) {
        return new GenericResource(Optional.of(new Named(kind, name)), Optional.empty());
    }

    /// Returns what the operator calls the resource.
    public String kind() {
        return namedResourceSpec.map(Named::kind)
                .orElseGet(() -> discreteResourceSpec.map(Discrete::kind).orElse(""));
    }

    long number() {
        return namedResourceSpec.isPresent() ? 1
                : discreteResourceSpec.map(Discrete::value).orElse(0L);
    }

    /// Returns how many pieces of the same kind as `wanted` there are.
    public static long number(List<GenericResource> all, GenericResource wanted) {
        return all.stream().filter(each -> each.kind().equals(wanted.kind()))
                .mapToLong(GenericResource::number).sum();
    }

    /// Returns the number of pieces of each kind. `others` count `sign` times.
    static List<GenericResource> sum(List<GenericResource> some, List<GenericResource> others,
            int sign) {
        if (others.isEmpty()) {
            return some;
        }
        TreeMap<String, Long> numbers = new TreeMap<>();
        some.forEach(each -> numbers.merge(each.kind(), each.number(), Long::sum));
        others.forEach(each -> numbers.merge(each.kind(), sign * each.number(), Long::sum));
        return numbers.entrySet().stream().filter(entry -> entry.getValue() != 0)
                .map(entry -> of(entry.getKey(), entry.getValue())).toList();
    }

    /// Returns what a task gets for its reservations on a node: the names that it has reserved
    /// and the first free others, or the number if the node's pieces have no names. `taken` are
    /// those of the node's other tasks.
    public static List<GenericResource> assign(List<GenericResource> reserved,
            List<GenericResource> node, List<GenericResource> taken) {
        return sum(List.of(), reserved, 1).stream().flatMap(wanted -> {
            List<GenericResource> named = node.stream().filter(each ->
                    each.namedResourceSpec.isPresent() && each.kind().equals(wanted.kind()))
                    .toList();
            return named.isEmpty() ? Stream.of(wanted)
                    : named.stream().filter(each -> !taken.contains(each))
                            .sorted(Comparator.comparing(each -> !reserved.contains(each)))
                            .limit(wanted.number());
        }).toList();
    }

    /// Returns whether all named pieces of `wanted` are among the `present` ones.
    public static boolean named(List<GenericResource> present, List<GenericResource> wanted) {
        return wanted.stream().allMatch(each ->
                each.namedResourceSpec.isEmpty() || present.contains(each));
    }

    /// Returns the variables that show a task what it has, such as `DOCKER_RESOURCE_GPU=id1,id2`
    /// or `DOCKER_RESOURCE_GPU=2`.
    public static List<String> environment(List<GenericResource> assigned) {
        TreeMap<String, String> values = new TreeMap<>();
        assigned.forEach(each -> values.merge(each.kind().toUpperCase(Locale.ROOT),
                each.namedResourceSpec.map(Named::value)
                        .orElseGet(() -> Long.toString(each.number())),
                (all, next) -> all + "," + next));
        return values.entrySet().stream().map(value ->
                "DOCKER_RESOURCE_" + value.getKey() + "=" + value.getValue()).toList();
    }
}
