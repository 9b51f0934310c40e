package swarm.core.model;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// One placement constraint, such as `node.labels.zone != east`: a key, whether a node's value must
/// be equal or unequal, and the value. Keys are compared without case, except for the names of
/// labels. Values are compared as a whole, without case. A missing label has the empty value.
/// (swarmkit manager/constraint)
public record Constraint(String key, boolean equal, String value) {
    private static final Pattern KEY = Pattern.compile("[a-zA-Z_][a-zA-Z0-9\\-_.]+");
    private static final Pattern VALUE =
            Pattern.compile("[a-zA-Z0-9:\\-_\\s.*()?+\\[\\]\\\\^$|/]+");
    private static final String NODE_LABELS = "node.labels.";
    private static final String ENGINE_LABELS = "engine.labels.";
    private static final String EQUAL = "==";
    private static final String UNEQUAL = "!=";

    /// The result of parsing.
    public sealed interface Parsed {
        /// A constraint.
        record Valid(Constraint constraint) implements Parsed { }

        /// The text is not a constraint; the message is the reason.
        record Invalid(String message) implements Parsed { }
    }

    /// Parses a constraint. White space around key and value is ignored. A text with both operators
    /// is split at the first `==`, as in Docker.
    public static Parsed parse(String text) {
        String operator = text.contains(EQUAL) ? EQUAL : UNEQUAL;
        int at = text.indexOf(operator);
        if (at < 0) {
            return new Parsed.Invalid("constraint expected one operator from ==, !=");
        }
        String key = text.substring(0, at).strip();
        if (!KEY.matcher(key).matches()) {
            return new Parsed.Invalid("key '" + key + "' is invalid");
        }
        String value = text.substring(at + operator.length()).strip();
        if (!VALUE.matcher(value).matches()) {
            return new Parsed.Invalid("value '" + value + "' is invalid");
        }
        return new Parsed.Valid(new Constraint(key, operator.equals(EQUAL), value));
    }

    /// Parses stored constraints. One that does not parse is ignored; validation should have
    /// rejected it.
    public static List<Constraint> parseAll(List<String> texts) {
        return texts.stream().map(Constraint::parse).<Constraint>mapMulti((parsed, valid) -> {
            if (parsed instanceof Parsed.Valid(Constraint constraint)) {
                valid.accept(constraint);
            }
        }).toList();
    }

    /// Returns whether the node satisfies all of these constraints.
    public static boolean allMatch(List<String> constraints, Node node) {
        return parseAll(constraints).stream().allMatch(constraint -> constraint.matches(node));
    }

    /// Returns whether the node satisfies this constraint.
    public boolean matches(Node node) {
        String name = key.toLowerCase(Locale.ROOT);
        if (name.equals("node.ip")) {
            return address(value, node).map(inside -> inside == equal).orElse(false);
        }
        return value(name, key, node)
                .map(own -> own.equalsIgnoreCase(value) == equal).orElse(false);
    }

    /// Returns the node's value of the label that tasks are spread over.
    /// Empty if the node lacks it.
    public static String label(String descriptor, Node node) {
        return value(descriptor.toLowerCase(Locale.ROOT), descriptor, node).orElse("");
    }

    private static Optional<String> value(String key, String asWritten, Node node) {
        Node.Description description = node.description();
        if (key.startsWith(NODE_LABELS)) {
            String label = asWritten.substring(NODE_LABELS.length());
            return Optional.of(node.spec().labels().getOrDefault(label, ""));
        }
        if (key.startsWith(ENGINE_LABELS)) {
            String label = asWritten.substring(ENGINE_LABELS.length());
            return Optional.of(description.engine().labels().getOrDefault(label, ""));
        }
        return switch (key) {
            case "node.id" -> Optional.of(node.id().text());
            case "node.hostname" -> Optional.of(description.hostname());
            case "node.role" -> Optional.of(node.spec().role().name());
            case "node.platform.os" -> Optional.of(description.platform().os());
            case "node.platform.arch" -> Optional.of(description.platform().architecture());
            case String _ -> Optional.empty();
        };
    }

    /// Returns whether the node's address equals `wanted` or is in that network.
    /// Empty if either is malformed.
    private static Optional<Boolean> address(String wanted, Node node) {
        int slash = wanted.indexOf('/');
        Optional<byte[]> own = IpAddress.parse(node.status().addr());
        Optional<byte[]> net = IpAddress.parse(slash < 0 ? wanted : wanted.substring(0, slash));
        if (own.isEmpty() || net.isEmpty()) {
            return Optional.empty();
        }
        int most = net.get().length * Byte.SIZE;
        String prefix = slash < 0 ? Integer.toString(most) : wanted.substring(slash + 1);
        if (!prefix.matches("[0-9]{1,3}") || Integer.parseInt(prefix) > most) {
            return Optional.empty();
        }
        int bits = Integer.parseInt(prefix);
        return Optional.of(own.get().length == net.get().length
                && network(own.get(), bits).equals(network(net.get(), bits)));
    }

    private static BigInteger network(byte[] address, int bits) {
        return new BigInteger(1, address).shiftRight(address.length * Byte.SIZE - bits);
    }
}
