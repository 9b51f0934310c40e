package swarm.cli.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.CommandException;
import swarm.cli.command.GlobalFlags;
import swarm.io.engine.docker.DockerContext;

/// Runs Docker's client against the daemon, for the commands that only it has.
///
/// An edge. The client gets the streams of this process, and so its terminal. It ends with this
/// process, which has the client's exit status.
final class DockerClient {
    /// Settings for the user's engine, which do not apply to the daemon's socket.
    private static final List<String> ENGINE_VARIABLES =
            List.of("DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY");
    /// The file of a shell's `<(command)`. A child of the JVM does not inherit its descriptor.
    private static final String SUBSTITUTION = "/(?:dev|proc/self)/fd/(\\d\\d+)$";

    private DockerClient() {
    }

    /// Returns the daemon's address with its port, for which Docker's client has another default.
    private static String host(GlobalFlags global) throws CommandException {
        try {
            return new DockerContext(System.getenv(), "").address(global.text("host")).text();
        } catch (IOException malformed) {
            throw CommandException.of(malformed.getMessage());
        }
    }

    /// Returns the exit status.
    static int run(GlobalFlags global, List<String> words) throws CommandException {
        ArrayList<String> command = new ArrayList<>(List.of("docker", "--host", host(global)));
        for (String word : words) {
            command.add(words.getFirst().equals("stack") ? word.replaceFirst(SUBSTITUTION,
                    "/proc/" + ProcessHandle.current().pid() + "/fd/$1") : word);
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        (global.remote() ? List.of("DOCKER_CONTEXT") : ENGINE_VARIABLES)
                .forEach(builder.environment()::remove);
        try {
            Process docker = builder.start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                docker.destroy();
                Runtime.getRuntime().halt(docker.onExit().join().exitValue());
            }));
            return docker.onExit().join().exitValue();
        } catch (IOException missing) {
            throw CommandException.of("cannot run `" + words.getFirst() + "`: it needs the "
                    + "program docker, which is not on the PATH; install Docker's client");
        }
    }
}
