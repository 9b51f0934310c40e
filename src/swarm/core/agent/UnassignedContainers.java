package swarm.core.agent;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.runtime.Backoff;

/// Removes the containers of this daemon that have no assigned task. Their tasks were removed while
/// this node was away, or they belong to a *former* node: one that this daemon was before it left
/// or lost its state. Each container is stopped with its own grace period and then removed. Until
/// then it may write to its volumes.
final class UnassignedContainers {
    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MAX_MS = 8_000;

    /// By container id, until removed.
    private final SortedMap<String, Removal> removals = new TreeMap<>();

    /// Those that run, by id, also before the agent may remove any. Empty until the
    /// engine has listed its containers.
    private Optional<SortedMap<String, Writers.Writer>> running = Optional.empty();

    /// The running containers that name this daemon's state directory, but another host. They are
    /// a former node's if the host was renamed, and otherwise a second daemon's, so they stay.
    private List<Container> ofOtherName = List.of();

    private static final class Removal {
        private final Container container;
        private final Backoff backoff = new Backoff(RETRY_MS, RETRY_MAX_MS);

        /// True if the container must still be stopped. Cleared when it was stopped.
        private boolean alive;

        /// True while a call for this container is in progress.
        private boolean busy;

        /// Replaced at each failure.
        private FailedRemoval failed = FailedRemoval.NONE;

        Removal(Container container) {
            this.container = container;
            this.alive = container.alive();
        }

        boolean stuck() {
            return failed.stuck();
        }

        String failure() {
            return container.name() + ": " + (busy ? "the engine does not answer" : failed.error());
        }
    }

    /// Finds the containers without a task in the engine's list. Those of this node may still get
    /// one, unless the `assigned` tasks are `complete`.
    void onListed(List<Container> containers, AgentConfig self, Set<TaskId> assigned,
            boolean complete, List<AgentOutput> out) {
        SortedMap<String, Writers.Writer> writers = new TreeMap<>();
        for (Container container : containers.stream().filter(Container::isTask).toList()) {
            boolean former = !self.owns(container) && self.creator().hasCreated(container);
            boolean stray = self.owns(container)
                    && !assigned.contains(new TaskId(container.labels().get(Container.TASK)));
            if ((former || stray) && container.alive()) {
                writers.put(container.id(), Writers.Writer.of(container));
            }
            if ((former || stray && complete) && add(container)) {
                out.add(new AgentOutput.Event(
                        new AgentEvent.UnassignedContainerFound(container.name())));
            }
        }
        running = Optional.of(writers);
        ofOtherName = containers.stream().filter(Container::isTask).filter(Container::alive)
                .filter(other -> !self.owns(other) && self.creator().differsOnlyInName(other))
                .toList();
    }

    /// Returns those that run; empty while they are unknown.
    Optional<List<Writers.Writer>> running() {
        return running.map(writers -> List.copyOf(writers.values()));
    }

    /// Adds a container to remove. Returns false if it was added before.
    boolean add(Container container) {
        return removals.putIfAbsent(container.id(), new Removal(container)) == null;
    }

    /// Starts the calls that are due, in order, until one of them has no room.
    void startCalls(long now, PendingCalls calls, List<AgentOutput> made) {
        for (var entry : removals.entrySet()) {
            String id = entry.getKey();
            Removal removal = entry.getValue();
            if (!removal.busy && removal.backoff.due(now)) {
                EngineCall call = removal.alive
                        ? new EngineCall.Stop(id, Optional.empty())
                        : new EngineCall.Remove(id);
                if (!calls.room(call)) {
                    return;
                }
                removal.busy = true;
                calls.start(new PendingCalls.Caller.OfStray(id), call, made);
            }
        }
    }

    void onAnswer(String id, EngineCall made, EngineAnswer answer, long now) {
        Removal removal = removals.get(id);
        removal.busy = false;
        if (answer instanceof EngineAnswer.Failed failed
                && failed.cause() != EngineAnswer.Cause.NOT_FOUND) {
            removal.backoff.failed(now);
            removal.failed = removal.failed.after(failed.message());
            return;
        }
        removal.alive = false;
        running.ifPresent(writers -> writers.remove(id));
        if (made instanceof EngineCall.Remove) {
            removals.remove(id);
        }
    }

    /// Returns why the container of a task is not created yet: one of a former node has its data,
    /// or may have its address or its port, which no manager knows of. Only the data is worth
    /// waiting for a container that is stuck.
    Optional<String> delay(TaskMachine next, AgentConfig self) {
        Task task = next.task();
        boolean hasAddress = !task.networks().isEmpty()
                || task.endpoint().filter(spec -> !spec.portsToBind().isEmpty()).isPresent();
        for (Removal old : removals.values()) {
            boolean hasData = old.alive
                    && Writers.Writer.of(old.container).sharesWith(next.writer());
            if (!self.owns(old.container) && (hasData || hasAddress && !old.stuck())) {
                return Optional.of("waiting for " + old.container.name()
                        + ", which an earlier node on this host has left, to stop");
            }
        }
        return Optional.empty();
    }

    /// Returns the first container that is left, with its last error; empty if none is left.
    Optional<String> firstFailure() {
        return removals.values().stream().findFirst().map(Removal::failure);
    }

    List<Problem> problems(Collection<TaskMachine> tasks) {
        if (removals.isEmpty() && ofOtherName.isEmpty()) {
            return List.of();
        }
        Stream<Problem> stuck = removals.values().stream().filter(Removal::stuck).limit(1)
                .map(first -> first.failed.problem(first.container.name()));
        return Stream.concat(stuck, secondWriters(tasks).stream()).toList();
    }

    private Optional<Problem> secondWriters(Collection<TaskMachine> tasks) {
        List<Writers.Writer> writers = ofOtherName.stream().map(Writers.Writer::of)
                .filter(other -> tasks.stream()
                        .anyMatch(own -> own.mayRun() && own.writer().sharesWith(other))).toList();
        if (writers.isEmpty()) {
            return Optional.empty();
        }
        List<String> names = writers.stream().map(Writers.Writer::name).sorted().toList();
        List<String> volumes = writers.stream().flatMap(writer -> writer.volumes().stream())
                .distinct().sorted().toList();
        return Optional.of(Problem.Kind.FORMER_TASKS.of("a volume (" + String.join(", ", volumes)
                + ") has two writers: a task, and a container of a former node of another name")
                .withRemedy("Run `docker stop " + String.join(" ", names) + "` there."));
    }

    long deadline(long now) {
        return removals.values().stream().filter(removal -> !removal.busy)
                .mapToLong(removal -> removal.backoff.deadline(now)).min().orElse(Long.MAX_VALUE);
    }
}
