package swarm.json;

/// Reports that a text is not valid JSON, or that JSON does not fit a record. The message is for
/// the user and always has the same form: the position, what was found, and what was expected.
///
/// The path is built from the inside out: each level that reads a member or an item adds its
/// name in front (`inside`).
public final class JsonException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int FOUND_MAX = 60;

    private final String path;
    private final String reason;
    private final boolean unknown;

    private JsonException(String path, String reason, boolean unknown) {
        super(path.isEmpty() ? reason : path + ": " + reason);
        this.path = path;
        this.reason = reason;
        this.unknown = unknown;
    }

    /// Reports a syntax error. `offset` is that of the character, or of the byte
    /// if the input is not text.
    static JsonException syntax(String found, String expected, long offset) {
        return refused("invalid JSON: found " + found + " at offset " + offset + ", expected "
                + expected);
    }

    /// Reports a value that does not fit its field.
    static JsonException wrong(Json found, String expected) {
        String text = found.text();
        return refused("found " + (text.length() <= FOUND_MAX ? text
                : text.substring(0, FOUND_MAX) + "...") + ", expected " + expected);
    }

    /// Reports well-formed input that its reader cannot use.
    public static JsonException refused(String reason) {
        return new JsonException("", reason, false);
    }

    /// Reports a field that the record does not support.
    static JsonException unknown(String name) {
        return new JsonException(name, "unknown field", true);
    }

    /// Returns the same error with a step added in front of its path.
    JsonException inside(String step) {
        String joined = path.isEmpty() || path.charAt(0) == '[' ? step + path : step + "." + path;
        return new JsonException(joined, reason, unknown);
    }

    /// The path of the field, such as `Spec.EndpointSpec.Ports[1].Protocol`.
    /// Empty for a whole document.
    public String path() {
        return path;
    }

    /// Whether the only error is that the field is not supported.
    public boolean isUnknownField() {
        return unknown;
    }
}
