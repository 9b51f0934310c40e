package swarm.cli;

import java.util.List;

/// Where and how [SpecPatch] stores the values of a flag. `path` names members of the request,
/// separated by dots. Two objects in a list are the same item if they agree in the members of
/// `identity`; if that is empty, they must be equal.
record Rule(Operator operator, String path, List<String> identity) {
    /// The rule of a flag that is not stored. Compared by identity.
    static final Rule NONE = new Rule(Operator.SET, "");

    enum Operator {
        /// Replaces the value with the last one given.
        SET,
        /// For a list. An added item replaces the same item.
        ADD, REMOVE,
        /// For a list of `NAME=value`, in which the name identifies an item.
        ADD_VARIABLE, REMOVE_VARIABLE,
        /// For a map. The flag's value is `key=value`, or the key to remove.
        PUT_KEY, REMOVE_KEY
    }

    Rule(Operator operator, String path) {
        this(operator, path, List.of());
    }
}
