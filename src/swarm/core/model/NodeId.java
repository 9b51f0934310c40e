package swarm.core.model;

import java.util.regex.Pattern;
import swarm.json.JsonValue;

/// A node's id, valid as long as the machine is a member. 25 digits of base 36, see [Ids].
@JsonValue
public record NodeId(String text) implements Comparable<NodeId> {
    /// A word that a shell passes on unchanged, and that is not a flag.
    private static final Pattern PLAIN_WORD = Pattern.compile("\\w[\\w.-]*");
    /// To a command, this name means the node that runs it.
    private static final String SELF = "self";

    /// Returns the word for this node in a command that a message offers: its `name` if that is one
    /// plain word, otherwise the id. A name may be any text. The caller checks that no other node
    /// has it, as `View.nameOrId` does.
    public String inCommand(String name) {
        return PLAIN_WORD.matcher(name).matches() && !name.equals(SELF) ? name : text;
    }

    @Override public int compareTo(NodeId other) {
        return text.compareTo(other.text);
    }

    @Override public String toString() {
        return text;
    }
}
