package swarm.cli;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.model.Problem;
import swarm.core.replies.TaskError;
import swarm.http.Headers;
import swarm.json.Json;

/// Follows the job of `service run` to its end, and removes it. A new leader or a restart of a
/// daemon does not end the wait, because the command continues to run.
final class RunJob {
    /// The status with which a shell reports SIGINT.
    static final int INTERRUPTED = 130;
    /// A task may lack a node for this long, since a new leader first has to hear the nodes.
    private static final long PENDING_MS = 10_000;
    /// A pause is a twentieth of the time so far, within these limits.
    private static final long POLL_MS = 25;
    private static final long POLL_MAX_MS = 500;
    private static final int POLL_SHARE = 20;
    private static final int NOT_FOUND = 404;
    private static final int SERVER_ERROR = 500;

    /// A step that asks the daemon. Returns whether it is finished.
    private interface Step {
        boolean isDone() throws CommandException;
    }

    private final CommandContext context;
    private final String name;
    private final BooleanSupplier interrupted;
    private final long startMs;
    /// The job's task as last seen; empty until it has one.
    private Json.Obj task = Json.obj();
    /// The id of the container that has the streams; empty before that.
    private String attached = "";
    /// What the task was last reported to wait for; empty before that.
    private String shownWait = "";

    RunJob(CommandContext context, String name, BooleanSupplier interrupted) {
        this.context = context;
        this.name = name;
        this.interrupted = interrupted;
        this.startMs = nowMs();
    }

    /// Passes the command's input and output, and returns its exit status. Throws if it has none,
    /// or if a byte may be missing. `where` is added to the reason why no node takes the task.
    int await(String where) throws CommandException {
        try (RunStreams streams = new RunStreams(context)) {
            BooleanSupplier mustStop =
                    () -> interrupted.getAsBoolean() || !streams.failure().isEmpty();
            repeat(() -> mustStop.getAsBoolean() || hasEnded(streams));
            int status = mustStop.getAsBoolean() ? INTERRUPTED
                    : status(CommandContext.read(TaskError.class, task), where);
            repeat(() -> mustStop.getAsBoolean() || !streams.follow(POLL_MAX_MS));
            if (interrupted.getAsBoolean()) {
                return INTERRUPTED;
            }
            CommandException.unless(streams.failure());
            CommandException.unless(streams.cut().isEmpty() ? "" : "it has ended with status "
                    + status + ", but its input or output is incomplete: " + streams.cut());
            return status;
        }
    }

    /// Takes one look at the task, and waits until the next is due.
    private boolean hasEnded(RunStreams streams) throws CommandException {
        boolean wasCut = !streams.cut().isEmpty();
        List<Json.Obj> tasks = ServiceTasks.of(context, name).all();
        task = tasks.stream().filter(each -> task.isEmpty() || each.str("ID").equals(id()))
                .findFirst().orElse(task);
        boolean lacksNode = ServiceTasks.state(task).equals("pending") && !error().isEmpty();
        if (hasEnded() || isGivenUp() || lacksNode && nowMs() - startMs >= PENDING_MS) {
            return true;
        }
        String awaited = wasCut ? "The output is cut off; waiting for the command's end."
                : lacksNode ? "" : error();
        if (!awaited.isEmpty() && !awaited.equals(shownWait)) {
            shownWait = awaited;
            context.environment.printError(shownWait + "\n");
        }
        if (ServiceTasks.state(task).equals("starting") && !attach(streams, wasCut)) {
            return true;
        }
        if (!streams.follow(pollMs())) {
            context.environment.pause(pollMs());
        }
        return false;
    }

    /// Attaches to the task's container once. Returns false if it may wait for a client forever.
    private boolean attach(RunStreams streams, boolean wasCut) throws CommandException {
        if (attached.isEmpty()) {
            streams.attach(ServiceTasks.container(task));
            attached = ServiceTasks.container(task);
        }
        return !wasCut && attached.equals(ServiceTasks.container(task));
    }

    private int status(TaskError end, String where) throws CommandException {
        String cause = end.problem().map(Problem::cause).orElse(error());
        String state = ServiceTasks.state(task);
        if (state.equals("pending")) {
            throw CommandException.of(cause + where);
        }
        if (end.has(Problem.Kind.LOGIN_REFUSED)) {
            throw CommandException.of(cause + "; if the image's name is right, run `docker login`, "
                    + "and add --with-registry-auth");
        }
        if (end.has(Problem.Kind.OUT_OF_MEMORY)) {
            context.environment.printError("The command was killed for lack of memory.\n");
        }
        boolean hasStatus = state.equals("failed") && end.hasRun() && end.exitedWithError()
                && !end.has(Problem.Kind.INTERRUPTED);
        if (hasStatus || state.equals("complete")) {
            return exitCode();
        }
        if (state.equals("rejected") || end.has(Problem.Kind.START_FAILED)) {
            throw CommandException.of(cause);
        }
        throw CommandException.of((cause.isEmpty() ? "the connection to its node is lost" : cause)
                + "; it may have run in part or in full, and is not repeated");
    }

    /// Removes the job, and waits until its container has stopped, unless its node is lost.
    void remove() {
        try {
            repeat(this::isRemoved);
            long deadline = nowMs() + ServiceProgress.LEADERLESS_MS;
            boolean mayRun = !task.isEmpty() && !hasEnded() && !isGivenUp();
            try (var _ = context.waitFor("the command to stop")) {
                repeat(() -> !mayRun || nowMs() > deadline || hasStopped());
            }
        } catch (CommandException unreachable) {
            context.environment.printError("Warning: the job may remain, and continue to run; "
                    + "remove it with `swarm service rm " + name + "`\n");
        }
    }

    private boolean isRemoved() throws CommandException {
        find("DELETE", "/services/" + name);
        return true;
    }

    private boolean hasStopped() throws CommandException {
        Optional<Json.Obj> found = find("GET", "/tasks/" + id());
        task = found.orElse(task);
        if (found.isEmpty() || hasEnded()) {
            return true;
        }
        context.environment.pause(POLL_MS * 2);
        return false;
    }

    private Optional<Json.Obj> find(String method, String path) throws CommandException {
        try {
            return Optional.of(context.call(method, path, Json.NULL, Headers.NONE).asObj());
        } catch (CommandException refused) {
            if (refused.answered != NOT_FOUND) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    /// Repeats a step until it is done. Throws if the swarm refuses it, or stays silent.
    private void repeat(Step step) throws CommandException {
        long heardMs = nowMs();
        while (true) {
            try {
                if (step.isDone()) {
                    return;
                }
                heardMs = nowMs();
            } catch (CommandException failed) {
                if (!mayPass(failed) || nowMs() - heardMs > ServiceProgress.LEADERLESS_MS) {
                    throw failed;
                }
                context.environment.pause(POLL_MAX_MS);
            }
        }
    }

    /// Returns whether an election or a restart of the daemon may have caused the error.
    static boolean mayPass(CommandException failed) {
        return failed.answered == 0 || failed.answered >= SERVER_ERROR;
    }

    private boolean hasEnded() {
        return ServiceTasks.state(task).matches("complete|shutdown|failed|rejected|orphaned");
    }

    /// Whether the swarm no longer waits for the task's node.
    private boolean isGivenUp() {
        return task.str("DesiredState").equals("shutdown");
    }

    private String id() {
        return task.str("ID");
    }

    private String error() {
        return task.obj("Status").str("Err");
    }

    private int exitCode() {
        return (int) task.obj("Status").obj("ContainerStatus").num("ExitCode");
    }

    private long pollMs() {
        return Math.clamp((nowMs() - startMs) / POLL_SHARE, POLL_MS, POLL_MAX_MS);
    }

    private long nowMs() {
        return context.environment.now().toEpochMilli();
    }
}
