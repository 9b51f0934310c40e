package swarm.core.deployment;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.UpdateStatus;
import swarm.core.replies.Deployment;
import swarm.core.replies.Deployment.Stage;
import swarm.core.replies.TaskError;

/// Returns the [Deployment] of a service. The result follows from stored facts, so it does not
/// depend on when the caller began to ask, or on the leader. Only [Workload], [PausedUpdate] and
/// [Monitoring] read the history.
///
/// The update's status alone is not enough: a first deployment has none, an update gets it only
/// after a moment, and a completed update may have tolerated failures. But each new spec resets the
/// status, so a pause or a rollback in it always belongs to the last deployment.
public final class DeploymentCheck {
    /// An update cannot change the mode.
    private static final String AS_JOB =
            "remove the service and deploy it with `mode: replicated-job`";

    private final Service service;
    private final List<ObservedTask> tasks;
    private final SortedMap<String, Node> nodes;
    private final Instant now;
    private final List<ObservedSlot> slots;
    private final Workload workload;
    private final Deployment.Counts counts;

    private DeploymentCheck(Service service, List<ObservedTask> tasks,
            SortedMap<String, Node> nodes, Instant now) {
        this.service = service;
        this.tasks = tasks;
        this.nodes = nodes;
        this.now = now;
        this.slots = ObservedSlot.of(service, tasks, nodes);
        this.workload = Workload.of(service, tasks);
        this.counts = new Deployment.Counts(desired(),
                count(slot -> slot.serving().isPresent()), count(ObservedSlot::isCompleted),
                otherStates());
    }

    /// `nodes` has all nodes by id, and `now` is the leader's time.
    public static Deployment of(Service service, List<ObservedTask> tasks,
            SortedMap<String, Node> nodes, Instant now) {
        return new DeploymentCheck(service, tasks, nodes, now).result();
    }

    private Deployment result() {
        if (isPaused()) {
            String update = service.isRolledBack() ? "rollback" : "update";
            return at(Stage.PAUSED, "the " + update + " has paused", lastFailure());
        }
        Optional<ObservedTask> givenUp = givenUp();
        if (givenUp.isPresent()) {
            return at(Stage.GIVEN_UP, waitOf(givenUp.get()),
                    givenUp.filter(this::hasFailed).map(ObservedTask::shown));
        }
        if (service.isGlobal() && slots.isEmpty()) {
            return waiting(Stage.STARTING, whyNoNode());
        }
        if (counts.reached() != counts.desired() || !counts.others().isEmpty()) {
            return waiting(Stage.STARTING, shortfall());
        }
        Optional<String> monitored = monitoring().pending();
        if (monitored.isPresent()) {
            return waiting(Stage.MONITORING, monitored.get());
        }
        if (isUpdating()) {
            return waiting(Stage.FINISHING, "the update still monitors its tasks");
        }
        Optional<ObservedTask> old = tasks.stream().filter(this::isLeftOver).findFirst();
        if (old.isPresent()) {
            return waiting(Stage.FINISHING, whyLeftOver(old.get()));
        }
        return at(Stage.DONE, counts.running() == 0 && counts.completed() > 0 ? "completed"
                : shortfall(), Optional.empty());
    }

    private Deployment waiting(Stage stage, String cause) {
        return at(stage, cause, lastFailure());
    }

    private Deployment at(Stage stage, String cause, Optional<TaskError> failure) {
        Optional<TaskError> decisive =
                stage == Stage.PAUSED || wasRolledBack() && stage != Stage.GIVEN_UP
                        ? failureOfUpdate().or(() -> failure) : failure;
        return new Deployment(stage, wasRolledBack(), cause, counts,
                decisive.map(task -> new Deployment.Failure(task, hostname(task))), wrongBuild(),
                note(stage, decisive));
    }

    /// Returns advice if the result depends on whether the tasks are meant to end.
    private String note(Stage stage, Optional<TaskError> failure) {
        boolean hasStoppedUpdate = (stage == Stage.PAUSED || wasRolledBack())
                && failure.filter(task -> task.status().state() == TaskState.COMPLETE).isPresent();
        if (hasStoppedUpdate) {
            return "an exit with 0 fails an update too; if the task is meant to end, set "
                    + "`failure_action: continue`"
                    + (workload == Workload.PERIODIC ? "" : ", or " + AS_JOB);
        }
        if (stage != Stage.DONE || wasRolledBack()) {
            return "";
        }
        if (workload == Workload.PERIODIC && counts.completed() > 0) {
            return "it has exited with 0, and is taken for a chore because it has no port and a "
                    + "long restart delay; if it is a server, it is down until that delay is over";
        }
        return workload == Workload.ONCE && counts.running() > 0
                ? "its task still runs; to wait for its result, " + AS_JOB : "";
    }

    // The update

    private boolean isPaused() {
        return service.updatePaused()
                && new PausedUpdate(service, workload, slots, now).isFailure(desired());
    }

    /// A job has no updater, so the status of its rollback never changes.
    private boolean isUpdating() {
        return service.isUpdating() && !service.isJob();
    }

    /// After a rollback by hand, the restored spec is the one that was asked for.
    private boolean wasRolledBack() {
        return service.isRolledBackAutomatically();
    }

    /// Returns the task that has paused the update, or led to its rollback.
    private Optional<TaskError> failureOfUpdate() {
        return service.updateStatus().flatMap(UpdateStatus::failure)
                .map(failure -> new TaskError(idOf(failure), failure.slot(),
                        failure.node().map(NodeId::text).orElse(""), TaskState.SHUTDOWN,
                        TaskError.Status.of(failure.status())));
    }

    /// Returns the id of the stored failure's task. If the history no longer has that, it is the
    /// id of the slot's next task with the same error, or else empty.
    private String idOf(UpdateStatus.FailedTask failure) {
        TaskStatus stored = failure.status();
        return tasks.stream().map(ObservedTask::shown).filter(task -> task.slot() == failure.slot())
                .filter(task -> task.status().state() == stored.state()
                        && task.status().err().equals(stored.err())
                        && !task.status().timestamp().isBefore(stored.timestamp()))
                .min(Comparator.comparing(task -> task.status().timestamp())).map(TaskError::id)
                .orElse("");
    }

    // The slots

    private long desired() {
        return switch (service.spec().modeOrReplicated()) {
            case ServiceMode.Replicated mode -> mode.replicas().orElse(1L);
            case ServiceMode.ReplicatedJob mode -> mode.totalCompletions().orElse(1L);
            case ServiceMode.Global _, ServiceMode.GlobalJob _ -> slots.size();
        };
    }

    private long count(Predicate<ObservedSlot> condition) {
        return slots.stream().filter(condition).count();
    }

    private SortedMap<String, Long> otherStates() {
        TreeMap<String, Long> states = new TreeMap<>();
        for (ObservedSlot slot : slots) {
            for (ObservedTask task : slot.expected()) {
                if (!task.serves() && !slot.isCompleted()) {
                    states.merge(task.state().name().toLowerCase(Locale.ROOT), 1L, Long::sum);
                }
            }
        }
        return states;
    }

    /// Returns the last task of a slot that gets no other. That is not final while an update may
    /// roll back, or while the service has slots to give up.
    private Optional<ObservedTask> givenUp() {
        boolean scalesDown = !service.isJob() && slots.size() > counts.desired();
        if (isUpdating() || scalesDown) {
            return Optional.empty();
        }
        return slots.stream().filter(ObservedSlot::isGivenUp).findFirst()
                .flatMap(ObservedSlot::waiting);
    }

    /// Returns how many slots have reached their goal, and what the first other one waits for.
    private String shortfall() {
        Optional<ObservedTask> first = slots.stream().filter(slot -> !slot.hasReachedGoal())
                .flatMap(slot -> slot.waiting().stream()).findFirst();
        return counts.reached() + " of " + counts.desired() + " tasks "
                + (service.isJob() ? "have completed" : "run this version")
                + first.map(task -> "; " + waitOf(task)).orElse("");
    }

    private String waitOf(ObservedTask task) {
        String place = service.isGlobal() ? " on " + hostname(task.shown())
                : "." + task.shown().slot();
        return service.spec().name() + place + " " + task.slotWait().orElseThrow().message();
    }

    private String whyNoNode() {
        Optional<Node> paused = nodes.values().stream().filter(ObservedSlot::isPaused)
                .filter(service.spec().taskTemplate()::allows).findFirst();
        return "no node is available and meets its constraints"
                + paused.map(DeploymentCheck::pauseOf).orElse("");
    }

    private static String pauseOf(Node node) {
        return "; node " + node.description().hostname() + " is paused, and gets no new task";
    }

    // The tasks

    private String whyLeftOver(ObservedTask old) {
        Optional<Node> paused = nodeOf(old.shown()).filter(ObservedSlot::isPaused)
                .filter(_ -> service.isGlobal() && old.wanted());
        return "an old task still runs on " + hostname(old.shown())
                + paused.map(DeploymentCheck::pauseOf).orElse("");
    }

    private Optional<Problem> wrongBuild() {
        return slots.stream().flatMap(slot -> slot.working().stream())
                .flatMap(task -> task.wrongBuild()
                        .map(warning -> warning.withSubject(hostname(task.shown()))).stream())
                .findFirst();
    }

    private Monitoring monitoring() {
        return new Monitoring(service.monitorNs(),
                slots.stream().flatMap(slot -> slot.serving().stream()).toList(),
                tasks.stream().filter(ObservedTask::upToDate).filter(this::hasCrashed).toList(),
                now);
    }

    private boolean hasCrashed(ObservedTask task) {
        return task.endedByItself() && task.shown().hasRun() && hasFailed(task);
    }

    /// Returns whether a replaced or outdated task still runs on a node that can report its end.
    private boolean isLeftOver(ObservedTask task) {
        boolean isNeeded = task.upToDate() && task.wanted();
        return !isNeeded && task.hasContainerThatMayRun()
                && nodeOf(task.shown()).filter(ObservedSlot::isReachable).isPresent();
    }

    /// An earlier deployment may have had the same spec, so its failures are told by their time.
    private Optional<TaskError> lastFailure() {
        Instant began = service.updateStatus().filter(_ -> service.isUpdating())
                .flatMap(UpdateStatus::startedAt).orElse(service.updatedAt());
        return tasks.stream().filter(this::hasFailed).filter(ObservedTask::upToDate)
                .filter(task -> task.reportedAt().isAfter(began)
                        || task.wanted() && !task.state().terminal())
                .max(Comparator.comparing(ObservedTask::reportedAt)).map(ObservedTask::shown);
    }

    private boolean hasFailed(ObservedTask task) {
        boolean canComplete = service.isJob() || service.spec().taskTemplate().restart()
                .expectsCompletion(service.spec().endpoint());
        boolean endedEarly = task.state() == TaskState.COMPLETE && !canComplete;
        return endedEarly || !task.shown().status().err().isEmpty();
    }

    private Optional<Node> nodeOf(TaskError task) {
        return Optional.ofNullable(nodes.get(task.nodeId()));
    }

    private String hostname(TaskError task) {
        return nodeOf(task).map(node -> node.description().hostname()).orElse("");
    }
}
