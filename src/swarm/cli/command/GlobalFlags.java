package swarm.cli.command;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.STRING;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// The options of the whole program: the daemon to use, and the settings for a daemon that is
/// started. The command line takes precedence over environment variables, and these over the
/// defaults, which differ for root and other users.
public final class GlobalFlags {
    public static final List<Flag> TABLE = List.of(
            flag("data-dir", STRING,
                    "Where the daemon keeps its state (SWARM_DATA_DIR; default @data-dir)"),
            flag("engine", STRING, "What runs containers: \"docker\", \"process\" or \"none\" "
                    + "(SWARM_ENGINE; default docker)"),
            flag("group", STRING,
                    "Group that may use the daemon's socket (SWARM_GROUP; default the engine's)"),
            flag('H', "host", STRING,
                    "The daemon's socket, or tcp://HOST:PORT (SWARM_HOST; default @host)"),
            flag("hostname", STRING, "This node's name (SWARM_HOSTNAME)"));
    private static final String HOSTNAME = "/proc/sys/kernel/hostname";
    /// The values by the flags' names. Filled by the parser, then by `complete`.
    private final TreeMap<String, String> values = new TreeMap<>();
    /// The values of `--data-dir` and `--host` as they are on the command line.
    private final TreeMap<String, String> typed = new TreeMap<>();
    /// Whether `complete` has chosen the [HostNode] for a user who has no daemon.
    private boolean fellBack;
    /// Whether it has chosen the usual place of a user's daemon, although the host has a node.
    private boolean besideHostNode;
    /// Whether the user has named the daemon by its socket, and by its state directory. A variable
    /// does not count if the command line has the other name.
    private boolean namesHost;
    private boolean namesDirectory;

    Flag find(String name, boolean letter) {
        return Flag.find(TABLE, name, letter);
    }

    /// Stores the value if it belongs to one of these flags. Returns whether it does.
    boolean take(Flag flag, String value) {
        boolean mine = flag == find(flag.name(), false);
        if (mine && !value.isEmpty()) {
            values.put(flag.name(), value);
            if (List.of("data-dir", "host").contains(flag.name())) {
                typed.put(flag.name(), value);
            }
        }
        return mine;
    }

    /// The flags as shown by `--help`, with the defaults of this user.
    public static List<Flag> table(Environment environment) {
        GlobalFlags usual = new GlobalFlags();
        usual.chooseDaemon(environment);
        List<Flag> shown = new ArrayList<>();
        for (Flag flag : TABLE) {
            String text = flag.text().replace("@" + flag.name(), usual.text(flag.name()));
            shown.add(new Flag(flag.letter(), flag.name(), flag.type(), text, flag.rule()));
        }
        return shown;
    }

    /// Sets the flags that were not given. DOCKER_HOST normally names the engine of the local
    /// daemon, which cannot be reached by ssh. An ssh address there means a remote daemon.
    public void complete(Environment environment) throws CommandException {
        boolean hasHostFlag = values.containsKey("host");
        boolean hasDirectoryFlag = values.containsKey("data-dir");
        for (String name : List.of("host", "data-dir", "engine", "group", "hostname", "api-addr",
                "metrics-addr", "tlscacert", "tlscert", "tlskey")) {
            otherwise(name, environment.env("SWARM_" + name.toUpperCase(Locale.ROOT)
                    .replace('-', '_')));
        }
        namesHost = hasHostFlag || !hasDirectoryFlag && values.containsKey("host");
        namesDirectory = hasDirectoryFlag || !hasHostFlag && values.containsKey("data-dir");
        String docker = environment.env("DOCKER_HOST");
        if (text("host").isEmpty() && docker.startsWith("ssh://")) {
            throw CommandException.of("cannot reach the daemon of " + docker + ": swarm does "
                    + "not use ssh; run the command on that machine, or name a daemon here with "
                    + "--host");
        }
        chooseDaemon(environment);
        for (String value : values.values()) {
            Text.intact(value);
        }
    }

    /// Sets the defaults. A user gets the host's node, unless an option, a state directory or a
    /// socket shows that the user has a daemon.
    private void chooseDaemon(Environment environment) {
        boolean hasOption = !values.isEmpty();
        boolean namesPlace = values.containsKey("host") || values.containsKey("data-dir");
        defaults(environment);
        if (environment.root() || namesPlace || !HostNode.exists(environment)) {
            return;
        }
        besideHostNode = hasOption || environment.exists(text("data-dir"))
                || environment.exists(text("host").substring("unix://".length()));
        fellBack = !besideHostNode;
        if (fellBack) {
            values.put("host", HostNode.ADDRESS);
        }
    }

    /// Returns the options of the command line that name the daemon, each word after a space.
    public String typedDaemon() {
        StringBuilder words = new StringBuilder();
        typed.forEach((name, value) -> words.append(" --" + name + " " + Hints.quoted(value)));
        return words.toString();
    }

    /// Names a new node after its host and its typed state directory, unless it has a name. For a
    /// node that joins another on the same machine, which has the host's name.
    public void nameAfterDirectory(Environment environment) throws CommandException {
        if (typed.containsKey("data-dir") && !environment.exists(text("data-dir") + "/node.json")) {
            String host = new String(environment.file(HOSTNAME), StandardCharsets.UTF_8).strip();
            otherwise("hostname", host + "-" + text("data-dir").replaceAll("/+$|.*/(?=[^/])", "")
                    .replaceAll("[^\\w.-]", "-"));
        }
    }

    public boolean namesHost() {
        return namesHost;
    }

    public boolean namesDirectory() {
        return namesDirectory;
    }

    /// Replaces the socket with that of the state directory's daemon.
    public void useHost(String host) {
        values.put("host", host);
    }

    public boolean fellBack() {
        return fellBack;
    }

    public boolean isBesideHostNode() {
        return besideHostNode;
    }

    /// Sets the default directories. Root's daemon uses the directories of system
    /// services, another user's daemon the XDG directories. Without a runtime directory
    /// the socket is in the state directory.
    private void defaults(Environment environment) {
        String runtime = environment.env("XDG_RUNTIME_DIR");
        String state = environment.env("XDG_STATE_HOME");
        otherwise("data-dir", environment.root() ? "/var/lib/swarm"
                : (state.isEmpty() ? environment.env("HOME") + "/.local/state" : state) + "/swarm");
        otherwise("host", "unix://" + (environment.root() ? "/run"
                : runtime.isEmpty() ? text("data-dir") : runtime) + "/swarm.sock");
    }

    /// Returns whether these are the settings of the host's own daemon: root's defaults, and no
    /// engine that the environment names.
    public boolean standard(Environment environment) {
        GlobalFlags usual = new GlobalFlags();
        usual.defaults(environment);
        return environment.root() && values.equals(usual.values)
                && List.of("", text("host")).contains(environment.env("DOCKER_HOST"))
                && environment.env("DOCKER_CONTEXT").isEmpty();
    }

    /// Whether the daemon is reached over TCP, and so is not this program's to start or stop.
    public boolean remote() {
        return text("host").startsWith("tcp://");
    }

    /// Sets a value if there is none yet.
    void otherwise(String name, String value) {
        if (text(name).isEmpty() && !value.isEmpty()) {
            values.put(name, value);
        }
    }

    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    /// Returns the values as flags for a daemon, in pairs. The daemon
    /// determines missing ones itself.
    public List<String> daemonFlags() {
        ArrayList<String> words = new ArrayList<>();
        values.forEach((name, value) -> words.addAll(List.of("--" + name, value)));
        return words;
    }
}
