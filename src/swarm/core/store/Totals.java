package swarm.core.store;

import java.util.Map;
import java.util.Optional;
import swarm.core.model.Dependency;
import swarm.core.model.ServiceMode;
import swarm.core.model.ServiceSpec;

/// Sums for the limits of a swarm: the tasks of replicated services, the number of global ones,
/// published ports, and the memory of secrets and configs. Jobs count as services.
public record Totals(long replicas, long globalServices, long ports, long fileBytes) {
    static final Totals ZERO = new Totals(0, 0, 0, 0);
    /// The size of a region of the daemon's heap. An array above half of it has a region to itself.
    private static final int REGION_BYTES = 1 << 20;

    /// Returns the share of one secret or config: its data and its labels.
    public static Totals of(Dependency file) {
        int data = file.spec().data().length;
        long bytes = data > REGION_BYTES / 2 ? REGION_BYTES : data;
        for (Map.Entry<String, String> label : file.spec().labels().entrySet()) {
            bytes += label.getKey().length() + label.getValue().length();
        }
        return new Totals(0, 0, 0, bytes);
    }

    /// Returns the share of one service.
    public static Totals of(ServiceSpec spec, int ports) {
        return switch (spec.modeOrReplicated()) {
            case ServiceMode.Replicated(Optional<Long> count) ->
                    new Totals(capped(count), 0, ports, 0);
            case ServiceMode.ReplicatedJob(_, Optional<Long> total) ->
                    new Totals(capped(total), 0, ports, 0);
            case ServiceMode.Global _, ServiceMode.GlobalJob _ -> new Totals(0, 1, ports, 0);
        };
    }

    /// Returns the number of tasks in a swarm with this many nodes.
    public long tasks(int nodes) {
        return replicas + globalServices * nodes;
    }

    Totals plus(Totals other, int times) {
        return new Totals(replicas + times * other.replicas,
                globalServices + times * other.globalServices, ports + times * other.ports,
                fileBytes + times * other.fileBytes);
    }

    /// The numbers of a spec are unsigned, and their sum must not overflow.
    private static long capped(Optional<Long> count) {
        long tasks = count.orElse(1L);
        return tasks < 0 ? Integer.MAX_VALUE : Math.min(tasks, Integer.MAX_VALUE);
    }
}
