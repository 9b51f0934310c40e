package explore;

import static swarm.core.scheduler.LeaderFixture.spec;

import explore.Rollout.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.orchestrator.LeaderFixtures;
import swarm.core.scheduler.LeaderFixture;

/// Lists all that can happen to a [Rollout], and plays it with all loops of a leader. Each event
/// has a new leader: the store is the whole state, and timers end only when an event passes time.
final class RolloutEvents {
    private static final int VERSIONS_MAX = 3;
    /// Longer than the default monitoring time and restart delay.
    private static final long WHILE_MS = 6_000;
    private static final NodeId TROUBLED = Rollout.NODES.getLast();

    enum Cause { WORK, TIME, USER, FAULT }

    record Event(String name, Cause cause, Predicate<Rollout> possible, Consumer<Rollout> effect) {
        /// The first possible event that is calm happens if nothing else does.
        boolean isCalm() {
            return cause == Cause.WORK || cause == Cause.TIME;
        }

        boolean isTrouble() {
            return cause == Cause.FAULT;
        }
    }

    final List<Event> all = new ArrayList<>();
    private final LeaderFixture leader = LeaderFixtures.all();
    private final String setup;
    /// Whether a node does all its work in one event, which leaves far fewer states.
    private final boolean isBrisk;

    RolloutEvents(String setup, boolean isBrisk) {
        this.setup = setup;
        this.isBrisk = isBrisk;
        for (NodeId node : Rollout.NODES) {
            all.add(new Event(node + " works", Cause.WORK, w -> due(w, node).isPresent(),
                    w -> work(w, due(w, node).orElseThrow())));
        }
        all.add(new Event("time passes", Cause.TIME, _ -> true, this::passTime));
        for (Kind kind : Kind.values()) {
            String name = kind.name().toLowerCase(Locale.ROOT);
            if (kind != Kind.EXITS || setup.contains("on-failure")) {
                command("release " + name, _ -> true,
                        w -> leader.update(w.service().id(), specOf(name + w.versions)));
            }
        }
        command("roll back", w -> w.service().previousSpec().isPresent(), this::rollBack);
        faults();
    }

    /// Returns the service after its first tasks have failed, or have served.
    Rollout first() {
        Rollout.NODES.forEach(node -> leader.node(node.text()));
        leader.configure(0);
        leader.service("app", specOf(setup.contains("never-worked") ? "crashes1" : "good1"));
        Rollout world = new Rollout(setup, leader.view);
        for (NodeId node : Rollout.NODES) {
            while (due(world, node).isPresent()) {
                work(world, due(world, node).orElseThrow());
                world.view = leader.view;
            }
        }
        return once(new Event("", Cause.TIME, _ -> true, this::passTime), world);
    }

    Rollout after(Event event, Rollout before) {
        leader.view = before.view;
        leader.events.clear();
        leader.elect();
        Rollout world = once(event, before);
        while (isBrisk && event.cause == Cause.WORK && event.possible.test(world)
                && world.tasks().stream().noneMatch(task -> task.state() == TaskState.STARTING)) {
            world = once(event, world);
        }
        return world;
    }

    private Rollout once(Event event, Rollout before) {
        Rollout world = new Rollout(before);
        world.troubles += event.isTrouble() ? 1 : 0;
        event.effect.accept(world);
        world.view = leader.view;
        RolloutPromises.onEvent(before, world, event.isTrouble());
        return world;
    }

    private ServiceSpec specOf(String image) {
        boolean pinned = setup.contains("pinned");
        return spec("app", """
                'Mode':{%s},'Labels':{%s},'TaskTemplate':{'ContainerSpec':{'Image':'%s'},
                'Placement':{'MaxReplicas':%d},'RestartPolicy':{'Condition':'%s'}},
                'UpdateConfig':{'Parallelism':1,'Order':'%s','FailureAction':'%s'},
                'RollbackConfig':{'Parallelism':1}""".formatted(
                setup.contains("global") ? "'Global':{}" : "'Replicated':{'Replicas':2}",
                pinned ? "'swarm.data':'pinned'" : "", image,
                setup.contains("one-per-node") ? 1 : 0,
                setup.contains("on-failure") ? "on-failure" : "any",
                setup.contains("start-first") ? "start-first" : "stop-first",
                setup.contains("rollback") ? "rollback" : "pause"));
    }

    private void command(String name, Predicate<Rollout> possible, Consumer<Rollout> effect) {
        all.add(new Event(name, Cause.USER, possible.and(w -> w.versions < VERSIONS_MAX), w -> {
            w.versions++;
            effect.accept(w);
        }));
    }

    private void rollBack(Rollout world) {
        int status = LeaderFixtures.ask(leader, "POST", "/services/app/update?rollback=previous"
                + "&version=" + world.service().version().index(),
                "{'Name':'app','TaskTemplate':{'ContainerSpec':{'Image':'i'}},'Mode':{'"
                + (world.service().isGlobal() ? "Global" : "Replicated") + "':{}}}").status();
        Promises.check(status == 200, "a rollback is refused");
    }

    private void faults() {
        Predicate<Rollout> usable = w -> w.isUsable(TROUBLED);
        all.add(new Event(TROUBLED + " is down", Cause.FAULT, usable,
                w -> leave(w, () -> leader.setStatus(TROUBLED, Node.State.DOWN))));
        all.add(new Event(TROUBLED + " is drained", Cause.FAULT, usable,
                w -> leave(w, () -> leader.setStatus(TROUBLED, Node.Availability.DRAIN))));
        all.add(new Event(TROUBLED + " is back", Cause.USER, usable.negate(), _ -> {
            leader.setStatus(TROUBLED, Node.State.READY);
            leader.setStatus(TROUBLED, Node.Availability.ACTIVE);
        }));
        for (int replica : Rollout.REPLICAS) {
            all.add(new Event("replica " + replica + " crashes", Cause.FAULT,
                    w -> w.serves(replica), w -> crash(w, replica)));
        }
    }

    /// A replica whose node leaves is no longer down for the update's sake.
    private static void leave(Rollout world, Runnable fault) {
        world.tasks().stream().filter(task -> !task.isHistory()
                        && task.nodeId().equals(Optional.of(TROUBLED)))
                .forEach(task -> world.takenDown.remove(Rollout.replica(task)));
        fault.run();
    }

    private void crash(Rollout world, int replica) {
        world.mayPause = true;
        world.serving().stream().filter(task -> Rollout.replica(task) == replica)
                .forEach(task -> report(world, task, TaskState.FAILED));
    }

    private void passTime(Rollout world) {
        world.tasks().stream().filter(Task::serves)
                .forEach(task -> world.served.add(Rollout.note(task)));
        leader.pass(WHILE_MS);
    }

    /// Returns the oldest task for which a node has something to do.
    private static Optional<Task> due(Rollout world, NodeId node) {
        if (world.node(node).down()) {
            return Optional.empty();
        }
        return world.tasks().stream().filter(task -> task.occupiesNode()
                        && task.nodeId().equals(Optional.of(node)))
                .filter(task -> task.shouldStop() || task.state().before(
                        task.mayStart() ? TaskState.RUNNING : TaskState.READY)).findFirst();
    }

    /// A program that exits is reported as starting first, so that a gap can hide its result.
    private void work(Rollout world, Task task) {
        Kind kind = Kind.of(Rollout.image(task));
        if (task.state() == TaskState.STARTING) {
            report(world, task, TaskState.COMPLETE);
        } else if (task.shouldStop()) {
            report(world, task, TaskState.SHUTDOWN);
        } else if (kind == Kind.MISSING) {
            report(world, task, TaskState.REJECTED);
        } else if (!task.mayStart()) {
            report(world, task, TaskState.READY);
        } else {
            report(world, task, kind == Kind.EXITS ? TaskState.STARTING : TaskState.RUNNING);
            if (kind == Kind.CRASHES) {
                report(world, task, TaskState.FAILED);
            }
        }
    }

    private void report(Rollout world, Task task, TaskState state) {
        RolloutPromises.onReport(world, task, state);
        leader.report(task, state);
    }
}
