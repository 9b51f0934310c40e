package swarm.cli.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import swarm.json.Json;

/// The flags and arguments of one call, parsed with the command's table of flags. Values are
/// checked and converted to JSON in order, so the first invalid one is reported.
///
/// Flags and arguments can be mixed, except where arguments belong to the container. `--` ends the
/// flags. A flag of the whole program (`GlobalFlags`) is accepted anywhere, unless the command has
/// a flag with the same name.
///
/// Source: POSIX utility syntax with GNU's long options, in the messages of Go's pflag.
public final class Args {
    /// What word processors and web pages make of `-` and `--`.
    private static final String DASHES = "\u2010\u2011\u2012\u2013\u2014\u2212";

    public final Command command;
    public final List<Flag> flags;
    public final GlobalFlags global;
    private final Environment environment;
    /// The values of each flag, in the order of its first use. Filled by `parse`.
    private final LinkedHashMap<String, List<Json>> given = new LinkedHashMap<>();
    /// The arguments that are not flags. Filled by `parse`.
    public final List<String> positional = new ArrayList<>();
    /// Whether help was requested. Set by `parse`.
    private boolean help;
    /// The index in `words` of the next word to read.
    private int next;

    public Args(Command command, GlobalFlags global, Environment environment) {
        this.command = command;
        this.flags = command.flags();
        this.global = global;
        this.environment = environment;
    }

    /// Parses the words. Returns false if help is requested; the other words are then ignored.
    public boolean parse(List<String> words) throws CommandException {
        boolean flagsEnded = false;
        while (next < words.size() && !help) {
            String word = words.get(next++);
            if (!flagsEnded && !word.isEmpty() && DASHES.indexOf(word.charAt(0)) >= 0) {
                throw command.usageError("\"" + word + "\" begins with a typographic dash; type "
                        + "a flag with - or --");
            } else if (flagsEnded || word.length() < 2 || word.charAt(0) != '-') {
                positional.add(word);
                flagsEnded |= command.flagsEndAtArgument();
            } else if (word.equals("--")) {
                flagsEnded = true;
            } else {
                read(word, words);
            }
        }
        if (!help) {
            command.checkCount(positional.size());
        }
        return !help;
    }

    /// Parses `--name`, `--name=value`, or letters, of which the last may be followed by its value.
    /// If the value is not in the same word, it is the next word.
    private void read(String word, List<String> words) throws CommandException {
        boolean letter = !word.startsWith("--");
        int end = letter ? 2 : word.indexOf('=') < 0 ? word.length() : word.indexOf('=');
        String name = word.substring(letter ? 1 : 2, end);
        String behind = word.substring(end);
        Flag flag = find(name, letter);
        if (flag == Flag.NONE) {
            help = name.equals("help");
            if (!help) {
                String typed = word.substring(0, end);
                throw command.usageError("unknown flag: " + typed + Suggestion.ofFlag(typed,
                        Flag.names(Flag.concat(flags, GlobalFlags.TABLE))));
            }
        } else if (behind.startsWith("=")) {
            take(flag, behind.substring(1));
        } else if (flag.isSwitch()) {
            take(flag, "true");
            if (!behind.isEmpty()) {
                read("-" + behind, words);
            }
        } else if (behind.isEmpty() && next == words.size()) {
            throw command.usageError("flag needs an argument: " + word);
        } else {
            take(flag, behind.isEmpty() ? words.get(next++) : behind);
        }
    }

    private Flag find(String name, boolean letter) {
        Flag found = Flag.find(flags, name, letter);
        return found != Flag.NONE ? found : global.find(name, letter);
    }

    private void take(Flag flag, String value) throws CommandException {
        if (global.take(flag, value)) {
            return;
        }
        try {
            given.computeIfAbsent(flag.name(), _ -> new ArrayList<>()).add(
                    flag.type() == ValueType.STRING ? new Json.Str(value)
                    : ValueParser.read(flag.type(), value, environment));
        } catch (CommandException wrong) {
            throw command.usageError("invalid argument \"" + value + "\" for \"" + flag.shown()
                    + "\" flag: " + wrong.getMessage());
        }
    }

    public boolean has(String name) {
        return given.containsKey(name);
    }

    /// Returns whether any flag with this prefix was given.
    public boolean hasAny(String prefix) {
        return given.keySet().stream().anyMatch(name -> name.startsWith(prefix));
    }

    /// Returns whether only flags with these names were given.
    public boolean hasOnly(String... names) {
        return List.of(names).containsAll(given.keySet());
    }

    public boolean isSet(String name) {
        return last(name).asBool();
    }

    /// Returns the last value of the flag. "" if it was not given.
    public String text(String name) {
        return last(name).asStr();
    }

    public String text(String name, String otherwise) {
        return has(name) ? text(name) : otherwise;
    }

    public Json last(String name) {
        return has(name) ? given.get(name).getLast() : Json.NULL;
    }

    public List<Json> all(String name) {
        return given.getOrDefault(name, List.of());
    }

    public List<String> texts(String name) {
        List<String> texts = new ArrayList<>();
        for (Json one : all(name)) {
            texts.add(one.asStr());
        }
        return texts;
    }

    /// Returns those of these flags that were given, as words of a command line.
    public List<String> words(String... names) {
        ArrayList<String> words = new ArrayList<>();
        for (String name : names) {
            words.addAll(has(name) ? List.of("--" + name, text(name)) : List.of());
        }
        return words;
    }

    public String first() {
        return positional.getFirst();
    }
}
