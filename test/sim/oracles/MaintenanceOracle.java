package sim.oracles;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import sim.SimContainer;
import sim.SimHost;
import sim.SimVolumes;
import sim.oracles.ExpectedSlot.Runs;
import sim.worlds.ClusterWorld;
import swarm.core.engine.Container;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// Checks the containers and volumes of a `MaintenanceWorld` against each [ExpectedSlot]. Of the
/// managers' state it knows only the node, the state and the desired state of each task.
/// - A container is stopped or doubled only if an operation has given a reason.
/// - A slot that has finished does not run again.
/// - A slot with local data starts at its home, unless a label lets it leave. It then has a new
///   home as soon as it has run.
/// - A volume has no two writers, unless the user has asked for them.
/// - A replacement starts neither too early nor too late.
/// - At rest each service has its containers, in its last version.
/// - An update keeps its parallelism and its delay ([UpdateOracle]).
public final class MaintenanceOracle {
    /// A working swarm reacts to an event within this time.
    public static final long REACTION_MS = 1_000;

    /// One run of a container.
    public record Run(ExpectedSlot slot, SimHost host, Container container) {
        String version() {
            return container.labels().get(Workload.VERSION);
        }

        public boolean current() {
            return version().equals(slot.service.version());
        }

        /// Returns whether the program has passed its health check, if it has one.
        boolean wasHealthy() {
            return !is(its -> its.sick
                    || its.health.equals(Optional.of(Container.Health.STARTING)));
        }

        private boolean isDisplaced() {
            return slot.givenUp.contains(host.number);
        }

        /// Returns whether the container still exists, in such a state.
        private boolean is(Predicate<SimContainer> state) {
            return host.engine.byNameOrId(container.id()).filter(state).isPresent();
        }

        @Override public String toString() {
            return slot.name + " " + version() + " on host " + host.number;
        }
    }

    /// A start or an end of a container, at a virtual time.
    public record Event(long atMs, Run run, String verb) {
        public String text() {
            return run + " " + verb;
        }
    }

    private record Allowance(SimHost host, Consumer<ExpectedSlot> exception) {
        void apply(Run run) {
            if (run.host == host) {
                exception.accept(run.slot);
            }
        }
    }

    /// All services that were created, in that order.
    public final List<Workload> services = new ArrayList<>();
    /// The events since the last rest.
    public final List<Event> events = new ArrayList<>();
    private final ClusterWorld world;
    private final Consumer<String> log;
    private final List<ExpectedSlot> slots = new ArrayList<>();
    /// The running containers by name.
    private final TreeMap<String, Run> running = new TreeMap<>();
    /// The names of the containers whose tasks were shut down since the last rest.
    private final TreeSet<String> shutDown = new TreeSet<>();
    /// The runs since then that began only because the order to stop was still on its way.
    public final List<Run> startedLate = new ArrayList<>();
    /// The exceptions of the present operations, for containers that start later.
    private final List<Allowance> exceptions = new ArrayList<>();

    public MaintenanceOracle(ClusterWorld world, Consumer<String> log) {
        this.world = world;
        this.log = log;
    }

    public List<Run> running() {
        return List.copyOf(running.values());
    }

    public List<ExpectedSlot> slots() {
        return List.copyOf(slots);
    }

    public List<ExpectedSlot> slotsOf(Workload service) {
        return slots.stream().filter(slot -> slot.service == service).toList();
    }

    public ExpectedSlot slot(Workload service, String name) {
        return slotsOf(service).stream().filter(slot -> slot.name.equals(name)).findFirst()
                .orElseGet(() -> {
                    slots.add(new ExpectedSlot(service, name));
                    return slots.getLast();
                });
    }

    /// Allows an exception for the slots that run on a host, from now until the next rest. It also
    /// holds for those at home there, and those whose end the managers may not know yet.
    public void allow(SimHost host, Consumer<ExpectedSlot> exception) {
        Allowance allowance = new Allowance(host, exception);
        exceptions.add(allowance);
        running.values().forEach(allowance::apply);
        events.stream().filter(event -> event.atMs > world.ms() - REACTION_MS).map(Event::run)
                .forEach(allowance::apply);
        renewExceptions();
    }

    /// Extends the exceptions to the slots that an operation has added or revived since.
    public void renewExceptions() {
        for (Allowance allowance : exceptions) {
            Optional<SimHost> host = Optional.of(allowance.host);
            for (ExpectedSlot slot : slots) {
                boolean atHome = slot.runs != Runs.NEVER && slot.mayHaveDataOn(allowance.host);
                if (atHome || slot.nextHost.equals(host)) {
                    allowance.exception.accept(slot);
                }
            }
        }
    }

    /// Allows the replacement of those running containers of a slot that `which` selects.
    public void allowReplacement(ExpectedSlot slot, Predicate<Run> which) {
        runsOf(slot).stream().filter(which).forEach(run -> slot.replaced.add(run.container.name()));
    }

    private List<Run> runsOf(ExpectedSlot slot) {
        return running.values().stream().filter(run -> run.slot == slot).toList();
    }

    /// Notes where a slot's next container is to start. The first permission gives it its home.
    public void onTask(Task task) {
        if (task.shouldStop()) {
            String name = task.containerName();
            boolean endsRun = shutDown.add(name) && running.containsKey(name);
            if (endsRun && mayYieldToOld(running.get(name))) {
                running.get(name).slot.replaced.add(name);
            }
            return;
        }
        if (task.state() == TaskState.RUNNING && running.containsKey(task.containerName())) {
            onReportedRunning(running.get(task.containerName()));
        }
        if (task.state().after(TaskState.STARTING) || running.containsKey(task.containerName())) {
            return;
        }
        slotOf(task.serviceId().text(), task.containerName()).ifPresent(slot -> {
            slot.nextHost = world.hosts().stream()
                    .filter(host -> task.nodeId().equals(Optional.of(host.node))).findFirst();
            slot.nextMayStart = task.desiredState().after(TaskState.READY);
            if (slot.nextMayStart && slot.home.isEmpty() && slot.service.local()) {
                slot.nextHost.filter(slot::mayBeAtHomeOn).ifPresent(slot::settleOn);
            }
            renewExceptions();
        });
    }

    /// A host has found for a task that it has the same files as the slot's home.
    public void onSameFiles(Task task, SimHost host) {
        slotOf(task.serviceId().text(), task.containerName())
                .filter(slot -> slot.service.followsSameFiles() && slot.displaced())
                .ifPresent(slot -> slot.mayMoveTo(host));
        renewExceptions();
    }

    private void onReportedRunning(Run run) {
        if (run.slot.possibleHomes.contains(run.host.number)) {
            run.slot.onArrival(run.host);
            renewExceptions();
        }
    }

    /// Lets the program of a container fail. One that is being stopped uses up no attempt.
    public void crash(Run run) {
        run.host.engine.kill(run.container.name());
        run.host.wakeAgent();
        end(run, "crashes");
        if (isStopping(run)) {
            onInterruption(run);
            return;
        }
        // Without its engine, a node cannot tell a crash from the engine's own doing.
        boolean unexplained = world.ms() < run.host.engine.downUntil;
        run.slot.onFailure(world.ms(), run.isDisplaced() || unexplained);
        if (run.slot.lost && run.isDisplaced()) {
            run.slot.unseenFailures.add(run.host);
        }
    }

    /// Compares a host's containers with those that were seen last.
    public void observe(SimHost host) {
        List<String> names = host.engine.running("");
        for (Run run : running()) {
            if (run.host == host && !names.contains(run.container.name())) {
                onEnd(run);
            }
        }
        for (String name : names) {
            if (!running.containsKey(name)) {
                runOf(host, host.engine.find(name).orElseThrow()).ifPresent(this::onStart);
            }
        }
    }

    private Optional<Run> runOf(SimHost host, Container container) {
        String id = container.labels().get("com.docker.swarm.service.id");
        return slotOf(id, container.name()).map(slot -> new Run(slot, host, container));
    }

    /// Returns the slot of a task that asks the user to choose a copy of its volume. That is right
    /// only for a pinned job or single replica without a home, whose volume is on several hosts.
    public ExpectedSlot onQuestion(Task task) {
        ExpectedSlot slot = slotOf(task.serviceId().text(), task.containerName()).orElseThrow();
        Workload service = slot.service;
        long copies = world.hosts().stream()
                .filter(host -> host.engine.volumes().names().contains(service.name())).count();
        boolean isSingle = service.job() || service.slots(0) == 1;
        Violation.unless(service.pinned() && isSingle && !slot.hasHome() && copies > 1,
                slot.name + " waits for a choice without a reason");
        return slot;
    }

    private Optional<ExpectedSlot> slotOf(String serviceId, String containerName) {
        return services.stream().filter(service -> service.id.equals(serviceId)).findFirst()
                .map(service -> slot(service, containerName.replaceFirst("\\.[^.]*$", "")));
    }

    private void onStart(Run run) {
        ExpectedSlot slot = run.slot;
        note(run, "starts");
        if (shutDown.contains(run.container.name())) {
            startedLate.add(run);
        }
        checkDeadlines();
        boolean endIsUnknown = slot.lost && slot.service.restarts();
        Violation.unless(slot.runs != Runs.NEVER || endIsUnknown || !run.current(),
                run + " runs again after it has finished");
        Violation.unless(world.ms() >= slot.startFrom, run + " starts before its restart delay");
        if (slot.isAwayOn(run.host) || !slot.mayBeAtHomeOn(run.host)) {
            Violation.unless(slot.mayLeave(world.ms()), run + " starts without its data");
            slot.onStartAway(run.host);
        } else if (slot.service.local()) {
            slot.settleOn(run.host);
        }
        if (slot.service.hasOneVolume()) {
            slotsOf(slot.service).stream().filter(other -> other != slot && other.isScaledAway())
                    .forEach(other -> other.yieldHome(run.host));
        }
        if (slot.nextHost.equals(Optional.of(run.host))) {
            slot.nextHost = Optional.empty();
        }
        exceptions.forEach(allowance -> allowance.apply(run));
        running.values().forEach(other -> checkOverlap(run, other));
        boolean besideOld = runsOf(slot).stream()
                .anyMatch(other -> !other.current() && other.wasHealthy());
        slot.service.update.onStart(run, besideOld, world.ms());
        // Either of two tasks may survive if a host returns while its task is being replaced.
        boolean races = runsOf(slot).stream().anyMatch(Run::isDisplaced);
        if (races || slot.updated && (!run.current() || slot.service.broken())) {
            slot.replaced.add(run.container.name());
        }
        running.put(run.container.name(), run);
        slot.onStart(run.host);
        slot.dropStartBounds();
    }

    private void checkOverlap(Run run, Run other) {
        ExpectedSlot slot = run.slot;
        if (other.slot == slot) {
            Violation.unless(mayStop(other) || mayStop(run) || !run.current(),
                    run + " doubles " + other);
            Violation.unless(slot.service.data == Workload.Data.NONE || slot.service.startsFirst()
                    || slot.lost && other.host != run.host, run + " writes beside " + other);
        } else if (other.slot.service.removed) {
            List<String> both = List.of(run.container.name(), other.container.name());
            SimVolumes volumes = run.host.engine.volumes();
            for (String volume : volumes.names()) {
                Violation.unless(!volumes.writing(volume).stream().map(SimVolumes.Writer::container)
                        .toList().containsAll(both),
                        run + " shares its volume with the removed " + other);
            }
        }
    }

    private void onEnd(Run run) {
        ExpectedSlot slot = run.slot;
        if (run.is(container -> container.finished)) {
            end(run, "completes");
            if (isStopping(run)) {
                slot.mayFinish();
            } else if (run.current()) {
                slot.runs = Runs.NEVER;
            }
        } else {
            end(run, "stops");
            Violation.unless(mayStop(run), run + " is stopped without a reason");
            boolean hasSuccessor = runsOf(slot).stream()
                    .anyMatch(other -> other.current() || other.wasHealthy() && !isStopping(other));
            if (!hasSuccessor) {
                slot.service.update.onStop(run, world.ms());
            }
            onInterruption(run);
        }
    }

    private boolean isStopping(Run run) {
        return shutDown.contains(run.container.name()) || run.is(container -> container.stopping);
    }

    /// This counts at the order to stop: the next attempt may replace the old task before the end.
    private boolean mayYieldToOld(Run run) {
        ExpectedSlot slot = run.slot;
        boolean oldOneStays = runsOf(slot).stream().anyMatch(other -> other != run
                && slot.replaced.contains(other.container.name()) && !isStopping(other));
        return oldOneStays && slot.closed.contains(run.host.number);
    }

    private boolean mayStop(Run run) {
        ExpectedSlot slot = run.slot;
        return slot.service.removed || slot.surplus || slot.replaced.contains(run.container.name())
                || run.isDisplaced() || mayYieldToOld(run);
    }

    /// A task with the restart condition `none` is not repeated when it has lost its host. Only a
    /// global service returns with the host.
    private void onInterruption(Run run) {
        ExpectedSlot slot = run.slot;
        if (slot.service.restarts() || !run.isDisplaced()) {
            return;
        }
        if (!run.current()) {
            slot.finishedBefore = true;
            if (slot.mayStayOutdated) {
                slot.mayFinish();
            }
            return;
        }
        slot.mayStayOutdated |= slot.updated;
        if (slot.replaced.contains(run.container.name())) {
            slot.mayFinish();
        } else if (!slot.returnsWithHost()) {
            slot.runs = Runs.NEVER;
        }
    }

    private void end(Run run, String verb) {
        running.remove(run.container.name());
        note(run, verb);
    }

    private void note(Run run, String verb) {
        events.add(new Event(world.ms(), run, verb));
        log.accept("    " + events.getLast().text());
    }

    public void checkDeadlines() {
        for (ExpectedSlot slot : slots) {
            Violation.unless(world.ms() <= slot.startBy,
                    () -> slot.name + " is not replaced in time");
        }
    }

    /// Returns why the containers are not yet those that the user has asked for. An update that
    /// leaves an old container must say so: it is `paused`.
    public Optional<String> whyNotAtRest(Predicate<Workload> paused) {
        for (Run run : running()) {
            Workload service = run.slot.service;
            if (service.removed || service.ends() || runsOf(run.slot).size() > 1
                    || !run.current() && !(run.slot.mayStayOutdated && paused.test(service))) {
                return Optional.of(run + " still runs");
            }
        }
        return services.stream().filter(service -> !service.removed && !isComplete(service))
                .findFirst().map(service -> service.name() + " has too few or too many containers");
    }

    private boolean isComplete(Workload service) {
        List<ExpectedSlot> filled = running.values().stream().map(Run::slot)
                .filter(slot -> slot.service == service).toList();
        long finished = slotsOf(service).stream()
                .filter(slot -> slot.runs != Runs.MUST && !filled.contains(slot)).count();
        long wanted = service.slots(world.hosts().size());
        return filled.size() <= wanted && filled.size() + finished >= wanted;
    }

    /// Ends all exceptions. A slot is now at home where it runs. If it has ended before it was
    /// reported from another host, its next start shows which of them counts.
    public void onRest() {
        slots.stream().filter(slot -> slot.runs == Runs.MAY)
                .forEach(slot -> slot.runs = Runs.NEVER);
        for (Run run : running.values()) {
            run.slot.runs = Runs.MUST;
            if (run.slot.service.local()) {
                run.slot.settleOn(run.host);
            }
        }
        slots.removeIf(slot -> slot.service.removed);
        slots.forEach(ExpectedSlot::onRest);
        shutDown.clear();
        startedLate.clear();
        exceptions.clear();
        events.clear();
    }
}
