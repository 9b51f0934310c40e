package explore;

import static explore.Promises.check;

import explore.Rollout.Kind;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus.State;

/// The promises of an update with a parallelism of 1. They read only tasks and the update's status.
/// - A release reaches every replica that can run, also while another one waits for a node.
/// - A replica keeps an old version that fails only if that has served.
/// - "Completed" is final, and means that the version has run.
/// - An update takes down no more replicas than its parallelism.
/// - Completed work does not run again.
final class RolloutPromises {
    private RolloutPromises() {
    }

    /// Checks what one event has changed, and keeps the user's notes.
    static void onEvent(Rollout before, Rollout after, boolean isTrouble) {
        boolean sameRelease = before.image().equals(after.image());
        if (!sameRelease) {
            after.mayPause = false;
            after.hasRun = false;
            after.done.removeIf(note -> note.endsWith(after.image()));
        }
        after.tasks().forEach(task -> checkTask(task, before, after));
        after.tasks().stream().filter(task -> task.mayStart() && !task.state().terminal())
                .forEach(task -> after.failed.remove(Rollout.note(task)));
        boolean wasComplete = before.state().filter(RolloutPromises::isComplete).isPresent();
        if (wasComplete && before.versions == after.versions) {
            check(sameRelease && before.state().equals(after.state()), "completed is not final");
        }
        check(after.hasRun || !after.service().updateIs(State.COMPLETED),
                "an update is completed, and its version has never run");
        for (int replica : Rollout.REPLICAS) {
            if (after.serves(replica)) {
                after.takenDown.remove(replica);
            } else if (before.serves(replica) && !isTrouble && !before.wereDown.contains(replica)) {
                after.takenDown.add(replica);
            }
            boolean hasTask = after.tasks().stream()
                    .anyMatch(task -> Rollout.replica(task) == replica && task.serves());
            if (!hasTask && (isTrouble || !sameRelease)) {
                after.wereDown.add(replica);
            } else if (after.servesRelease(replica)) {
                after.wereDown.remove(replica);
            }
        }
        check(after.takenDown.size() <= 1, "an update takes down both replicas");
    }

    private static boolean isComplete(State state) {
        return state == State.COMPLETED || state == State.ROLLBACK_COMPLETED;
    }

    private static void checkTask(Task task, Rollout before, Rollout after) {
        String note = Rollout.note(task);
        boolean isOld = !Rollout.image(task).equals(after.image());
        if (isOld && task.wanted() && before.view.task(task.id()).isEmpty()) {
            check(after.served.contains(note) || !after.failed.contains(note),
                    "a replica keeps a version that has never served");
        }
        if (task.mayStart() && before.view.task(task.id()).filter(Task::mayStart).isEmpty()) {
            check(!after.done.contains(note), "completed work runs again");
        }
    }

    /// Notes the state that a node is about to report.
    static void onReport(Rollout world, Task task, TaskState state) {
        String note = Rollout.note(task);
        if (state == TaskState.RUNNING || state == TaskState.COMPLETE) {
            world.hasRun |= Rollout.image(task).equals(world.image());
        }
        if (state == TaskState.FAILED || state == TaskState.REJECTED) {
            world.failed.add(note);
        }
        if (state == TaskState.COMPLETE && task.canFinish()) {
            world.done.add(note);
        }
    }

    /// Checks a state that recurs for ever without a new fault or command.
    static void atRest(Rollout world) {
        if (Kind.of(world.image()) != Kind.GOOD) {
            return;
        }
        if (world.service().updatePaused()) {
            check(world.mayPause, "a good version pauses");
            return;
        }
        long usable = Rollout.NODES.stream().filter(world::isUsable).count();
        long possible = world.setup.contains("anywhere") ? Rollout.REPLICAS.size() : usable;
        long reached = Rollout.REPLICAS.stream().filter(world::servesRelease).count();
        check(reached >= possible, "a release does not reach a replica that can run");
        check(usable < Rollout.NODES.size() || !world.service().isUpdating(),
                "an update never ends");
    }
}
