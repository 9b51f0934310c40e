package swarm.core.routes;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.runtime.Invariant;

/// The tasks that new clients are routed to, by published ports and on networks, as committed:
/// tasks that are running and should keep running. A task is RUNNING only once it is healthy. If it
/// becomes unhealthy, it stays RUNNING until its container has stopped, but no longer serves.
///
/// A task on a node that is down serves only while its service has no task on a node that is up.
/// Often just the node's daemon is away, and a client has nothing to lose by trying.
///
/// Departs: Docker withdraws all tasks of a node that is down.
final class ServingTasks {
    /// A task that may serve. It is `silent` if its node is down.
    private record Candidate(ServiceId service, boolean silent) { }

    private final TreeMap<TaskId, Candidate> candidates = new TreeMap<>();

    /// The number of candidates of each service that has any, on nodes that are up and on silent
    /// ones.
    private final TreeMap<ServiceId, Integer> heard = new TreeMap<>();
    private final TreeMap<ServiceId, Integer> silent = new TreeMap<>();

    /// Returns whether clients can find the task by a published port or on a network.
    static boolean hasClients(Task task) {
        return !task.status().portStatus().inner().isEmpty() || !task.networks().isEmpty();
    }

    boolean contains(TaskId task) {
        return Optional.ofNullable(candidates.get(task))
                .filter(candidate -> !candidate.silent() || !heard.containsKey(candidate.service()))
                .isPresent();
    }

    /// Takes a task as committed. Returns its service if other tasks of that may have begun or
    /// ceased to serve.
    Optional<ServiceId> update(TaskId id, Optional<PlacedTask> placed) {
        Optional<Candidate> now = placed.filter(ServingTasks::mayServe)
                .map(task -> new Candidate(task.task().serviceId(), task.node().down()));
        Optional<Candidate> before = Optional.ofNullable(candidates.get(id));
        if (now.equals(before)) {
            return Optional.empty();
        }
        ServiceId service = now.or(() -> before).orElseThrow().service();
        boolean was = heard.containsKey(service);
        now.ifPresentOrElse(candidate -> candidates.put(id, candidate),
                () -> candidates.remove(id));
        before.ifPresent(candidate -> count(candidate, -1));
        now.ifPresent(candidate -> count(candidate, 1));
        if (was != heard.containsKey(service) && silent.containsKey(service)) {
            return Optional.of(service);
        }
        return Optional.empty();
    }

    private static boolean mayServe(PlacedTask placed) {
        Task task = placed.task();
        return task.serves() && !task.status().isUnhealthy() && hasClients(task)
                && !placed.node().left();
    }

    private void count(Candidate candidate, int change) {
        TreeMap<ServiceId, Integer> counts = candidate.silent() ? silent : heard;
        int count = counts.merge(candidate.service(), change, Integer::sum);
        Invariant.check(count >= 0 && count <= candidates.size(),
                "each candidate counts once: {}, {} of {}", candidate, count, candidates.size());
        if (count == 0) {
            counts.remove(candidate.service());
        }
    }
}
