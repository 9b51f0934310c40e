package swarm.core.store;

import java.util.Optional;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;

/// What services request together, for the limits of a swarm: the tasks of the replicated ones,
/// the number of global ones, and published ports. Jobs count as services.
public record Totals(long replicas, long globalServices, long ports) {
    static final Totals ZERO = new Totals(0, 0, 0);

    /// Returns the share of one service.
    public static Totals of(ServiceSpec spec, int ports) {
        return switch (spec.modeOrReplicated()) {
            case ServiceMode.Replicated(Optional<Long> count) ->
                    new Totals(capped(count), 0, ports);
            case ServiceMode.ReplicatedJob(_, Optional<Long> total) ->
                    new Totals(capped(total), 0, ports);
            case ServiceMode.Global _, ServiceMode.GlobalJob _ -> new Totals(0, 1, ports);
        };
    }

    /// Returns the number of tasks in a swarm with this many nodes.
    public long tasks(int nodes) {
        return replicas + globalServices * nodes;
    }

    Totals plus(Totals other, int times) {
        return new Totals(replicas + times * other.replicas,
                globalServices + times * other.globalServices, ports + times * other.ports);
    }

    /// The numbers of a spec are unsigned, and their sum must not overflow.
    private static long capped(Optional<Long> count) {
        long tasks = count.orElse(1L);
        return tasks < 0 ? Integer.MAX_VALUE : Math.min(tasks, Integer.MAX_VALUE);
    }
}
