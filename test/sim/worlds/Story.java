package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.store.Store;
import swarm.core.store.StoreEvent;

/// The report of a failed seed of the [MaintenanceWorld]: the operations, the starts and ends of
/// containers and, for the last step, the changes of tasks. No check reads it.
final class Story {
    private record Line(long atMs, Object what) {
        @Override public String toString() {
            return "\n%8d %s".formatted(atMs, what instanceof Task task ? describe(task) : what);
        }
    }

    private final World world;
    private final List<Line> lines = new ArrayList<>();
    /// The first line of the last step.
    private int stepFrom;
    /// The index of the last entry that any manager has applied.
    private long index;

    Story(World world) {
        this.world = world;
    }

    void beginStep() {
        lines.removeIf(line -> line.what instanceof Task);
        stepFrom = lines.size();
    }

    void add(Object what) {
        lines.add(new Line(world.ms(), what));
    }

    void onApplied(Store.Applied applied) {
        if (applied.view().index() > index) {
            index = applied.view().index();
            applied.events().stream().filter(event -> !(event instanceof StoreEvent.Deleted))
                    .map(StoreEvent::object).filter(Task.class::isInstance).forEach(this::add);
        }
    }

    String all() {
        return from(0);
    }

    String lastStep() {
        return from(stepFrom);
    }

    private String from(int line) {
        return lines.stream().skip(line).map(Line::toString).collect(Collectors.joining());
    }

    private static String describe(Task task) {
        return "        task %s%.4s on %s: %s, desired %s %s".formatted(task.slotPrefix(),
                task.id().text(), task.nodeId().map(NodeId::text).orElse("no node"), task.state(),
                task.desiredState(), task.status().err()).stripTrailing();
    }
}
