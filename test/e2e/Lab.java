package e2e;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import run.TestPaths;
import swarm.cli.LabEnvironment;

/// One daemon on this machine, in a directory of its own, used as a user would use it.
///
/// The idea: `start` runs `swarm.jar daemon` as a child process, so that a test can really kill it.
/// `swarm(…)` runs the command line with the environment that a user would set.
/// Several labs can run at once on loopback addresses.
///
/// Invariants: `close` leaves no process, no container and no file of this lab.
public final class Lab implements AutoCloseable {
    private static final long POLL_MS = 20;
    private static final long POLL_MAX_MS = 500;
    private static final int TAIL_LINES = 60;
    /// The timeout of every wait for something that must happen: long enough to expire only if it
    /// never happens, however busy the machine is.
    public static final long PATIENCE_S = 60;
    private static final Duration PATIENCE = Duration.ofSeconds(PATIENCE_S);
    private static final Pattern ID = Pattern.compile("\\b[0-9a-z]{25}\\b");
    private static final String JAR = TestPaths.jar();
    private static final List<String> FAST = List.of("-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

    /// A condition that a test waits for.
    public interface Condition {
        boolean holds() throws IOException;
    }

    private final Path dir;
    private final String engine;
    private final Map<String, String> environment = new TreeMap<>();
    /// The program that `launch` and `swarm` run. Changed by `install`.
    private String jar = JAR;
    /// The daemon process that `start` or `launch` ran last; it has ended if no daemon runs.
    private Process daemon;

    private Lab(String engine, String engineHost) throws IOException {
        this.engine = engine;
        dir = TempDirectory.make("swl");
        environment.put("SWARM_HOST", host());
        environment.put("SWARM_DATA_DIR", dir.resolve("state").toString());
        environment.put("SWARM_ENGINE", engine);
        environment.put("SWARM_LAB", dir.resolve("lab").toString());
        environment.put("TMPDIR", dir.toString());
        if (!engineHost.isEmpty()) {
            environment.put("DOCKER_HOST", engineHost);
        }
    }

    /// A lab whose tasks are child processes. The daemon is not started yet.
    public static Lab ofProcesses() throws IOException {
        return new Lab("process", "");
    }

    /// A lab whose tasks are containers of the engine at an address. The daemon is not started yet.
    public static Lab ofContainers(String engineHost) throws IOException {
        return new Lab("docker", engineHost);
    }

    public Path dir() {
        return dir;
    }

    public Path state() {
        return dir.resolve("state");
    }

    public String host() {
        return "unix://" + dir + "/s.sock";
    }

    public long pid() {
        return daemon.pid();
    }

    /// Replaces the program that this lab runs by another version.
    public void install(String version) {
        jar = version;
    }

    /// Starts the daemon with these flags and waits until it answers.
    public Lab start(String... flags) throws IOException {
        return start(List.of(), flags);
    }

    /// Starts the daemon under another program, such as `strace -f`.
    public Lab start(List<String> under, String... flags) throws IOException {
        launch(under, flags);
        return awaitAnswer();
    }

    /// Waits until the daemon that was launched answers.
    Lab awaitAnswer() throws IOException {
        await("the daemon answers", () -> {
            if (!daemon.isAlive()) {
                throw new AssertionError("the daemon has ended\n" + Files.readString(log()));
            }
            return answers();
        });
        return this;
    }

    /// Starts the daemon and does not wait, so that it can be killed during its
    /// start, or end by itself.
    public Process launch(List<String> under, String... flags) throws IOException {
        List<String> command = new ArrayList<>(under);
        command.add(java());
        command.addAll(jvmFlags(jar, "daemon.aot"));
        command.addAll(List.of("-Xmx256m", "-jar", jar, "daemon"));
        command.addAll(List.of(flags));
        return launchProgram(command);
    }

    /// Starts a command that becomes the daemon, such as an installed launcher, and waits until it
    /// answers.
    public Lab startProgram(List<String> command) throws IOException {
        launchProgram(command);
        return awaitAnswer();
    }

    private Process launchProgram(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().putAll(environment);
        daemon = builder.start();
        return daemon;
    }

    /// The flags for a JVM that runs a jar for a short time. They name one of the class caches in
    /// `build/caches`, if it was made from that jar.
    public static List<String> jvmFlags(String jar, String cacheName) {
        File cache = Path.of(JAR).resolveSibling("build/caches/" + cacheName).toFile();
        List<String> flags = new ArrayList<>(FAST);
        if (jar.equals(JAR) && cache.lastModified() > new File(jar).lastModified()) {
            flags.addAll(List.of("-Xlog:disable", "-XX:AOTCache=" + cache));
        }
        return flags;
    }

    /// Whether a ping on the socket gets status 200.
    public boolean answers() {
        try (ApiClient api = new ApiClient("unix://" + dir.resolve("s.sock"))) {
            return api.ask("GET", "/_ping", "").status() == 200;
        } catch (IOException silent) {
            return false;
        }
    }

    /// Kills the daemon without a clean shutdown. Its tasks continue to run.
    public void kill() throws IOException {
        CommandResult.await(daemon.destroyForcibly(), PATIENCE_S);
    }

    /// Kills the daemon and all its tasks at once, as a power failure would.
    public void killWithTasks() throws IOException {
        List<ProcessHandle> tasks = ownProcesses().flatMap(ProcessHandle::descendants).toList();
        kill();
        killLeftovers();
        tasks.forEach(ProcessHandle::destroyForcibly);
    }

    /// The pids that the process engine has recorded for its tasks. Some may have ended.
    public List<Long> taskPids() throws IOException {
        List<Long> pids = new ArrayList<>();
        Path tasks = state().resolve("tasks");
        if (Files.isDirectory(tasks)) {
            try (Stream<Path> directories = Files.list(tasks)) {
                for (Path directory : directories.toList()) {
                    Path pid = directory.resolve("pid");
                    if (Files.exists(pid)) {
                        pids.add(Long.parseLong(Files.readString(pid).split(" ")[0]));
                    }
                }
            }
        }
        return pids;
    }

    public boolean alive() {
        return daemon != null && daemon.isAlive();
    }

    /// Asks the daemon to stop and returns its exit status.
    public int stop() throws IOException {
        daemon.destroy();
        if (!CommandResult.await(daemon, PATIENCE_S)) {
            throw new AssertionError("the daemon does not end");
        }
        return daemon.exitValue();
    }

    /// Runs one command of our own command line. It gets a JVM of its own only if it needs one.
    public CommandResult swarm(String... args) throws IOException {
        if (jar.equals(JAR) && LabEnvironment.canRun(List.of(args), this::answers)) {
            return LabEnvironment.run(environment, List.of(args), System::nanoTime);
        }
        List<String> command = new ArrayList<>(List.of(java()));
        command.addAll(jvmFlags(jar, "swarm.aot"));
        command.addAll(List.of("-jar", jar));
        command.addAll(List.of(args));
        return CommandResult.run(environment, command);
    }

    /// Creates a swarm of this daemon alone, on loopback. The engines of other tests have bridges
    /// with addresses of their own, so `init` could not choose an address by itself.
    public Lab init() throws IOException {
        String address = "127.0.0.1:" + freePort();
        swarm("init", "--dispatcher-heartbeat", "1s",
                "--advertise-addr", address, "--listen-addr", address).ok();
        return this;
    }

    /// The id of this lab's node in its swarm.
    public String nodeId() throws IOException {
        return docker("info", "--format", "{{.Swarm.NodeID}}").ok().text();
    }

    /// A free loopback port, chosen by the kernel. The socket never listens, because a process that
    /// another test is starting has a copy of it until its exec.
    public static int freePort() throws IOException {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(0));
            return socket.getLocalPort();
        }
    }

    /// Waits until a listener that was closed refuses. It may still have a copy, see `freePort`.
    public static void awaitRefused(SocketAddress listener) throws IOException {
        await(listener + " refuses", () -> {
            try (SocketChannel _ = SocketChannel.open(listener)) {
                return false;
            } catch (SocketException failed) {
                return failed instanceof ConnectException;
            }
        });
    }

    /// Runs a program with this lab's environment.
    public CommandResult with(String... command) throws IOException {
        return CommandResult.run(environment, List.of(command));
    }

    /// Runs one command of the docker client against this daemon.
    public CommandResult docker(String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("docker", "-H", host()));
        command.addAll(List.of(args));
        return CommandResult.run(Map.of(), command);
    }

    /// Runs a shell script as a user of this lab would, with `swarm` as one of its commands.
    public CommandResult shell(String script) throws IOException {
        String jar = "'" + String.join("' '", jvmFlags(JAR, "swarm.aot")) + "' -jar '" + JAR + "'";
        return CommandResult.run(environment, List.of("sh", "-euc",
                "java() { '" + java() + "' \"$@\"; }\n"
                + "swarm() { '" + java() + "' " + jar + " \"$@\"; }\n" + script));
    }

    /// Sends a signal and waits until it has taken effect: after STOP every thread is stopped;
    /// after KILL the process has ended, but its parent may not have reaped it yet.
    public static void signal(String signal, long pid) throws IOException {
        CommandResult.run("kill", "-" + signal, "" + pid).ok();
        String wanted = switch (signal) {
            case "STOP" -> "T";
            case "KILL" -> "ZX";
            default -> "RSDIZX";
        };
        await(pid + " has taken " + signal, () -> threadStates(pid).chars()
                .allMatch(state -> wanted.indexOf(state) >= 0));
    }

    /// The state of each thread as one letter (proc(5)); empty if there is no such process.
    private static String threadStates(long pid) throws IOException {
        StringBuilder states = new StringBuilder();
        Path threads = Path.of("/proc", "" + pid, "task");
        try (var each = Files.newDirectoryStream(threads)) {
            for (Path thread : each) {
                String stat = Files.readString(thread.resolve("stat"));
                states.append(stat.charAt(stat.lastIndexOf(')') + 2));
            }
        } catch (IOException | DirectoryIteratorException ended) {
            return Files.exists(threads) ? "R" : "";
        }
        return states.toString();
    }

    /// Waits until a condition holds. On a timeout `what` is the text of the failure. After each
    /// check it pauses for as long as the check took, so that checks which start programs leave the
    /// processors to the daemons.
    public static void await(String what, Condition condition) throws IOException {
        await(what, PATIENCE, () -> {
            long begun = System.nanoTime();
            if (condition.holds()) {
                return true;
            }
            long tookMs = (System.nanoTime() - begun) / 1_000_000;
            pause(Duration.ofMillis(Math.min(POLL_MAX_MS, tookMs)));
            return false;
        });
    }

    /// Like `await`, with another timeout, for measurements.
    public static void await(String what, Duration patience, Condition condition)
            throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not after " + patience.toMillis() + " ms: " + what);
            }
            pause(Duration.ofMillis(POLL_MS));
        }
    }

    /// Sleeps, where the passage of time is the subject of a test or benchmark.
    public static void pause(Duration time) throws IOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopped while waiting");
        }
    }

    /// A dump of the daemon's platform and virtual threads: one line for each
    /// thread, and its stack trace.
    public Stream<String> threads() throws IOException {
        Path dump = dir.resolve("threads");
        Files.deleteIfExists(dump);
        CommandResult.run(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "" + pid(),
                "Thread.dump_to_file", dump.toString()).ok();
        return Files.readAllLines(dump).stream();
    }

    public String logText() throws IOException {
        return Files.exists(log()) ? Files.readString(log()) : "";
    }

    /// The last lines of the daemon's log.
    public String logTail() throws IOException {
        List<String> lines = logText().lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES),
                lines.size())) + "\n";
    }

    public Path log() {
        return dir.resolve("log");
    }

    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    @Override
    public void close() throws IOException {
        if (daemon == null || !daemon.isAlive()) {
            killLeftovers();
        }
        List<String> nodes = nodeIds();
        if (answers()) {
            // Most programs of tests ignore their stop signal, and the leave would wait for them.
            for (String node : nodes) {
                with("sh", "-c", "docker ps -q --filter label=com.docker.swarm.node.id=" + node
                        + " | xargs -r docker kill");
            }
            swarm("leave", "--force");
        }
        killLeftovers();
        if (daemon != null) {
            kill();
        }
        for (String node : nodes) {
            // The engine refuses while it still performs a removal that the daemon asked for.
            await("the node's containers are removed", () -> with("sh", "-c",
                    "docker ps -aq --filter label=com.docker.swarm.node.id=" + node
                    + " | xargs -r docker rm -f").status() == 0);
        }
        TempDirectory.remove(dir);
    }

    /// The ids in this node's state, if its tasks are containers that could be left behind.
    private List<String> nodeIds() throws IOException {
        Path file = state().resolve("node.json");
        return environment.containsKey("DOCKER_HOST") && Files.exists(file)
                ? ID.matcher(Files.readString(file)).results().map(MatchResult::group).toList()
                : List.of();
    }

    /// The pid of the daemon that `init` started in the background.
    public long backgroundPid() {
        return ownProcesses().filter(p -> p.info().command().orElse("").endsWith("/java"))
                .findFirst().orElseThrow().pid();
    }

    /// Kills all remaining processes of this lab.
    private void killLeftovers() {
        ownProcesses().forEach(p -> {
            p.descendants().forEach(ProcessHandle::destroyForcibly);
            p.destroyForcibly();
        });
    }

    /// All processes whose command line contains our directory, except for the
    /// daemon that is our child.
    private Stream<ProcessHandle> ownProcesses() {
        return ProcessHandle.allProcesses()
                .filter(p -> daemon == null || p.pid() != daemon.pid())
                .filter(p -> p.info().commandLine().orElse("").contains(dir + "/"));
    }
}
