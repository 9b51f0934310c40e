package swarm.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import swarm.Program;

/// The command line program. Finds and runs the command, and converts its result to an exit status.
/// The commands of Docker's group `swarm` exist at the top level too: `swarm init` and
/// `swarm swarm init` are the same.
public final class Cli {
    static final CommandSpec PROGRAM = new CommandSpec("swarm", "[COMMAND] [ARG...]",
            "Docker Swarm mode in one jar", "--version|Show the version\n");
    static final String GROUPS = """
        config|Manage configs (files mounted into service containers)|COMMAND
        docker-socket|Let the daemon listen on Docker's socket, or the engine again|on, off
        events|Show events as they happen (runs docker)|
        exec|Run a command in a task on any node (runs docker)|TASK COMMAND
        info|Show this node and its engine (runs docker)|
        network|Manage networks (runs docker)|COMMAND
        node|Manage nodes|COMMAND
        raft|Show this manager's part in the consensus, and its log|COMMAND
        secret|Manage secrets (like configs, but never readable through the API)|COMMAND
        service|Manage services|COMMAND
        stack|Manage stacks, the services of Compose files (runs docker)|COMMAND
        swarm|Manage the swarm (the word \"swarm\" may be omitted)|COMMAND
        version|Show the version|
        """;
    static final List<String> GROUP_NAMES =
            List.of("config", "node", "raft", "secret", "service", "swarm");
    /// The commands that are left to Docker's client.
    private static final List<String> OF_DOCKER =
            List.of("events", "exec", "info", "network", "stack");

    private Cli() {
    }

    /// Halts instead of exiting. Nothing is left to do, and the hooks and
    /// logging of `exit` take 10 ms.
    public static void main(String[] args) {
        if (args.length > 0 && !args[0].equals("daemon")) {
            new SocketWarmup().start();
        }
        GlobalFlags global = new GlobalFlags();
        HostEnvironment world = new HostEnvironment(global);
        Runtime.getRuntime().halt(run(Arrays.asList(args), global, world));
    }

    static int run(List<String> words, GlobalFlags global, Environment environment) {
        try {
            for (String word : words) {
                Text.intact(word);
            }
            program(words, global, environment);
            return 0;
        } catch (CommandException commandException) {
            String message = commandException.getMessage();
            environment.printError(message.isEmpty() ? "" : message + "\n");
            return commandException.exit;
        }
    }

    /// Parses the options before the command, and runs the command.
    private static void program(List<String> words, GlobalFlags global, Environment environment)
            throws CommandException {
        Args args = new Args(PROGRAM, global, environment);
        boolean asksHelp = !args.parse(words);
        String first = args.positional.isEmpty() ? "" : args.first();
        List<String> others =
                args.positional.subList(Math.min(1, args.positional.size()),
                args.positional.size());
        if (args.isSet("version") || first.equals("version")) {
            environment.print("swarm version " + Program.VERSION + "\n");
        } else if (asksHelp || first.isEmpty()) {
            environment.print(Help.of(PROGRAM, GROUPS + SwarmCommands.COMMANDS,
                    Flag.table(PROGRAM.flags() + GlobalFlags.table(environment))));
        } else if (first.equals("help")) {
            ArrayList<String> asked = new ArrayList<>(others);
            asked.add("--help");
            program(asked, global, environment);
        } else if (first.equals("docker-socket")) {
            throw CommandException.of("docker-socket is a command of an installed swarm: run `make "
                    + "install`, then `swarm docker-socket`");
        } else if (OF_DOCKER.contains(first)) {
            global.complete(environment);
            int status = environment.runDocker(args.positional);
            if (status != 0) {
                throw CommandException.silent(status);
            }
        } else if (GROUP_NAMES.contains(first)) {
            inGroup(first, "swarm " + first, others, global, environment);
        } else {
            inGroup("swarm", "swarm", args.positional, global, environment);
        }
    }

    static String commands(String group) {
        return switch (group) {
            case "node" -> NodeCommands.COMMANDS;
            case "raft" -> RaftCommands.COMMANDS;
            case "service" -> ServiceCommands.COMMANDS;
            case "secret", "config" -> SecretCommands.COMMANDS;
            default -> SwarmCommands.COMMANDS;
        };
    }

    /// Returns the command lines that a user may have meant at `path`, whose own commands are
    /// `commands`. At the top level that includes commands whose group was left out.
    static List<String> known(String path, String commands) {
        boolean top = path.equals(PROGRAM.path());
        ArrayList<String> known = new ArrayList<>();
        CommandSpec.names(top ? GROUPS + commands : commands)
                .forEach(name -> known.add(path + " " + name));
        for (String group : top ? List.of("service", "node") : List.<String>of()) {
            known.addAll(known(path + " " + group, commands(group)));
        }
        return known;
    }

    private static void inGroup(String group, String path, List<String> words, GlobalFlags global,
            Environment environment) throws CommandException {
        String commands = commands(group);
        String typed = words.isEmpty() ? "--help" : words.getFirst();
        if (typed.equals("--help")) {
            environment.print(Help.of(CommandSpec.in(GROUPS, "swarm", group), commands, List.of()));
            return;
        }
        String name = typed.equals("list") ? "ls" : typed.equals("remove") ? "rm" : typed;
        CommandSpec command = CommandSpec.in(commands, path, name);
        Args args = new Args(command, global, environment);
        if (!args.parse(words.subList(1, words.size()))) {
            environment.print(Help.of(command, "", Flag.table(command.flags()
                    + (name.equals("daemon") ? GlobalFlags.table(environment) : ""))));
            return;
        }
        global.complete(environment);
        CommandContext context = new CommandContext(args, environment);
        switch (group) {
            case "node" -> NodeCommands.run(name, context);
            case "raft" -> RaftCommands.run(name, context);
            case "service" -> ServiceCommands.run(name, context);
            case "secret", "config" -> SecretCommands.run(group, name, context);
            default -> SwarmCommands.run(name, context);
        }
    }
}
