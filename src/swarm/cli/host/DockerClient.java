package swarm.cli.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.GlobalFlags;
import swarm.io.engine.docker.DockerContext;

/// Runs Docker's client against the daemon, for the commands that only it has. Before a deployment
/// the client reads the stack files once more, for [IgnoredAddresses].
///
/// An edge. The client gets the streams of this process, and so its terminal. It ends with this
/// process, which has the client's exit status.
final class DockerClient {
    /// Settings for the user's engine, which do not apply to the daemon's socket.
    private static final List<String> ENGINE_VARIABLES =
            List.of("DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY");
    /// The file of a shell's `<(command)`. A child of the JVM does not inherit its descriptor.
    private static final String SUBSTITUTION = "/(?:dev|proc/self)/fd/(\\d\\d+)$";
    /// Clients before 23 have no `stack config`. With these words their `stack deploy` reads the
    /// files, and then refuses the option.
    private static final List<String> ONLY_READ = List.of("--resolve-image=invalid", "unused");

    private final GlobalFlags global;
    private final String host;
    /// The copies of pipes, which only the user can read.
    private final List<Path> temporary = new CopyOnWriteArrayList<>();
    /// The copy of standard input; empty while no stack file has come from there.
    private Optional<Path> input = Optional.empty();
    /// The client that runs the user's command; empty until it starts.
    private volatile Optional<Process> running = Optional.empty();

    private record Printed(int status, String text) { }

    private DockerClient(GlobalFlags global) throws CommandException {
        this.global = global;
        this.host = host(global);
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
        DockerClient client = new DockerClient(global);
        Runtime.getRuntime().addShutdownHook(new Thread(client::interrupt));
        try {
            Optional<DeployWords> deploy = DeployWords.parse(words);
            return client.run(deploy.isPresent() ? client.checked(deploy.get()) : words);
        } catch (IOException e) {
            throw CommandException.of("check the stack files", e);
        } finally {
            client.deleteTemporary();
        }
    }

    private int run(List<String> words) throws CommandException {
        running = Optional.of(start(command(words), words));
        return running.get().onExit().join().exitValue();
    }

    private void interrupt() {
        running.ifPresent(Process::destroy);
        deleteTemporary();
        running.ifPresent(docker -> Runtime.getRuntime().halt(docker.onExit().join().exitValue()));
    }

    /// Returns the words for a deployment, or refuses it. The deployment itself reports a file that
    /// the client cannot read.
    private List<String> checked(DeployWords typed) throws CommandException, IOException {
        List<String> files = new ArrayList<>();
        for (String file : typed.files()) {
            files.add(repeatable(file));
        }
        DeployWords deploy = new DeployWords(files, typed.others());
        Printed config = capture(deploy.with("config", List.of()));
        IgnoredAddresses.check(config.status() == 0 ? config.text()
                : capture(deploy.with("deploy", ONLY_READ)).text());
        return deploy.words();
    }

    /// Returns the name under which a stack file can be read several times.
    private String repeatable(String file) throws IOException {
        if (file.equals(Environment.STANDARD)) {
            input = Optional.of(input.isPresent() ? input.get() : copy(System.in));
            return file;
        }
        Path path = Path.of(file);
        if (!Files.isReadable(path) || Files.isRegularFile(path) || Files.isDirectory(path)) {
            return file;
        }
        try (InputStream pipe = Files.newInputStream(path)) {
            return copy(pipe).toString();
        }
    }

    private Path copy(InputStream content) throws IOException {
        Path file = Files.createTempFile("swarm-stack", "");
        temporary.add(file);
        try (OutputStream out = Files.newOutputStream(file)) {
            content.transferTo(out);
        }
        return file;
    }

    /// Runs the client, and returns its output and its errors as one text. It prints its warnings
    /// first, while it reads the files.
    private Printed capture(List<String> words) throws CommandException, IOException {
        Process docker = start(command(words).redirectOutput(ProcessBuilder.Redirect.PIPE)
                .redirectErrorStream(true), words);
        String text = new String(docker.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Printed(docker.onExit().join().exitValue(), text);
    }

    private ProcessBuilder command(List<String> words) {
        ArrayList<String> command = new ArrayList<>(List.of("docker", "--host", host));
        for (String word : words) {
            command.add(words.getFirst().equals("stack") ? word.replaceFirst(SUBSTITUTION,
                    "/proc/" + ProcessHandle.current().pid() + "/fd/$1") : word);
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        input.ifPresent(file -> builder.redirectInput(file.toFile()));
        (global.remote() ? List.of("DOCKER_CONTEXT") : ENGINE_VARIABLES)
                .forEach(builder.environment()::remove);
        return builder;
    }

    private static Process start(ProcessBuilder command, List<String> words)
            throws CommandException {
        try {
            return command.start();
        } catch (IOException missing) {
            throw CommandException.of("cannot run `" + words.getFirst() + "`: it needs the "
                    + "program docker, which is not on the PATH; install Docker's client");
        }
    }

    private void deleteTemporary() {
        temporary.forEach(file -> file.toFile().delete());
    }
}
