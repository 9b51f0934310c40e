package swarm.core.routes;

import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.ServiceId;
import swarm.core.model.Serving;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.runtime.Invariant;

/// The tasks that new clients are routed to, by published ports and on networks, as committed.
/// [Serving] has the rule. This class counts the tasks of each service, so that a change of one
/// task does not read the others.
final class ServingTasks {
    /// A task that is not [Serving#NO].
    private record Candidate(ServiceId service, Serving serving) { }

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
        return Optional.ofNullable(candidates.get(task)).filter(candidate ->
                candidate.serving().takesClients(() -> heard.containsKey(candidate.service())))
                .isPresent();
    }

    /// Takes a task as committed. Returns its service if other tasks of that may have begun or
    /// ceased to serve.
    Optional<ServiceId> update(TaskId id, Optional<PlacedTask> placed) {
        Optional<Candidate> now = placed.flatMap(ServingTasks::candidate);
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

    private static Optional<Candidate> candidate(PlacedTask placed) {
        Task task = placed.task();
        Serving serving = Serving.of(task, placed.node());
        return serving == Serving.NO || !hasClients(task) ? Optional.empty()
                : Optional.of(new Candidate(task.serviceId(), serving));
    }

    private void count(Candidate candidate, int change) {
        TreeMap<ServiceId, Integer> counts = candidate.serving() == Serving.YES ? heard : silent;
        int count = counts.merge(candidate.service(), change, Integer::sum);
        Invariant.check(count >= 0 && count <= candidates.size(),
                "each candidate counts once: {}, {} of {}", candidate, count, candidates.size());
        if (count == 0) {
            counts.remove(candidate.service());
        }
    }
}
