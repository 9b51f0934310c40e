package swarm.io.engine.process;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.ContainerSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.LogOptions;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.PortConfig;
import swarm.core.model.Resources;
import swarm.core.model.TaskSpec;
import swarm.http.Exchange;
import swarm.io.disk.Directories;
import swarm.io.engine.Engine;
import swarm.io.engine.FileAccess;
import swarm.io.engine.HostBoot;
import swarm.io.engine.LogFrame;
import swarm.io.engine.TmpfsFiles;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.runtime.IoSupplier;
import swarm.runtime.Time;

/// An engine whose containers are plain child processes, for labs and machines without Docker. The
/// image is only a name, and nothing is isolated. Settings that it does not support are refused by
/// name: a user, limits, mounts, ports other than the program's own.
///
/// A task continues when the daemon stops. All its state is in its directory ([ProcessContainer]),
/// where a shell script records it ([TaskScript]) and a restarted daemon finds it.
public final class ProcessEngine implements Engine {
    private static final int ID_BYTES = 32;
    private static final long NANOS_PER_CORE = 1_000_000_000;
    private static final long KIB = 1024;
    /// Timeout of a start. A shell starts within milliseconds, or seconds on a busy machine.
    private static final long START_MS = 10_000;
    /// Timeout of a kill. A killed process ends at once, unless its disk hangs.
    private static final long KILL_MS = 10_000;
    /// How long a start waits for the client before the agent asks again, or stops the task.
    private static final long CLIENT_MS = 500;
    private static final long POLL_MS = 10;
    /// The supported fields of a container.
    private static final List<String> OBEYED = List.of("Image", "Labels", "Command", "Args",
            "Hostname", "Env", "Dir", "StopSignal", "StopGracePeriod", "Isolation", "Secrets",
            "Configs");
    /// The variable with the directory that replaces `/` in the paths of a
    /// task's secrets and configs.
    private static final String FILES = "SWARM_FILES";
    /// The mode of secrets and configs. Every task runs as the daemon's user.
    private static final long FILE_MODE = 0400;
    private static final Pattern MEMORY = Pattern.compile("MemTotal:\\s+(\\d+) kB");

    private final Path root;
    private final String boot;
    private final Map<String, String> environment;
    private final TmpfsFiles files;
    private final SecureRandom random = new SecureRandom();
    private final ConcurrentSkipListMap<String, ProcessContainer> containers =
            new ConcurrentSkipListMap<>();
    /// The newest watch, which is notified of possible changes; at first a closed one. Replaced by
    /// any thread.
    private volatile ProcessWatch watch = new ProcessWatch(containers::values, _ -> { });

    private ProcessEngine(Path root, Map<String, String> environment) throws IOException {
        this.root = root;
        this.environment = environment;
        this.files = new TmpfsFiles(root, List.of(TmpfsFiles.SHARED));
        this.boot = HostBoot.id();
        watch.close();
    }

    /// Opens the engine with the tasks in this directory. Tasks that were only partly created or
    /// removed by a former daemon are deleted.
    public static ProcessEngine open(Path root, Map<String, String> environment)
            throws IOException {
        Files.createDirectories(root, Directories.OWNER_ONLY);
        ProcessEngine engine = new ProcessEngine(root, environment);
        try (DirectoryStream<Path> found = Files.newDirectoryStream(root)) {
            for (Path dir : found) {
                if (Files.isDirectory(dir)) {
                    engine.adopt(dir);
                }
            }
        }
        return engine;
    }

    private void adopt(Path dir) throws IOException {
        Optional<ProcessContainer> task = ProcessContainer.found(dir, boot);
        if (task.isPresent()) {
            containers.put(task.get().id(), task.get());
        } else {
            ProcessContainer.sweep(dir, boot);
        }
    }

    /// Each call gets a platform thread. Reading files and starting processes would block the few
    /// carriers of the virtual threads, on which the daemon's heartbeats and requests depend.
    @Override public EngineAnswer perform(EngineCall call) {
        return CompletableFuture.supplyAsync(() -> answer(call),
                Thread.ofPlatform().daemon().name("process-call")::start).join();
    }

    private EngineAnswer answer(EngineCall call) {
        try {
            return switch (call) {
                case EngineCall.Describe _ -> describe();
                case EngineCall.ListVolumes _ -> new EngineAnswer.Done();
                case EngineCall.ListContainers list -> list(list);
                case EngineCall.FindEnded _ -> new EngineAnswer.Ended(List.of(), false);
                case EngineCall.EnsureImage _ -> new EngineAnswer.Done();
                case EngineCall.FetchVolumes _ -> new EngineAnswer.Failed(
                        EngineAnswer.Cause.REFUSED, "only a Docker engine has volumes");
                case EngineCall.Create create -> create(create.request());
                case EngineCall.Inspect inspect -> with(inspect.container(),
                        task -> new EngineAnswer.Inspected(task.inspect()));
                case EngineCall.Start start -> with(start.container(), task ->
                        change(task, start.needsClient() ? this::awaitClient : this::start));
                case EngineCall.Stop stop -> with(stop.container(), task -> change(task,
                        _ -> stop(task, stop.graceNs().orElse(task.graceNs()) / NANOS_PER_MS)));
                case EngineCall.Remove remove -> {
                    Optional<ProcessContainer> task = find(remove.container());
                    yield task.isEmpty() ? new EngineAnswer.Done()
                            : change(task.get(), this::remove);
                }
            };
        } catch (IOException e) {
            return failed(EngineAnswer.Cause.UNAVAILABLE, "the process engine failed: " + e);
        }
    }

    /// An operation on one task.
    private interface Operation {
        EngineAnswer apply(ProcessContainer task) throws IOException;
    }

    private EngineAnswer with(String nameOrId, Operation operation) throws IOException {
        Optional<ProcessContainer> task = find(nameOrId);
        return task.isPresent() ? operation.apply(task.get())
                : failed(EngineAnswer.Cause.NOT_FOUND, "No such container: " + nameOrId);
    }

    /// Applies an operation that may change the task's state, also if it fails.
    private EngineAnswer change(ProcessContainer task, Operation operation) throws IOException {
        try {
            return operation.apply(task);
        } finally {
            watch.lookAt(task);
        }
    }

    @Override public Watch watch(Consumer<EngineEvent> listener) {
        watch = new ProcessWatch(containers::values, listener);
        watch.start();
        return watch;
    }

    @Override public void logs(String containerId, LogOptions request, LogFrame.Sink sink)
            throws IOException {
        Optional<ProcessContainer> task = find(containerId).filter(ProcessContainer::exists);
        if (task.isPresent()) {
            new ProcessLogs(task.get(), request, sink).copy();
        }
    }

    @Override public void close() { }

    private EngineAnswer describe() throws IOException {
        String architecture = System.getProperty("os.arch");
        Matcher memory = MEMORY.matcher(Files.readString(Path.of("/proc/meminfo")));
        return new EngineAnswer.Described(
                new Placement.Platform(architecture.equals("amd64") ? "x86_64" : architecture,
                        System.getProperty("os.name").toLowerCase(Locale.ROOT)),
                new Resources(Runtime.getRuntime().availableProcessors() * NANOS_PER_CORE,
                        memory.find() ? Long.parseLong(memory.group(1)) * KIB : 0),
                new Node.Engine("process", new TreeMap<>(), List.of(TaskSpec.LogDriver.CLIENT)),
                boot);
    }

    private EngineAnswer list(EngineCall.ListContainers list) throws IOException {
        return new EngineAnswer.Listed(shown().stream().filter(container ->
                list.matches(container.labels())).toList());
    }

    /// Returns all tasks, and removes the files of those that have ended.
    private List<Container> shown() throws IOException {
        List<Path> old = files.old(FileAccess.SAME);
        List<Container> shown = new ArrayList<>();
        for (ProcessContainer task : containers.values()) {
            shown.add(task.inspect());
        }
        TmpfsFiles.sweep(old, shown);
        return shown;
    }

    private synchronized EngineAnswer create(EngineCall.ContainerRequest request)
            throws IOException {
        Optional<String> refusal = refusal(request);
        if (refusal.isPresent()) {
            return failed(EngineAnswer.Cause.REFUSED, refusal.get());
        }
        if (find(request.name()).isPresent()) {
            return failed(EngineAnswer.Cause.CONFLICT, "The container name \"" + request.name()
                    + "\" is already in use");
        }
        Path given;
        try {
            given = files.write(request.name(), request.files().stream().map(file ->
                    new EngineCall.ContainerFile(file.path(), file.uid(), file.gid(), FILE_MODE,
                            file.data())).toList(), FileAccess.SAME);
        } catch (IOException refused) {
            return failed(EngineAnswer.Cause.REFUSED, refused.getMessage());
        }
        try {
            return createWith(given, request);
        } finally {
            files.made(given);
        }
    }

    private EngineAnswer createWith(Path given, EngineCall.ContainerRequest request)
            throws IOException {
        byte[] drawn = new byte[ID_BYTES];
        random.nextBytes(drawn);
        Path dir = root.resolve(HexFormat.of().formatHex(drawn));
        ContainerSpec spec = request.spec();
        TreeMap<String, String> variables = TaskScript.environment(spec, environment);
        if (!request.files().isEmpty()) {
            variables.put(FILES, given.toString());
        }
        List<PortConfig> ports = bound(request.hostPorts());
        ports.stream().filter(port -> !port.onHost()).forEach(port -> variables.put(
                "PORT_" + port.targetPort(), Long.toString(port.publishedPort())));
        ProcessContainer task =
                ProcessContainer.make(dir, boot, new ProcessContainer.Spec(request.name(),
                        request.labels(), TaskScript.command(spec).getFirst(),
                        TaskScript.places(spec, variables), spec.stopSignal(), ports),
                        TaskScript.of(dir.toString(), spec, variables), spec.stopGracePeriod());
        containers.put(task.id(), task);
        watch.lookAt(task);
        return new EngineAnswer.Created(task.id());
    }

    private static Optional<String> refusal(EngineCall.ContainerRequest request) {
        if (TaskScript.command(request.spec()).isEmpty()) {
            return Optional.of("No command specified");
        }
        Json.Obj asked = RecordCodec.toJson(request.spec(), JsonView.API).asObj()
                .with("LogDriver", request.logDriver().map(driver ->
                        RecordCodec.toJson(driver, JsonView.API)).orElse(Json.NULL));
        Map<String, Json> fields = new TreeMap<>(asked.members());
        if (request.logDriver().filter(TaskSpec.LogDriver::isClient).isPresent()) {
            // The job of `service run` turns its image's health check off.
            fields.keySet().removeAll(List.of("LogDriver", "Healthcheck"));
        }
        request.resources().ifPresent(resources -> fields.putAll(RecordCodec.toJson(resources,
                JsonView.API).asObj().without("Reservations").members()));
        for (Map.Entry<String, Json> field : fields.entrySet()) {
            if (!OBEYED.contains(field.getKey()) && !field.getValue().isEmpty()) {
                return Optional.of("the process engine does not know " + field.getKey()
                        + ": found " + field.getValue().text() + ", expected nothing");
            }
        }
        String network = request.networks().stream().findFirst().map(its -> its.network().name())
                .orElse(request.network());
        if (!request.networks().isEmpty() || !List.of("default", "host").contains(network)) {
            return Optional.of("the process engine knows no networks: found " + network
                    + ", expected host");
        }
        HostSettings host = request.host();
        if (host.privileged() || host.shmBytes() > 0 || !host.devices().isEmpty()) {
            return Optional.of("the process engine does not know the labels " + HostSettings.DEVICES
                    + ", " + HostSettings.PRIVILEGED + " and " + HostSettings.SHM_SIZE);
        }
        for (PortConfig port : request.hostPorts()) {
            if (port.onHost() && host.publishSubnet().isPresent()) {
                return Optional.of("the process engine does not know the label "
                        + HostSettings.PUBLISH_ADDR + " for a port of mode host");
            }
            if (port.onHost() && port.publishedPort() != 0
                    && port.publishedPort() != port.targetPort()) {
                return Optional.of("the process engine publishes no port by another number: found "
                        + port.publishedPort() + ":" + port.targetPort()
                        + ", expected the port that the program listens on");
            }
        }
        return Optional.empty();
    }

    /// Returns the ports at which the program can be reached. In mode host it is the port
    /// that the program listens on. In mode ingress it is the requested port, or else a free
    /// one, which the program gets in its environment.
    private static List<PortConfig> bound(List<PortConfig> ports) throws IOException {
        TreeMap<Long, Long> free = new TreeMap<>();
        for (PortConfig port : ports) {
            if (!port.onHost()) {
                free.putIfAbsent(port.targetPort(), freePort((int) port.publishedPort()));
            }
        }
        return ports.stream().map(port -> new PortConfig(port.name(), port.protocol(),
                port.targetPort(), port.onHost() ? port.targetPort() : free.get(port.targetPort()),
                port.publishMode())).toList();
    }

    private static long freePort(int wanted) throws IOException {
        try (ServerSocket socket = new ServerSocket(wanted)) {
            return socket.getLocalPort();
        } catch (BindException inUse) {
            try (ServerSocket socket = new ServerSocket(0)) {
                return socket.getLocalPort();
            }
        }
    }

    /// Starts the task's script, unless it was started already. Waits until the script
    /// has recorded the process.
    private EngineAnswer start(ProcessContainer task) throws IOException {
        Container seen = task.inspect();
        if (seen.alive()) {
            return new EngineAnswer.Done();
        }
        if (seen.state() != Container.State.CREATED) {
            return failed(EngineAnswer.Cause.REFUSED, "the process has ended already");
        }
        if (task.kept().places().stream().map(Path::of).noneMatch(Files::isExecutable)) {
            return failed(EngineAnswer.Cause.REFUSED, "exec: \"" + task.kept().program()
                    + "\": executable file not found in $PATH");
        }
        Process script = run(task, false);
        await(START_MS, () -> task.inspect().state() != Container.State.CREATED
                || !script.isAlive());
        return task.inspect().state() == Container.State.CREATED
                ? failed(EngineAnswer.Cause.UNAVAILABLE, "the process was not started: "
                        + (script.isAlive() ? "its shell is stuck" : task.trouble()))
                : new EngineAnswer.Done();
    }

    private Process run(ProcessContainer task, boolean hasInput) throws IOException {
        Process script = task.run(environment, hasInput);
        script.onExit().thenRun(() -> watch.lookAt(task));
        return script;
    }

    /// Starts a task for the client of `service run`, and serves that client.
    public void serve(Exchange exchange, String id) throws IOException {
        ProcessContainer task = find(id).orElseThrow(() -> new IOException("it was removed"));
        new ProcessStreams(task, run(task, true)).serve(exchange);
    }

    private EngineAnswer awaitClient(ProcessContainer task) throws IOException {
        return await(CLIENT_MS, () -> task.inspect().state() != Container.State.CREATED)
                ? new EngineAnswer.Done() : new EngineAnswer.InProgress("");
    }

    private EngineAnswer stop(ProcessContainer task, long graceMs) throws IOException {
        String signal = task.kept().stopSignal();
        task.signal(signal.isEmpty() ? "TERM" : signal);
        if (!await(graceMs, () -> !task.inspect().alive())) {
            task.signal(ProcessContainer.KILL);
        }
        return await(KILL_MS, () -> !task.inspect().alive()) ? new EngineAnswer.Done()
                : failed(EngineAnswer.Cause.UNAVAILABLE, "the killed process does not end");
    }

    private EngineAnswer remove(ProcessContainer task) throws IOException {
        task.retire();
        task.signal(ProcessContainer.KILL);
        if (!await(KILL_MS, () -> !task.inspect().alive())) {
            return failed(EngineAnswer.Cause.UNAVAILABLE, "the killed process does not end");
        }
        task.delete();
        files.delete(task.kept().name());
        containers.remove(task.id());
        return new EngineAnswer.Done();
    }

    private static boolean await(long ms, IoSupplier<Boolean> condition) throws IOException {
        long deadline = Time.now() + ms;
        while (!condition.get()) {
            if (Time.now() > deadline) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }
        return true;
    }

    private Optional<ProcessContainer> find(String nameOrId) {
        return Optional.ofNullable(containers.get(nameOrId)).or(() -> containers.values().stream()
                .filter(task -> task.kept().name().equals(nameOrId)).findFirst());
    }

    private static EngineAnswer failed(EngineAnswer.Cause cause, String message) {
        return new EngineAnswer.Failed(cause, message);
    }
}
