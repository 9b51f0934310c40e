package swarm.cli.export;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.model.NodeId;
import swarm.http.Headers;
import swarm.io.engine.LogFrame;
import swarm.json.Json;

/// Reads the secrets of Docker's swarm, whose API never returns them. A service on this node gets
/// them all as files, and `cat` prints them. Its image is empty, so no registry is needed: the
/// programs are the host's, mounted read-only.
///
/// Invariants: service, container and image are removed after an error and an interrupt too. The
/// next run removes those of a process that was killed.
public final class SecretReader {
    /// The name of the service and its image, and their label.
    public static final String NAME = "swarm-export-secrets";
    private static final List<String> PROGRAMS = List.of("/usr", "/lib", "/lib64", "/bin");
    /// An archive without files is two blocks of zeros. (POSIX ustar)
    private static final int EMPTY_TAR_BYTES = 1024;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long POLL_MS = 50;
    /// The status with which a shell reports SIGINT.
    private static final int INTERRUPTED = 130;

    private final CommandContext context;
    private final BooleanSupplier interrupted;

    SecretReader(CommandContext context) {
        this.context = context;
        this.interrupted = context.environment.deferInterrupt();
    }

    /// Returns the content of the secrets by their ids.
    TreeMap<String, byte[]> read(List<Json.Obj> secrets) throws CommandException {
        Json.Obj node = context.get("/nodes/", context.node("self"));
        if (!node.obj("Spec").str("Availability").equals("active")) {
            String word = new NodeId(node.str("ID")).inCommand(Export.hostname(node));
            throw failure("this node takes no tasks; export on a manager that is active, or run "
                    + "`docker node update --availability active " + word
                    + "` first and undo that after the import");
        }
        cleanUp();
        TreeMap<String, byte[]> contents = new TreeMap<>();
        try (var _ = context.waitFor("a temporary task that reads the secrets")) {
            context.upload("/images/create?fromSrc=-&changes=LABEL+" + NAME + "%3D1&repo=" + NAME,
                    new byte[EMPTY_TAR_BYTES]);
            String image = context.get("/images/" + NAME + "/json").str("Id");
            String container = container(
                    context.post("/services/create", spec(image, node, secrets)).asObj().str("ID"));
            for (Json.Obj secret : secrets) {
                contents.put(secret.str("ID"), cat(container, secret.str("ID")));
            }
        } finally {
            cleanUp();
        }
        checkInterrupt();
        return contents;
    }

    /// The engine asks no registry for an image that is named by its id.
    private Json spec(String image, Json.Obj node, List<Json.Obj> secrets) {
        Json.Obj labels = Json.obj().with(NAME, "1");
        Stream<Json> mounts = PROGRAMS.stream().filter(context.environment::exists).map(path ->
                Json.obj().with("Type", "bind").with("Source", path).with("Target", path)
                        .with("ReadOnly", true));
        Stream<Json> files = secrets.stream().map(secret -> Json.obj()
                .with("SecretID", secret.str("ID"))
                .with("SecretName", secret.obj("Spec").str("Name"))
                .with("File", Json.obj().with("Name", secret.str("ID")).with("UID", "0")
                        .with("GID", "0").with("Mode", 0400)));
        return Json.obj().with("Name", NAME).with("Labels", labels).with("TaskTemplate", Json.obj()
                .with("ContainerSpec", Json.obj().with("Image", image).with("Labels", labels)
                        .with("Command", Json.arr(List.of("sleep", "3600")))
                        .with("StopSignal", "SIGKILL").with("Mounts", new Json.Arr(mounts.toList()))
                        .with("Secrets", new Json.Arr(files.toList())))
                .with("RestartPolicy", Json.obj().with("Condition", "none"))
                .with("Placement", Json.obj()
                        .with("Constraints", Json.arr(List.of("node.id==" + node.str("ID"))))));
    }

    /// Waits until the service's task runs, and returns its container. An interrupt waits too: the
    /// container of a task that is removed while it starts may appear later.
    private String container(String service) throws CommandException {
        for (Instant begun = context.environment.now();; pause(begun, "the task does not start")) {
            for (Json.Obj task : context.list(
                    "/tasks?" + CommandContext.filters(List.of("service=" + service)))) {
                Json.Obj status = task.obj("Status");
                if (status.str("State").equals("running")) {
                    return status.obj("ContainerStatus").str("ContainerID");
                }
                if (List.of("failed", "rejected").contains(status.str("State"))) {
                    throw failure("the task has failed: " + status.str("Err"));
                }
            }
        }
    }

    private byte[] cat(String container, String file) throws CommandException {
        checkInterrupt();
        String exec = "/exec/" + context.post("/containers/" + container + "/exec", Json.obj()
                .with("AttachStdout", true).with("AttachStderr", true)
                .with("Cmd", Json.arr(List.of("cat", "/run/secrets/" + file)))).asObj().str("Id");
        byte[] output = unframed(
                context.ask("POST", exec + "/start", Json.obj(), Headers.NONE).bytes());
        Instant begun = context.environment.now();
        Json.Obj end = context.get(exec + "/json");
        for (; end.bool("Running"); end = context.get(exec + "/json")) {
            pause(begun, "`cat` does not end");
        }
        if (end.num("ExitCode") != 0 || output.length == 0) {
            throw failure("`cat` has failed with status " + end.num("ExitCode"));
        }
        return output;
    }

    /// Returns the standard output.
    private static byte[] unframed(byte[] frames) throws CommandException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (InputStream in = new ByteArrayInputStream(frames)) {
            while (in.available() > 0) {
                LogFrame.read(in).filter(frame -> frame.stream() == LogFrame.STDOUT)
                        .ifPresent(frame -> output.writeBytes(frame.line()));
            }
        } catch (IOException cut) {
            throw failure("the output of `cat` breaks off");
        }
        return output.toByteArray();
    }

    /// The engine keeps an image while a container has it. It refuses to remove a container that
    /// its swarm is removing already.
    private void cleanUp() throws CommandException {
        for (String id : labelled("/services?")) {
            remove("/services/" + id);
        }
        Instant begun = context.environment.now();
        List<String> containers = labelled("/containers/json?all=1&");
        for (; !containers.isEmpty(); containers = labelled("/containers/json?all=1&")) {
            pause(begun, "a container stays: "
                    + CommandContext.each(containers, id -> remove("/containers/" + id)));
        }
        for (String id : labelled("/images/json?")) {
            remove("/images/" + id);
        }
    }

    private List<String> labelled(String list) throws CommandException {
        return context.list(list + CommandContext.filters(List.of("label=" + NAME))).stream()
                .map(Import::id).toList();
    }

    private void remove(String path) throws CommandException {
        context.call("DELETE", path + "?force=1", Json.NULL, Headers.NONE);
    }

    private void pause(Instant begun, String late) throws CommandException {
        if (context.environment.now().isAfter(begun.plus(PATIENCE))) {
            throw failure(late + "; see the engine's log");
        }
        context.environment.pause(POLL_MS);
    }

    private void checkInterrupt() throws CommandException {
        if (interrupted.getAsBoolean()) {
            throw CommandException.silent(INTERRUPTED);
        }
    }

    private static CommandException failure(String cause) {
        return CommandException.of("cannot read the secrets with a service: " + cause);
    }
}
