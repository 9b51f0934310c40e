package swarm.cli.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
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
    /// The copies of pipes, which only the user can read, and their directories. Oldest first.
    private final List<Path> temporary = new CopyOnWriteArrayList<>();
    /// All of standard input; empty while no stack file has come from there.
    private Optional<byte[]> input = Optional.empty();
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
            input = Optional.of(input.isPresent() ? input.get() : System.in.readAllBytes());
            return file;
        }
        Path path = Path.of(file);
        if (!Files.isReadable(path) || Files.isRegularFile(path) || Files.isDirectory(path)) {
            return file;
        }
        Path copy = Files.createTempFile(directoryForCopy(path), ".swarm-stack", "");
        temporary.add(copy);
        try (InputStream pipe = Files.newInputStream(path);
                OutputStream out = Files.newOutputStream(copy)) {
            pipe.transferTo(out);
        }
        return copy.toString();
    }

    /// The paths in a stack file are relative to its directory. So the copy of a named pipe lies
    /// beside it, and no copy lies among the files of other users.
    private Path directoryForCopy(Path pipe) throws IOException {
        Path own = pipe.toAbsolutePath().getParent();
        if (!Files.isSymbolicLink(pipe) && Files.isWritable(own)) {
            return own;
        }
        temporary.add(Files.createTempDirectory("swarm-stack"));
        return temporary.getLast();
    }

    /// Runs the client, and returns its output and its errors as one text. It prints its warnings
    /// first, while it reads the files. A pipe on standard input is left to the deployment, whose
    /// `env_file` may name it.
    private Printed capture(List<String> words) throws CommandException, IOException {
        ProcessBuilder command = command(words).redirectOutput(Redirect.PIPE);
        if (!Files.isRegularFile(Path.of("/dev/stdin"))) {
            command.redirectInput(Redirect.PIPE);
        }
        Process docker = start(command.redirectErrorStream(true), words);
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
        input.ifPresent(_ -> builder.redirectInput(Redirect.PIPE));
        (global.remote() ? List.of("DOCKER_CONTEXT") : ENGINE_VARIABLES)
                .forEach(builder.environment()::remove);
        return builder;
    }

    private Process start(ProcessBuilder command, List<String> words) throws CommandException {
        try {
            Process docker = command.start();
            sendInput(docker);
            return docker;
        } catch (IOException missing) {
            throw CommandException.of("cannot run `" + words.getFirst() + "`: it needs the "
                    + "program docker, which is not on the PATH; install Docker's client");
        }
    }

    private void sendInput(Process docker) {
        try (OutputStream pipe = docker.getOutputStream()) {
            pipe.write(input.orElse(new byte[0]));
        } catch (IOException ended) {
            // The client reports why it has not read its input.
        }
    }

    private void deleteTemporary() {
        List.copyOf(temporary).reversed().forEach(file -> file.toFile().delete());
    }
}
