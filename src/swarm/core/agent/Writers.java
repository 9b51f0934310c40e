package swarm.core.agent;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.engine.Container;
import swarm.core.model.WrittenData;

/// Keeps a task with data from starting while a container that was given up may still write to that
/// data, whatever its service. The managers cannot, because they no longer have that task.
///
/// A task waits for the given-up containers that have its [WrittenData]. For those of other slots,
/// two exceptions keep services working that share a volume on purpose:
/// - It does not wait for a container beside which its slot has written before.
/// - It does not wait for a container that was given up after its wait began.
///
/// A stop never waits for a start, so each wait ends with a grace period. Departs: Docker orders
/// only the tasks of one slot.
final class Writers {
    /// A container by its name, with the volumes and host paths that it can write to.
    record Writer(String name, List<String> volumes) {
        static Writer of(Container container) {
            return new Writer(container.name(), container.volumes());
        }

        String slot() {
            return name.substring(0, name.lastIndexOf('.') + 1);
        }

        boolean sharesWith(Writer other) {
            return data().overlaps(other.data());
        }

        /// Returns whether this is an earlier container of a slot, and may have the same data.
        boolean precedes(Writer next) {
            return slot().equals(next.slot()) && next.data().mayBeThatOf(data());
        }

        private WrittenData data() {
            return new WrittenData(volumes);
        }
    }

    /// A running container, and the slots whose containers have ended beside it on a volume.
    private record Running(Writer writer, TreeSet<String> sharers) { }

    /// The running containers of tasks that have volumes, by name.
    private final SortedMap<String, Running> running = new TreeMap<>();

    /// The containers of tasks that are to end and may still run, by name.
    private final SortedMap<String, Writer> ending = new TreeMap<>();

    /// For each container whose start waits, those that were given up when the wait began.
    private final SortedMap<String, TreeSet<String>> awaited = new TreeMap<>();

    /// Follows a task. Must be called after each change of its machine.
    void observe(TaskMachine machine) {
        Writer writer = machine.writer();
        if (machine.ending() && machine.mayRun()) {
            ending.put(writer.name, writer);
        } else {
            ending.remove(writer.name);
        }
        if (!machine.starting()) {
            awaited.remove(writer.name);
        }
        if (!writer.volumes.isEmpty() && machine.container().filter(Container::alive).isPresent()) {
            running.computeIfAbsent(writer.name, _ -> new Running(writer, new TreeSet<>()));
        } else if (running.keySet().remove(writer.name)) {
            String slot = writer.slot();
            running.values().stream().filter(other -> other.writer.sharesWith(writer))
                    .forEach(other -> other.sharers.add(slot));
        }
    }

    /// Returns whether a container may start now; if not, its wait begins or continues. `strays`
    /// are the running containers without a task.
    boolean admit(Writer next, List<Writer> strays) {
        SortedMap<String, Writer> givenUp = new TreeMap<>(ending);
        strays.forEach(stray -> givenUp.put(stray.name, stray));
        TreeSet<String> first =
                awaited.computeIfAbsent(next.name, _ -> new TreeSet<>(givenUp.keySet()));
        return givenUp.values().stream().noneMatch(old -> old.precedes(next)
                || first.contains(old.name) && old.sharesWith(next) && !hasShared(old, next));
    }

    private boolean hasShared(Writer old, Writer next) {
        return Optional.ofNullable(running.get(old.name))
                .filter(found -> found.sharers.contains(next.slot())).isPresent();
    }
}
