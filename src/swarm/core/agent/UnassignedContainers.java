package swarm.core.agent;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.runtime.Backoff;

/// Removes containers of this node that have no assigned task. Their tasks were removed while this
/// node was away. Each container is stopped with its own grace period and then removed.
/// Until then it may write to its volumes.
final class UnassignedContainers {
    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MAX_MS = 8_000;

    /// By container id, until removed.
    private final SortedMap<String, Removal> removals = new TreeMap<>();

    /// Those that run, by id, also before the agent may remove any. Empty until the
    /// engine has listed its containers.
    private Optional<SortedMap<String, Writers.Writer>> running = Optional.empty();

    private static final class Removal {
        private final Backoff backoff = new Backoff(RETRY_MS, RETRY_MAX_MS);

        /// True if the container must still be stopped. Cleared when it was stopped.
        private boolean alive;

        /// True while a call for this container is in progress.
        private boolean busy;

        Removal(boolean alive) {
            this.alive = alive;
        }
    }

    /// Takes the containers without a task from the engine's list.
    void onListed(List<Container> containers) {
        SortedMap<String, Writers.Writer> writers = new TreeMap<>();
        containers.stream().filter(Container::alive).forEach(container -> writers.put(
                container.id(), new Writers.Writer(container.name(), container.volumes())));
        running = Optional.of(writers);
    }

    /// Returns those that run; empty while they are unknown.
    Optional<List<Writers.Writer>> running() {
        return running.map(writers -> List.copyOf(writers.values()));
    }

    /// Adds a container to remove. Returns false if it was added before.
    boolean add(Container container) {
        return removals.putIfAbsent(container.id(), new Removal(container.alive())) == null;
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
        if (answer instanceof EngineAnswer.Failed failed) {
            if (failed.cause() == EngineAnswer.Cause.NOT_FOUND) {
                removals.remove(id);
            } else {
                removal.backoff.failed(now);
            }
        } else if (made instanceof EngineCall.Stop) {
            removal.alive = false;
            running.ifPresent(writers -> writers.remove(id));
        } else {
            removals.remove(id);
        }
    }

    long deadline(long now) {
        return removals.values().stream().filter(removal -> !removal.busy)
                .mapToLong(removal -> removal.backoff.deadline(now)).min().orElse(Long.MAX_VALUE);
    }
}
