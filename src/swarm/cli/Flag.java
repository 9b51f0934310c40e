package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import swarm.cli.Rule.Operator;

/// One flag of a command: its names, the type of its value, its help, and the [Rule] that stores
/// the value in the request. A flag without a rule is read by its name. `letter` may be empty.
record Flag(String letter, String name, ValueType type, String text, Rule rule) {
    /// The result of `find` if there is no such flag. Compared by identity.
    static final Flag NONE = field("", ValueType.SWITCH);

    static Flag flag(String name, ValueType type, String text) {
        return new Flag("", name, type, text, Rule.NONE);
    }

    static Flag flag(char letter, String name, ValueType type, String text) {
        return new Flag(String.valueOf(letter), name, type, text, Rule.NONE);
    }

    /// Returns a field within the value of a flag, such as `target` in `--mount target=/data`.
    static Flag field(String name, ValueType type) {
        return flag(name, type, "");
    }

    Flag sets(String path) {
        return with(new Rule(Operator.SET, path));
    }

    Flag adds(String path, String... identity) {
        return with(new Rule(Operator.ADD, path, List.of(identity)));
    }

    Flag removes(String path, String... identity) {
        return with(new Rule(Operator.REMOVE, path, List.of(identity)));
    }

    Flag addsVariable(String path) {
        return with(new Rule(Operator.ADD_VARIABLE, path));
    }

    Flag removesVariable(String path) {
        return with(new Rule(Operator.REMOVE_VARIABLE, path));
    }

    Flag putsKey(String path) {
        return with(new Rule(Operator.PUT_KEY, path));
    }

    Flag removesKey(String path) {
        return with(new Rule(Operator.REMOVE_KEY, path));
    }

    private Flag with(Rule stored) {
        return new Flag(letter, name, type, text, stored);
    }

    static List<Flag> concat(List<Flag> first, List<Flag> second) {
        ArrayList<Flag> flags = new ArrayList<>(first);
        flags.addAll(second);
        return List.copyOf(flags);
    }

    static List<Flag> concat(List<Flag> first, Flag... more) {
        return concat(first, List.of(more));
    }

    /// Returns the flags as they are typed: `--name`.
    static List<String> names(List<Flag> flags) {
        return flags.stream().map(flag -> "--" + flag.name()).toList();
    }

    /// Returns the flag with this name or letter.
    static Flag find(List<Flag> flags, String name, boolean letter) {
        for (Flag flag : flags) {
            if (name.equals(letter ? flag.letter() : flag.name())) {
                return flag;
            }
        }
        return NONE;
    }

    boolean isSwitch() {
        return type == ValueType.SWITCH;
    }

    /// Returns the flag as shown in messages.
    String shown() {
        return letter.isEmpty() ? "--" + name : "-" + letter + ", --" + name;
    }

    /// Returns the flag as shown in help, aligned in its column.
    String usage() {
        return (letter.isEmpty() ? "      --" : "  -" + letter + ", --") + name
                + (isSwitch() ? "" : " " + type.word());
    }
}
