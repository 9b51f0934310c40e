package swarm.io.engine.process;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.engine.Container;
import swarm.core.engine.EngineEvent;
import swarm.io.engine.Engine;
import swarm.runtime.Time;

/// Polls the tasks of the process engine and reports each change of state. Polling is needed
/// because a daemon is not notified when a process that is not its child ends. `lookAt`
/// has one task checked at once.
final class ProcessWatch implements Engine.Watch {
    /// The interval. The end of a child is reported at once, so this is for tasks of former daemons
    /// and for stopped processes. Checking a task reads four small files: ten tasks cost less than
    /// half a percent of a core.
    private static final long POLL_MS = 500;
    private static final long POLL_MS_PER_TASK = 5;

    private final Supplier<Collection<ProcessContainer>> tasks;
    private final Consumer<EngineEvent> listener;
    /// The states at the last check, by id. Used only by the watch's thread.
    private final TreeMap<String, Container.State> seen = new TreeMap<>();
    /// The tasks that may have changed since their last check, by id. Guarded by this.
    private final TreeMap<String, ProcessContainer> nudged = new TreeMap<>();
    /// Whether the watch must end. Set while holding this.
    private volatile boolean closed;

    ProcessWatch(Supplier<Collection<ProcessContainer>> tasks, Consumer<EngineEvent> listener) {
        this.tasks = tasks;
        this.listener = listener;
    }

    /// Starts reporting, on a thread of its own.
    void start() {
        Thread.ofPlatform().daemon().name("process-watch").start(() -> {
            listener.accept(new EngineEvent.Resync());
            while (!closed) {
                tasks.get().forEach(this::look);
                long pollAt = Time.now() + POLL_MS + POLL_MS_PER_TASK * seen.size();
                while (!closed && Time.now() < pollAt) {
                    awaitNudged(pollAt).forEach(this::look);
                }
            }
        });
    }

    /// Triggers a check of a task that may have changed.
    synchronized void lookAt(ProcessContainer task) {
        if (!closed) {
            nudged.put(task.id(), task);
            notifyAll();
        }
    }

    @Override public synchronized void close() {
        closed = true;
        notifyAll();
    }

    private void look(ProcessContainer task) {
        Container.State before = seen.getOrDefault(task.id(), Container.State.REMOVING);
        Container.State now =
                before == Container.State.EXITED && task.exists() ? before : state(task);
        if (now == Container.State.REMOVING) {
            seen.remove(task.id());
        } else {
            seen.put(task.id(), now);
        }
        if (now != before) {
            listener.accept(new EngineEvent.ContainerChanged(task.id(), task.kept().name()));
        }
    }

    private static Container.State state(ProcessContainer task) {
        try {
            return task.exists() ? task.inspect().state() : Container.State.REMOVING;
        } catch (IOException unreadable) {
            return Container.State.DEAD;
        }
    }

    /// Waits until `lookAt` is called, the watch is closed or the deadline is reached. Returns the
    /// tasks to check.
    private synchronized List<ProcessContainer> awaitNudged(long deadline) {
        Time.await(this, deadline, () -> !nudged.isEmpty() || closed);
        List<ProcessContainer> due = closed ? List.of() : List.copyOf(nudged.values());
        nudged.clear();
        return due;
    }
}
