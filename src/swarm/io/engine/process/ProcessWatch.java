package swarm.io.engine.process;

import java.io.IOException;
import java.util.Collection;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import swarm.core.engine.Container;
import swarm.core.engine.EngineEvent;
import swarm.io.engine.Engine;
import swarm.runtime.Time;

/// Polls the tasks of the process engine and reports each change of state. Polling is needed
/// because a daemon is not notified when a process that is not its child ends. `lookNow`
/// triggers a check at once.
final class ProcessWatch implements Engine.Watch {
    /// The interval. The end of a child is reported at once, so this is for tasks of former daemons
    /// and for stopped processes. Checking a task reads four small files: ten tasks cost less than
    /// half a percent of a core.
    private static final long POLL_MS = 500;
    private static final long POLL_MS_PER_TASK = 5;

    private final Supplier<Collection<ProcessContainer>> tasks;
    private final Consumer<EngineEvent> listener;
    /// The states at the last check, by id. Used only by the watch's thread.
    private TreeMap<String, Container.State> seen = new TreeMap<>();
    /// Whether a task may have changed since the last check. Guarded by this.
    private boolean nudged;
    /// Whether the watch must end. Guarded by this.
    private boolean closed;

    ProcessWatch(Supplier<Collection<ProcessContainer>> tasks, Consumer<EngineEvent> listener) {
        this.tasks = tasks;
        this.listener = listener;
    }

    /// Starts reporting, on a thread of its own.
    void start() {
        Thread.ofVirtual().name("process-watch").start(() -> {
            listener.accept(new EngineEvent.Resync());
            for (boolean open = true; open; open = pause()) {
                look();
            }
        });
    }

    /// Triggers a check, because a task may have changed.
    synchronized void lookNow() {
        nudged = true;
        notifyAll();
    }

    @Override public synchronized void close() {
        closed = true;
        notifyAll();
    }

    private void look() {
        TreeMap<String, Container.State> now = new TreeMap<>();
        for (ProcessContainer task : tasks.get()) {
            Container.State before = seen.getOrDefault(task.id(), Container.State.REMOVING);
            now.put(task.id(), before == Container.State.EXITED ? before : state(task));
            if (now.get(task.id()) != before) {
                listener.accept(new EngineEvent.ContainerChanged(task.id(), task.kept().name()));
            }
        }
        for (String id : seen.keySet()) {
            if (!now.containsKey(id)) {
                listener.accept(new EngineEvent.ContainerChanged(id, ""));
            }
        }
        seen = now;
    }

    private static Container.State state(ProcessContainer task) {
        try {
            return task.exists() ? task.inspect().state() : Container.State.REMOVING;
        } catch (IOException unreadable) {
            return Container.State.DEAD;
        }
    }

    /// Waits until `lookNow` is called or the interval is over. Returns false
    /// if the watch was closed.
    private synchronized boolean pause() {
        Time.await(this, Time.now() + POLL_MS + POLL_MS_PER_TASK * seen.size(),
                () -> nudged || closed);
        nudged = false;
        return !closed;
    }
}
