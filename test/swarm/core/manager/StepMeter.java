package swarm.core.manager;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import swarm.core.raft.RaftOutput;

/// Steps a manager without a disk. It measures the steps in processor time and in allocated bytes,
/// which are nearly the same on every machine.
public final class StepMeter {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Cost cost = new Cost(0, 0, 0, 0, 0);

    /// The cost of some steps: that of all, and of the most expensive one.
    public record Cost(int steps, long ns, long bytes, long longestNs, long mostBytes) {
        Cost plus(long stepNs, long stepBytes) {
            return new Cost(steps + 1, ns + stepNs, bytes + stepBytes, Math.max(longestNs, stepNs),
                    Math.max(mostBytes, stepBytes));
        }
    }

    public Cost cost() {
        return cost;
    }

    /// Runs one step. Writes count as durable at once.
    public void step(Manager manager, long now, ManagerInput input, Consumer<ManagerOutput> sink) {
        long ns = THREADS.getCurrentThreadCpuTime();
        long bytes = THREADS.getCurrentThreadAllocatedBytes();
        List<ManagerOutput> outputs = manager.step(now, SingleManager.BEGIN.plusMillis(now), input);
        cost = cost.plus(THREADS.getCurrentThreadCpuTime() - ns,
                THREADS.getCurrentThreadAllocatedBytes() - bytes);
        outputs.forEach(sink);
        if (outputs.stream()
                .anyMatch(output -> output instanceof ManagerOutput.FromRaft(RaftOutput.Write _))) {
            step(manager, now, manager.persisted(), sink);
        }
    }
}
