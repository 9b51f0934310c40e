package swarm.cli.status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import swarm.core.model.Phrases;
import swarm.core.model.Problem;
import swarm.core.model.Problem.Kind;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.planner.Action.Wait;
import swarm.core.replies.Deployment;
import swarm.core.replies.ServiceSummary;
import swarm.core.replies.ServiceSummary.Waiting;
import swarm.core.replies.TaskError;

/// Words the problems of one service. Its missing replicas are reported once, with their waits, or
/// else with the latest failure. `hostnames` gives the nodes' names by id. `spell` adapts the
/// commands in our own causes. A task's error is not given to it, since it may quote a program.
record ServiceReport(ServiceSummary service, UnaryOperator<String> hostnames,
        UnaryOperator<String> spell, Instant now) {
    /// How long a failed task counts after it was replaced.
    private static final Duration RECENT = Duration.ofMinutes(5);
    private static final String PAST =
            " A past failure is shown for " + RECENT.toMinutes() + " minutes.";
    private static final int REASON_MAX = 300;
    private static final Comparator<TaskError> BY_TIME =
            Comparator.comparing(task -> task.status().timestamp());

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(service.serviceStatus().problems());
        problems.addAll(byNode(Kind.DATA_LEFT, " moved to another node; the "));
        List<Problem> dataWaits = new ArrayList<>(byNode(Kind.DATA_IN_USE, ": "));
        dataWaits.addAll(byNode(Kind.DATA_AWAITED, ": "));
        problems.addAll(dataWaits);
        problems.replaceAll(problem -> problem.withCause(spell.apply(problem.cause())));
        ofTasks(!dataWaits.isEmpty()).ifPresent(problems::add);
        return problems;
    }

    /// Reports the wanted tasks with a problem of this kind, together if it concerns the same node.
    /// `link` stands between the slots and the cause.
    private List<Problem> byNode(Kind kind, String link) {
        TreeMap<String, List<TaskError>> byNode = new TreeMap<>();
        for (TaskError task : service.tasks()) {
            if (task.has(kind) && task.desiredState().before(TaskState.SHUTDOWN)) {
                String node = task.problem().orElseThrow().subject();
                byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(task);
            }
        }
        List<Problem> problems = new ArrayList<>();
        for (List<TaskError> alike : byNode.values()) {
            Problem first = alike.getFirst().problem().orElseThrow();
            String slots = service.name() + "." + alike.getFirst().slot()
                    + (alike.size() > 1 ? " and " + (alike.size() - 1) + " more" : "");
            problems.add(first.withCause(slots + link + first.cause() + "."));
        }
        return problems;
    }

    private Optional<Problem> ofTasks(boolean waitsForData) {
        String name = service.name();
        Optional<TaskError> last = service.tasks().stream()
                .filter(task -> hasFailed(task, waitsForData)).max(BY_TIME);
        Optional<String> reason = last.map(this::reason);
        List<String> causes = lacksTasks() ? causes() : List.of();
        String running = !lacksTasks() ? ""
                : service.serviceStatus().runningTasks() + " of " + desiredTasks() + " tasks run. ";
        if (isPaused()) {
            Optional<TaskError> failed = failureOfUpdate().or(() -> last);
            Optional<String> why = reason.or(() ->
                    failed.filter(task -> !task.status().err().isEmpty()).map(this::reason));
            List<String> all = Stream.concat(why.stream(), causes.stream()).distinct().toList();
            return Optional.of(paused(running + String.join("; ", all), failed));
        }
        if (!causes.isEmpty()) {
            return Optional.of(Kind.TASKS_FAIL.of(name + ": " + running + String.join("; ", causes))
                    .withRemedy(remedyForWaits()));
        }
        if (!lacksTasks() && last.filter(task -> task.has(Kind.ROLLED_BACK)).isPresent()) {
            return reason.map(why -> Kind.ROLLED_BACK.of(name + " was rolled back, after " + why)
                    .withRemedy(loginRemedy(failureOfUpdate()).orElse(output(last).strip())));
        }
        boolean isPast = !lacksTasks() && !isJob()
                && last.filter(task -> !task.desiredState().before(TaskState.COMPLETE)).isPresent();
        if (isPast && last.get().has(Kind.UNHEALTHY) && last.get().status().state().terminal()) {
            return Optional.of(Kind.RECOVERED.of(name + " is healthy again, after " + reason.get())
                    .withRemedy("If a service that it needs was away, nothing is left to do."
                            + output(last) + PAST));
        }
        if (last.isPresent() || lacksTasks() && !waitsForData) {
            return Optional.of(Kind.TASKS_FAIL.of(name + ": " + (waitsForData ? "" : running)
                    + reason.orElse("No error is reported."))
                    .withRemedy(remedy(last) + (isPast ? PAST : "")));
        }
        return Optional.empty();
    }

    private boolean isPaused() {
        return service.deployment().filter(found -> found.stage() == Deployment.Stage.PAUSED)
                .isPresent();
    }

    private Optional<TaskError> failureOfUpdate() {
        return service.deployment().flatMap(Deployment::failure).map(Deployment.Failure::task);
    }

    private Problem paused(String details, Optional<TaskError> failed) {
        UpdateStatus update = service.updateStatus().orElseThrow();
        Problem problem = Kind.UPDATE_PAUSED.about("",
                service.name() + ": " + update.message() + ". " + details, service.name());
        if (update.state() != UpdateStatus.State.PAUSED || loginRemedy(failed).isPresent()) {
            return problem.withRemedy(remedy(failed));
        }
        if (update.message().contains(Phrases.CANNOT_ROLL_BACK)) {
            return problem.withRemedy("Deploy a corrected version." + output(failed));
        }
        // A rollback would run tasks again that have done their work.
        if (service.deployment().filter(found -> found.counts().completed() > 0).isPresent()) {
            return problem.withRemedy("If its tasks are meant to end, run `swarm service update "
                    + "--detach --update-failure-action continue " + service.name()
                    + "`. Otherwise deploy a corrected version.");
        }
        return problem.withRemedy(problem.remedy() + output(failed));
    }

    private static Optional<String> loginRemedy(Optional<TaskError> failed) {
        return failed.filter(task -> task.has(Kind.LOGIN_REFUSED)).flatMap(TaskError::problem)
                .map(Problem::remedy);
    }

    private boolean lacksTasks() {
        long filled = service.serviceStatus().runningTasks() + service.doneSlots();
        return !isJob() && filled + service.lostSlots() < desiredTasks();
    }

    /// As in Docker, the API's number for a global service lacks the slots whose task has ended.
    private long desiredTasks() {
        long desired = service.serviceStatus().desiredTasks();
        for (Waiting wait : service.waits()) {
            boolean hasEnded = wait.lastsUntilUpdate() || wait.is(Wait.FOR_RESTART_DELAY);
            desired += service.spec().isGlobal() && hasEnded ? wait.count() : 0;
        }
        return desired;
    }

    /// Returns whether the task says why it does not run, and this still matters. A task that a
    /// reboot has ended is no problem once it is replaced, or its successor waits for data.
    private boolean hasFailed(TaskError task, boolean waitsForData) {
        boolean wasReplaced = task.has(Kind.INTERRUPTED) && (waitsForData || !lacksTasks())
                && !isJob();
        boolean concernsData = task.problem().filter(Problem::concernsData).isPresent();
        if (wasReplaced || concernsData || task.status().err().isEmpty()) {
            return false;
        }
        return task.desiredState().before(TaskState.COMPLETE)
                || task.status().timestamp().isAfter(now.minus(RECENT));
    }

    /// Returns why replicas are missing. The scheduler's error, or an exit with 0, says all.
    private List<String> causes() {
        List<String> causes = new ArrayList<>();
        for (Waiting wait : service.waits()) {
            wait.failure().map(this::reason).ifPresent(causes::add);
            boolean isExplained = wait.failure()
                    .filter(task -> wait.is(Wait.FOR_NODE) || hasCompleted(task)).isPresent();
            if (!isExplained) {
                String place = wait.slot() > 0 ? "." + wait.slot()
                        : " on " + hostnames.apply(wait.nodeId());
                String more = wait.count() > 1 ? " (and " + (wait.count() - 1) + " more)" : "";
                causes.add(service.name() + place + more + " " + spell.apply(wait.message()));
            }
        }
        return causes;
    }

    private String reason(TaskError task) {
        String node = hostnames.apply(task.nodeId());
        String subject = (task.slot() > 0 ? service.name() + "." + task.slot() : "A task")
                + (node.isEmpty() ? "" : " on " + node);
        if (wasInterrupted(task)) {
            return subject + " ended when its host or engine stopped";
        }
        if (hasCompleted(task)) {
            return subject + " exits with 0, and is started again each time";
        }
        TaskState state = task.status().state();
        String error = task.problem().map(Problem::cause).orElse(task.status().err());
        return subject + (state == TaskState.FAILED ? " " : " is ")
                + state.name().toLowerCase(Locale.ROOT) + ": "
                + (error.length() > REASON_MAX ? error.substring(0, REASON_MAX) + "…" : error)
                + (task.has(Kind.OUT_OF_MEMORY) ? ", killed for lack of memory" : "");
    }

    private String remedyForWaits() {
        String remedy = remedy(
                service.waits().stream().flatMap(wait -> wait.failure().stream()).max(BY_TIME));
        if (isJob() || service.waits().stream().noneMatch(Waiting::lastsUntilUpdate)) {
            return remedy;
        }
        return remedy + " To start all its tasks again, run `swarm service update --force "
                + service.name() + "`.";
    }

    private String remedy(Optional<TaskError> failed) {
        String own = failed.flatMap(TaskError::problem).map(Problem::remedy).orElse("");
        if (!own.isEmpty() && !repeatsJob(own, failed.get())) {
            return own + output(failed);
        }
        if (failed.filter(ServiceReport::hasCompleted).isPresent()) {
            return "The program of a service must stay in the foreground. If it is to run only "
                    + "once, run `swarm service update --detach --restart-condition on-failure "
                    + "--update-failure-action continue " + service.name() + "`.";
        }
        return "Run `swarm service " + failed.map(this::command).orElse("ps " + service.name())
                + "`.";
    }

    private boolean isJob() {
        return service.jobStatus().isPresent();
    }

    /// Any update runs all tasks of a job again, also those that have done their work.
    private boolean repeatsJob(String remedy, TaskError failed) {
        ServiceSummary.Counts counts = service.serviceStatus();
        boolean hasRun = failed.hasRun() || counts.runningTasks() + counts.completedTasks() > 0;
        return isJob() && hasRun && remedy.contains("`swarm service update ");
    }

    /// Returns a further sentence with the command for a failed program's output; else "".
    private String output(Optional<TaskError> failed) {
        return failed.filter(ServiceReport::hasOutput)
                .map(task -> " For its output, run `swarm service " + command(task) + "`.")
                .orElse("");
    }

    /// Returns the command that shows more: the output if the program has failed, otherwise the
    /// errors in full. A task without a node does not fit on any.
    private String command(TaskError task) {
        if (hasOutput(task)) {
            return "logs --tail 20 " + task.nameIn(service.name());
        }
        return (task.nodeId().isEmpty() ? "inspect --pretty " : "ps --no-trunc ") + service.name();
    }

    private static boolean hasOutput(TaskError task) {
        boolean hasFailed = task.status().state() == TaskState.FAILED || task.exitedWithError();
        return hasFailed && task.hasRun() && !wasInterrupted(task);
    }

    private static boolean hasCompleted(TaskError task) {
        return task.status().state() == TaskState.COMPLETE;
    }

    /// Returns whether the host has ended the task, so that its exit code means nothing.
    private static boolean wasInterrupted(TaskError task) {
        return task.status().state() == TaskState.FAILED && task.has(Kind.INTERRUPTED);
    }
}
