package swarm.core.slots;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.RestartPolicy;
import swarm.core.model.Service;
import swarm.core.model.SlotRecord;
import swarm.core.model.SlotRecord.Holder;
import swarm.core.model.SlotRecord.Move;
import swarm.core.model.SlotRecord.Restarts;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// The one function that changes a slot's record. Applying an event twice changes nothing more.
///
/// The first home is the node on which a task has run. A task that runs there becomes the holder
/// at once. A task elsewhere is on probation: only when it has proved itself does it become the
/// holder, and its node the home. Apart from that, only a rollback and the operator change a home.
final class SlotTransition {
    private SlotTransition() { }

    static SlotRecord next(SlotState slot, SlotEvent event) {
        SlotRecord record = slot.record();
        return switch (event) {
            case SlotEvent.Observed _ -> {
                SlotRecord held = underSpec(slot, withHolder(slot));
                yield held.with(held.holder(), restarts(slot)).withTransfer(held.transfer()
                        .filter(step -> step.specVersion().equals(slot.service().specVersion())
                                && slot.wanted().stream()
                                        .anyMatch(task -> slot.storage(task) != Storage.LOCAL)));
            }
            case SlotEvent.Proved(Task task) -> passedTo(task, slot);
            case SlotEvent.Moved(Node home) -> moved(home, slot);
            case SlotEvent.Rebalanced(Optional<SlotRecord.Transfer> step) ->
                record.withTransfer(step);
            case SlotEvent.Expired(long expired) -> record.with(record.holder(),
                    record.restarts().map(old -> new Restarts(old.specVersion(), old.attempts(),
                            old.lastTask(), expired, old.finished(), old.delayLeftMs())));
            case SlotEvent.Delayed(long leftMs) -> record.with(record.holder(),
                    record.restarts().map(old -> new Restarts(old.specVersion(), old.attempts(),
                            old.lastTask(), old.expired(), old.finished(), leftMs)));
        };
    }

    /// Returns the record with the tasks that have run since the holder.
    private static SlotRecord withHolder(SlotState slot) {
        SlotRecord record = slot.record();
        if (slot.tasks().stream().noneMatch(task -> isPresent(task, slot)
                && slot.storage(task).hasData())) {
            return record.with(Optional.empty(), record.restarts());
        }
        List<Task> ran = slot.tasks().reversed().stream().filter(task ->
                (task.hasRun() || isLostFirstStart(task, slot))
                && slot.storage(task).hasData() && slot.tasks().stream()
                        .noneMatch(old -> slot.mayHaveRunBefore(old, task))).toList();
        Optional<Task> first = Stream.concat(ran.reversed().stream().filter(Task::serves),
                ran.stream()).findFirst().filter(task -> isFirstHolder(task, slot));
        SlotRecord passed = first.or(() -> ran.stream().filter(task -> record.isOnProbation(task)
                        && needsNoProof(task, slot)).findFirst())
                .map(task -> passedTo(task, slot)).orElse(record);
        return ran.stream().filter(task -> passed.isOnProbation(task) && slot.isAway(task))
                .findFirst().map(task -> passed.with(Optional.of(new Holder(
                        passed.holder().map(Holder::task).orElse(0L),
                        Stream.concat(task.nodeId().stream(), passed.away().stream()).distinct()
                                .toList())),
                        passed.restarts())).orElse(passed);
    }

    /// Returns whether no task has had the data of this one. After a change of the volumes, a task
    /// from before the holder does not take the home back.
    private static boolean isFirstHolder(Task task, SlotState slot) {
        SlotRecord record = slot.record();
        if (slot.storage(task) != Storage.LOCAL) {
            return record.holder().isEmpty();
        }
        return slot.home(task).isEmpty() && (!hasOwnHome(slot) || record.isOnProbation(task));
    }

    private static boolean hasOwnHome(SlotState slot) {
        return slot.record().home().isPresent()
                && slot.record().service().equals(slot.service().id());
    }

    /// A lost or removed node cannot report how a start has ended. A pinned slot must assume that
    /// its first task has written there.
    private static boolean isLostFirstStart(Task task, SlotState slot) {
        return task.state() == TaskState.STARTING && slot.home(task).isEmpty()
                && slot.view().nodeOf(task).filter(Node::reports).isEmpty()
                && Storage.isPinned(task, slot.service(), slot.view().settings());
    }

    private static boolean isPresent(Task task, SlotState slot) {
        return !task.state().terminal() || task == slot.tasks().getLast();
    }

    /// A task on shared data needs none once the older ones are given up. Away from home, the
    /// success of a job is proof enough; a service may also exit with 0 because data is missing.
    private static boolean needsNoProof(Task task, SlotState slot) {
        if (slot.storage(task) == Storage.SHARED) {
            return task.serves() && slot.wanted().getFirst() == task;
        }
        if (slot.home(task).isEmpty()) {
            return false;
        }
        return !slot.isAway(task)
                || task.state() == TaskState.COMPLETE && task.jobIteration().isPresent();
    }

    private static SlotRecord passedTo(Task task, SlotState slot) {
        List<NodeId> away = slot.record().away().stream().filter(node -> slot.home(task).isPresent()
                && !task.nodeId().equals(Optional.of(node))).toList();
        SlotRecord record = slot.record().with(holder(task, away), slot.record().restarts());
        return slot.view().nodeOf(task).filter(_ -> slot.storage(task) == Storage.LOCAL)
                .map(node -> record.withHome(task.serviceId(), node, SlotRecord.sources(task, node))
                        .withMove(slot.isAway(task) ? Optional.of(move(task, node, slot))
                                : record.move().filter(_ -> record.belongsTo(task))))
                .orElseGet(() -> isLostFirstStart(task, slot) ? record.withRemovedHome(task)
                        : record);
    }

    private static Optional<Holder> holder(Task task, List<NodeId> away) {
        return Optional.of(new Holder(task.firstVersion().index(), away));
    }

    /// Returns what the slot leaves behind when its home changes to this node. An update has caused
    /// that if the holder has another spec version, or if only the update prevents the return.
    /// Until a move is accepted, further ones still name the first node, and a rollback leads
    /// there.
    private static Move move(Task task, Node node, SlotState slot) {
        SlotRecord old = slot.record();
        boolean keptAway = !task.specVersion().equals(slot.service().specVersion())
                && !task.spec().equals(slot.service().spec().taskTemplate())
                && old.home().flatMap(slot.view()::node).filter(Node::schedulableAsHome)
                        .filter(task.spec()::allows).isPresent();
        boolean byUpdate = keptAway || slot.holder()
                .map(last -> !last.specVersion().equals(task.specVersion()))
                .orElseGet(() -> old.home().flatMap(slot.view()::node).filter(task.spec()::allows)
                        .isEmpty());
        return old.move().filter(first -> first.concerns(task) && !byUpdate
                        && !first.hostname().equals(node.description().hostname()))
                .orElse(new Move(old.hostname(), old.sources(),
                        keptAway ? slot.service().specVersion() : task.specVersion(),
                        old.home().filter(_ -> byUpdate), Optional.of(task.spec().forceUpdate())));
    }

    /// No task that has a node is on probation afterwards, so none can take the home back.
    private static SlotRecord moved(Node home, SlotState slot) {
        SlotRecord record = slot.record();
        Optional<Task> last = slot.tasks().reversed().stream()
                .filter(task -> task.nodeId().isPresent() && isPresent(task, slot)).findFirst()
                .or(slot::holder);
        return record.withHome(slot.service().id(), home, SlotRecord.sources(slot.nextTask(), home))
                .withMove(Optional.empty())
                .with(last.flatMap(task -> holder(task, List.of())), record.restarts());
    }

    /// Returns the record as of the service's present spec. A rollback undoes the move that the
    /// update caused, if the former node may have the task. Any other change makes that move final.
    private static SlotRecord underSpec(SlotState slot, SlotRecord record) {
        Service service = slot.service();
        if (record.home().isEmpty()) {
            return record.withoutHome(service.id());
        }
        if (!record.service().equals(service.id()) || record.move().flatMap(Move::node).isEmpty()
                || record.move().get().specVersion().equals(service.specVersion())) {
            return record;
        }
        Move left = record.move().get();
        return left.node().flatMap(slot.view()::node).filter(former -> service.isRolledBack()
                        && !former.drained() && service.spec().taskTemplate().allows(former))
                .map(former -> record.withHome(service.id(), former, left.sources())
                        .withMove(Optional.empty()))
                .orElseGet(() -> record.withMove(Optional.of(new Move(left.hostname(),
                        left.sources(), left.specVersion(), Optional.empty(),
                        left.forceUpdate()))));
    }

    /// Counts the tasks that have ended by themselves since the last count, if the policy has a
    /// limit. Each spec version begins at 0.
    private static Optional<Restarts> restarts(SlotState slot) {
        if (slot.tasks().isEmpty()) {
            return Optional.empty();
        }
        Task last = slot.last();
        RestartPolicy policy = last.spec().restart();
        Restarts none = new Restarts(last.specVersion(), 0, 0, 0, false, 0);
        Restarts old = slot.record().restarts()
                .filter(stored -> stored.specVersion().equals(last.specVersion())).orElse(none);
        long attempts = old.attempts();
        long lastTask = old.lastTask();
        for (Task task : slot.tasks()) {
            if (policy.attempts() > 0 && task.firstVersion().index() > lastTask
                    && task.specVersion().equals(last.specVersion()) && task.endedByItself()) {
                attempts++;
                lastTask = task.firstVersion().index();
            }
        }
        return Optional.of(new Restarts(last.specVersion(), attempts, lastTask, old.expired(),
                        hasFinished(slot, attempts - old.expired()), old.delayLeftMs()))
                .filter(restarts -> !restarts.equals(none) || policy.hasLongDelay()
                        || last != slot.tasks().getLast());
    }

    /// A job's slot has finished once a task has completed. Any slot has if its last task is not to
    /// be restarted, except that a slot on a node is filled again after a drain, or if the node
    /// has kept the task from running. So is any slot whose task was shut down before its start.
    private static boolean hasFinished(SlotState slot, long attempts) {
        Task last = slot.last();
        return last.jobIteration().isPresent()
                && slot.tasks().stream().anyMatch(task -> task.state() == TaskState.COMPLETE)
                || last.shouldStop() && slot.wanted().isEmpty()
                && !last.has(Problem.Kind.NOT_STARTED)
                && (last.slot() > 0 || last.state().finished()
                        && (last.hasRun() || last.endedByItself()))
                && !last.spec().restart().allowsAfter(last, attempts);
    }
}
