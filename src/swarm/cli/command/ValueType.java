package swarm.cli.command;

import java.util.Locale;

/// The type of a flag's value. [ValueParser] converts each to JSON.
public enum ValueType {
    /// Needs no value, and accepts `=true` or `=false`.
    SWITCH,
    /// Text as it is given. LIST tells the reader of the help that the flag may be repeated.
    STRING, LIST,
    /// Numbers. DECIMAL counts CPUs.
    UINT, INT, FLOAT, OCTAL, DECIMAL, DURATION, BYTES,
    /// Text that is checked or normalized.
    LOWER, CAP, IP, DOMAIN, HOST, ENV, FILTER, KEY, PATH, IMAGE,
    /// A command line: split into words, or left to the container's shell.
    COMMAND, SHELL,
    /// The name of a file, whose content is the value.
    PEM, ENV_FILE,
    /// Values that become objects.
    ULIMIT, RESOURCE, DRIVER, EXTERNAL_CA, NETWORK, MOUNT, PORT, PREF, SECRET, CONFIG;

    /// Returns the word that help shows after the flag. Where the type's name would only repeat
    /// the flag, it is Docker's word.
    String word() {
        if (this == ENV || this == ENV_FILE || this == HOST) {
            return LIST.word();
        }
        return this == IMAGE ? STRING.word() : name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
