package swarm.cli;

import static swarm.core.model.Units.NANOS_PER_MS;

import java.util.LinkedHashMap;
import java.util.StringJoiner;
import java.util.TreeSet;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.Text;
import swarm.core.model.Service;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.replies.Deployment;

/// Shows the [Deployment] of a service until it has converged or is stuck. Polls five times a
/// second, as Docker's client does, and ends when that would: after it has seen all tasks run for
/// the monitoring time. So it follows a rollback to its end, and does not wait for old tasks to
/// stop. While the swarm has no leader it continues to wait.
///
/// Departs: an update that is rolled back fails, and is followed as long as that may happen.
///
/// On a terminal the lines are redrawn at their positions and truncated at the right edge, because
/// wrapped lines would make the count of lines wrong. Elsewhere each line is printed once, so that
/// a service that fails repeatedly does not fill a log.
final class ServiceProgress {
    /// Give up waiting after this long without a leader.
    static final long LEADERLESS_MS = 60_000;
    private static final long POLL_MS = 200;
    private static final int UNAVAILABLE = 503;
    /// Turn the terminal's line wrapping off and on (DECAWM).
    private static final String WRAP_OFF = "\u001b[?7l";
    private static final String WRAP_ON = "\u001b[?7h";

    private final CommandContext context;
    /// The current lines, by the name at their start.
    private final LinkedHashMap<String, String> lines = new LinkedHashMap<>();
    /// The lines printed so far if there is no terminal.
    private final TreeSet<String> printed = new TreeSet<>();
    /// Number of lines on the terminal.
    private int drawn;
    /// When the tasks will have run for the monitoring time; MAX_VALUE while some are missing.
    private long stableAt = Long.MAX_VALUE;

    ServiceProgress(CommandContext context) {
        this.context = context;
    }

    /// Waits for the service. `name` is as given by the user.
    void watch(String name) throws CommandException {
        Environment environment = context.environment;
        long heardAt = environment.now().toEpochMilli();
        while (true) {
            try {
                ServiceReading reading = ServiceReading.of(context, name);
                heardAt = environment.now().toEpochMilli();
                showTasks(reading);
                if (verify(reading, name, heardAt)) {
                    failIfRolledBack(reading);
                    return;
                }
            } catch (CommandException refused) {
                if (refused.answered != UNAVAILABLE
                        || environment.now().toEpochMilli() - heardAt > LEADERLESS_MS) {
                    throw refused;
                }
                show("overall progress", "waiting for a leader");
                stableAt = Long.MAX_VALUE;
            }
            environment.pause(POLL_MS);
        }
    }

    /// Shows the tasks. Throws if they come no further.
    private void showTasks(ServiceReading reading) throws CommandException {
        Service service = reading.service();
        Deployment deployment = reading.deployment();
        String message = service.updateStatus().map(UpdateStatus::message).orElse("");
        if (deployment.stage() == Deployment.Stage.PAUSED) {
            throw CommandException.of("service " + (service.isRolledBack() ? "rollback" : "update")
                    + " paused: " + message + reading.details(context));
        }
        if (service.isRolledBack()) {
            show("rollback", service.rollbackChangesNothing() ? "nothing changes" : message);
        }
        showCounts(deployment.counts());
        if (deployment.isStuck() && !reading.goesOnElsewhere()) {
            throw CommandException.of(reading.failureText(context));
        }
        deployment.failure().ifPresent(failure -> {
            boolean isRepeated = printed.contains(line(failure.heading(), failure.text()))
                    && lines.containsKey("its output");
            boolean hasOutput =
                    failure.task().status().state() == TaskState.FAILED && failure.task().hasRun();
            show(failure.heading(), failure.text());
            if (hasOutput && !isRepeated) {
                show("its output", reading.logsCommand(context));
            }
        });
    }

    private void showCounts(Deployment.Counts counts) {
        StringJoiner others = new StringJoiner(", ", " (", ")").setEmptyValue("");
        counts.others().forEach((state, count) -> others.add(count + " " + state));
        show("overall progress",
                counts.reached() + " out of " + counts.desired() + " tasks" + others);
    }

    /// Counts the monitoring time down. Returns whether the service has converged.
    private boolean verify(ServiceReading reading, String name, long now) {
        Deployment deployment = reading.deployment();
        boolean othersRun = reading.goesOnElsewhere() && deployment.counts().others().isEmpty();
        if (!deployment.hasAllTasks() && !othersRun) {
            stableAt = Long.MAX_VALUE;
            if (lines.containsKey("verify")) {
                show("verify", "Detected task failure");
            }
            return false;
        }
        stableAt = Math.min(stableAt, now + reading.service().monitorNs() / NANOS_PER_MS);
        if (now < stableAt) {
            show("verify", "Waiting " + (stableAt - now + 999) / 1000
                    + " seconds to verify that tasks are stable...");
            return false;
        }
        if (mayStillRollBack(reading.service())) {
            show("verify", "Waiting for the update to complete...");
            return false;
        }
        show("verify", "Service " + name + " converged"
                + (deployment.rolledBack() ? " on its previous version" : ""));
        return true;
    }

    /// An update also monitors its tasks during its delay, which may be the longer time.
    private static boolean mayStillRollBack(Service service) {
        return service.updateIs(UpdateStatus.State.UPDATING)
                && service.rollbackTarget().isPresent();
    }

    private void failIfRolledBack(ServiceReading reading) throws CommandException {
        if (reading.deployment().rolledBack()) {
            throw CommandException.of(reading.failureText(context));
        }
    }

    private static String line(String name, String text) {
        return name + ": " + Text.line(text) + "\n";
    }

    private void show(String name, String text) {
        String line = line(name, text);
        if (context.args.isSet("quiet") || line.equals(lines.put(name, line))) {
            return;
        }
        if (!context.environment.terminal()) {
            context.print(printed.add(line) ? line : "");
            return;
        }
        StringBuilder out = new StringBuilder(WRAP_OFF);
        out.append(drawn > 0 ? "\u001b[" + drawn + "A" : "");
        lines.values().forEach(shown -> out.append("\r\u001b[2K").append(shown));
        drawn = lines.size();
        context.print(out.append(WRAP_ON).toString());
    }
}
