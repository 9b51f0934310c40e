package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.DURATION;
import static swarm.cli.command.ValueType.STRING;
import static swarm.core.model.Units.NANOS_PER_MS;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.Text;
import swarm.core.replies.Deployment;
import swarm.core.replies.Deployment.State;
import swarm.json.Json;

/// `swarm service wait`: polls the [Deployment] of services until all run, or one has failed.
///
/// The exit status 0 promises that they run. So an interrupt does not end this command with 0, as
/// it ends the progress of `update`. The model is `kubectl rollout status`.
final class WaitCommand {
    static final List<Flag> FLAGS = List.of(
            flag("stack", STRING, "Wait for all services of this stack"),
            flag("timeout", DURATION, "Give up after this time; 0s: never"));
    /// A pause is as long as the poll, within these limits, so a large stack keeps no leader busy.
    private static final long POLL_MS = 200;
    private static final long POLL_MAX_MS = 1_000;
    /// Often enough for a person, and for a pipeline that ends a silent step.
    private static final long REMINDER_MS = 30_000;
    private static final int NOT_FOUND = 404;
    private static final int SERVER_ERROR = 500;

    private final CommandContext context;
    private final long startMs;
    /// The ids of the services by name; empty until the swarm has answered. A later service with
    /// the same name is another one.
    private final TreeMap<String, String> ids = new TreeMap<>();
    /// Each line is printed once, so that a service that fails repeatedly does not fill a log.
    private final TreeSet<String> printed = new TreeSet<>();
    /// When the swarm last answered, or else the start.
    private long heardMs;
    /// When the command last repeated what it waits for, or else the start.
    private long remindedMs;

    WaitCommand(CommandContext context) {
        this.context = context;
        this.startMs = nowMs();
        this.heardMs = startMs;
        this.remindedMs = startMs;
    }

    void run() throws CommandException {
        NamedServices.check(context.args);
        while (true) {
            long pollStartMs = nowMs();
            List<ServiceReading> readings = poll();
            if (allRun(readings)) {
                readings.forEach(this::showNote);
                return;
            }
            if (nowMs() - remindedMs >= REMINDER_MS) {
                remind(readings);
            }
            context.environment.pause(Math.clamp(nowMs() - pollStartMs, POLL_MS, POLL_MAX_MS));
        }
    }

    /// Reads all services. Returns none while the swarm is briefly unavailable.
    private List<ServiceReading> poll() throws CommandException {
        List<ServiceReading> readings = new ArrayList<>();
        try {
            if (ids.isEmpty()) {
                ids.putAll(!context.args.has("stack") ? named()
                        : idsOf(NamedServices.ofStack(context, "wait for")));
            }
            for (String id : ids.values()) {
                readings.add(ServiceReading.of(context, id));
            }
            heardMs = nowMs();
            return readings;
        } catch (CommandException refused) {
            if (refused.answered == NOT_FOUND && !ids.isEmpty()) {
                String name = List.copyOf(ids.keySet()).get(readings.size());
                throw CommandException.of("service " + name + " was removed");
            }
            outlast(refused);
            return List.of();
        }
    }

    /// Returns if the command is to ask again after this error.
    private void outlast(CommandException refused) throws CommandException {
        if (!mayPass(refused)) {
            throw refused;
        }
        if (timeoutNs() > 0 ? isOverdue() : nowMs() - heardMs > ServiceProgress.LEADERLESS_MS) {
            throw CommandException.of("timed out waiting for the swarm to answer: "
                    + refused.getMessage());
        }
        show("waiting for the swarm to answer");
    }

    /// Returns whether an election or a restart of the daemon may end the error. A node that is
    /// not a manager answers with the same status as one without a leader.
    private boolean mayPass(CommandException refused) throws CommandException {
        if (ids.isEmpty()) {
            return refused.answered >= SERVER_ERROR
                    && context.get("/info?swarmOnly=1").obj("Swarm").bool("ControlAvailable");
        }
        return refused.answered >= SERVER_ERROR || refused.answered == 0;
    }

    private TreeMap<String, String> named() throws CommandException {
        List<Json.Obj> services = new ArrayList<>();
        for (String name : context.args.positional) {
            services.add(context.get("/services/", name));
        }
        return idsOf(services);
    }

    private static TreeMap<String, String> idsOf(List<Json.Obj> services) {
        TreeMap<String, String> found = new TreeMap<>();
        services.forEach(service -> found.put(service.obj("Spec").str("Name"), service.str("ID")));
        return found;
    }

    /// Returns whether all services run. Throws if one has failed, or if the time is over.
    private boolean allRun(List<ServiceReading> readings) throws CommandException {
        CommandException.unless(in(State.FAILED, readings).stream()
                .map(reading -> reading.failureText(context)).collect(Collectors.joining("\n")));
        readings.forEach(reading -> show(reading.name() + ": " + reading.deployment().cause()));
        List<ServiceReading> waiting = in(State.WAITING, readings);
        if (isOverdue()) {
            CommandException.unless(waiting.stream()
                    .map(reading -> "timed out waiting for " + awaited(reading))
                    .collect(Collectors.joining("\n")));
        }
        return waiting.isEmpty() && !readings.isEmpty();
    }

    private static List<ServiceReading> in(State state, List<ServiceReading> readings) {
        return readings.stream().filter(reading -> reading.deployment().state() == state).toList();
    }

    private String awaited(ServiceReading reading) {
        return Text.line("service " + reading.name() + ": " + reading.deployment().cause())
                + reading.details(context);
    }

    private void remind(List<ServiceReading> readings) {
        remindedMs = nowMs();
        String prefix = "after " + (remindedMs - startMs) / 1_000 + "s, still waiting for ";
        if (readings.isEmpty()) {
            context.print(prefix + "the swarm to answer\n");
        }
        for (ServiceReading reading : in(State.WAITING, readings)) {
            context.print(prefix + awaited(reading) + "\n");
        }
    }

    private void showNote(ServiceReading reading) {
        if (!reading.deployment().note().isEmpty()) {
            show(reading.name() + ": " + reading.deployment().note());
        }
    }

    private void show(String line) {
        if (printed.add(line)) {
            context.print(Text.line(line) + "\n");
        }
    }

    private boolean isOverdue() {
        return timeoutNs() > 0 && nowMs() - startMs >= timeoutNs() / NANOS_PER_MS;
    }

    private long timeoutNs() {
        return context.args.last("timeout").asNum();
    }

    private long nowMs() {
        return context.environment.now().toEpochMilli();
    }
}
