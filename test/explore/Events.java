package explore;

import explore.Container.Program;
import explore.Event.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import swarm.core.model.NodeId;
import swarm.core.model.RestartPolicy.Condition;
import swarm.core.model.SlotRoles;
import swarm.core.planner.Action.Step;
import swarm.core.planner.Action.Wait;
import swarm.core.planner.Facts.NodeState;
import swarm.core.planner.Facts.Stage;
import swarm.core.planner.Policy;
import swarm.core.planner.Policy.Data;
import swarm.core.planner.SlotPlan;
import swarm.core.planner.Turn;

/// Lists all that can happen to a slot. Any possible event may be the next, so reports come late,
/// timers end in any order, and much may change between two steps of the planner.
final class Events {
    static final Event PLAN = new Event(Kind.WORK, "the planner acts",
            w -> w.action() instanceof Step, w -> w.step(Program.ALIVE));

    private final List<Event> all = new ArrayList<>(List.of(PLAN));

    private Events() {
    }

    static List<Event> of(Setup setup) {
        Events events = new Events();
        events.program("the task", w -> w.current, (w, task) -> w.current = task);
        events.program("the candidate", w -> w.candidate, (w, task) -> w.candidate = task);
        events.preparation();
        events.copy();
        events.timers();
        events.commands();
        for (NodeId node : new World(setup).nodes()) {
            events.tasksOn(node);
            if (!setup.global() || node.text().equals("node1")) {
                events.host(node);
                events.commandsFor(node);
            }
        }
        return events.all;
    }

    private void add(Kind kind, String name, Predicate<World> possible, Consumer<World> effect) {
        all.add(new Event(kind, name, possible, effect));
    }

    private void program(String name, Function<World, Container> task,
            BiConsumer<World, Container> store) {
        add(Kind.WORK, name + " is reported", w -> hasNews(task.apply(w), w),
                w -> store.accept(w, report(task.apply(w), w)));
        Predicate<World> alive = w -> task.apply(w).isAlive();
        add(Kind.EXIT, name + " exits with 0", alive,
                w -> store.accept(w, task.apply(w).with(Program.EXIT_0)));
        add(Kind.EXIT, name + " crashes", alive,
                w -> store.accept(w, task.apply(w).with(Program.EXIT_1)));
        add(Kind.REBOOT, name + " ends in a reboot", alive,
                w -> store.accept(w, task.apply(w).with(Program.KILLED)));
    }

    private static boolean hasNews(Container task, World w) {
        return (!task.is(task.trueStage()) || task.restarts() > 0) && w.reports(task.node());
    }

    private static Container report(Container task, World w) {
        Container known = task.at(task.trueStage());
        new Promises(w).onReport(known);
        w.addAttempts(task.restarts());
        w.homeWaitOver &= !(task.isAlive() && task.node().equals(w.home()));
        return known.withRestarts(0);
    }

    private void preparation() {
        Predicate<World> prepares = w -> pulls(w) && !w.candidateFetches();
        add(Kind.WORK, "the candidate is prepared", prepares, stage(Stage.PREPARED));
        add(Kind.REJECTION, "the candidate is rejected",
                prepares.or(w -> w.candidate.is(Stage.PREPARED)), stage(Stage.REJECTED));
        add(Kind.REJECTION, "the candidate is started, and cannot start",
                w -> w.candidate.node() != null && w.action() == Step.START,
                w -> w.step(Program.CANNOT_START));
        add(Kind.ROOM, "the candidate needs the port of the task",
                prepares.and(w -> w.candidate.node().equals(w.current.node())),
                stage(Stage.BLOCKED));
        add(Kind.WORK, "the port is free", w -> w.candidate.is(Stage.BLOCKED) && !w.current.exists()
                && w.leftover(w.candidate.node()) == Stage.ABSENT, stage(Stage.PREPARED));
        Predicate<World> refusable = w -> w.candidate.is(Stage.PENDING) && isRefusable(w);
        add(Kind.WORK, "no node may have the candidate", refusable.and(w -> !fits(w.slot, w)),
                stage(Stage.REFUSED));
        add(Kind.ROOM, "no node has room for the candidate", refusable, stage(Stage.REFUSED));
        Predicate<World> refused = w -> w.candidate.is(Stage.REFUSED);
        add(Kind.WORK, "the turn is no longer the obstacle", refused.and(w -> !isRefusable(w)),
                stage(Stage.PENDING));
        add(Kind.ROOM, "there is room again", refused, stage(Stage.PENDING));
    }

    private static Consumer<World> stage(Stage stage) {
        return w -> w.candidate = w.candidate.at(stage);
    }

    private static boolean pulls(World w) {
        return w.candidate.is(Stage.PREPARING) && w.reports(w.candidate.node());
    }

    /// The leader lets the target fetch the volumes only while the planner waits for that.
    private void copy() {
        Predicate<World> pulls = w -> pulls(w) && w.candidateFetches();
        Predicate<World> receives = w -> w.candidate.is(Stage.RECEIVING);
        add(Kind.WORK, "the candidate asks for the data", pulls, stage(Stage.RECEIVING));
        add(Kind.REJECTION, "the copy fails", pulls.or(receives), stage(Stage.REJECTED));
        add(Kind.WORK, "the copy is whole", receives.and(w -> w.action() == Wait.FOR_COPY), w -> {
            new Promises(w).onCopied();
            w.candidate = w.candidate.at(Stage.PREPARED);
        });
    }

    private static boolean isRefusable(World w) {
        return w.candidateFetches()
                || w.slot.hasTurn() && fits(w.slot.onTurn(new Turn.None()), w);
    }

    private static boolean fits(SlotPlan slot, World w) {
        return w.nodes().stream().anyMatch(node -> takes(node, slot, w));
    }

    private static boolean takes(NodeId node, SlotPlan slot, World w) {
        return w.state(node) == NodeState.UP && w.planner(slot).mayRunOn(node);
    }

    private void timers() {
        add(Kind.TIME, "the restart delay ends",
                w -> w.ledger.delayed || w.slot.phase() == SlotRoles.Phase.DELAYED, w -> {
                    w.slot = w.slot.onDelayOver();
                    w.ledger.delayed = false;
                });
        Predicate<World> awaitsHome = w -> w.home() != null && !w.homeWaitOver
                && (w.own.data() == Data.LOCAL || w.other.data() == Data.LOCAL);
        Predicate<World> homeIsVacant = w -> !w.home().equals(w.current.node());
        add(Kind.TIME, "the wait for the home ends",
                awaitsHome.and(w -> w.state(w.home()) == NodeState.GONE
                        || w.state(w.home()) == NodeState.PAUSED && homeIsVacant.test(w)),
                w -> w.homeWaitOver = true);
        add(Kind.ROOM, "the home stays full for the wait",
                awaitsHome.and(homeIsVacant).and(w -> w.candidate.is(Stage.PENDING)),
                w -> w.homeWaitOver = true);
        add(Kind.TIME, "the updater releases restarts", w -> w.held, w -> w.held = false);
        add(Kind.EXIT, "an attempt leaves the window", w -> w.ledger.failures > 0, w -> {
            w.addAttempts(-1);
            w.ledger.failures--;
        });
        add(Kind.AGENT, "the agent restarts the task", Events::agentMayRestart,
                w -> w.current = w.current.with(Program.ALIVE)
                        .withRestarts(w.own.limitsAttempts() ? w.current.restarts() + 1 : 0));
    }

    private static boolean agentMayRestart(World w) {
        Container task = w.current;
        boolean due = task.program() == Program.EXIT_1 && !w.own.runsOnce()
                || task.program() == Program.EXIT_0 && w.own.restart() == Condition.ANY;
        boolean allowed = !w.own.limitsAttempts()
                || w.slot.attempts() + task.restarts() < w.own.maxAttempts();
        return due && allowed && !w.setup.job() && task.stage().mayRun() && !w.reports(task.node());
    }

    private void commands() {
        turn(Kind.UPDATE, "update", new Turn.Update(World.OTHER));
        add(Kind.UPDATE, "the update is taken back", w -> w.slot.changesVersion(),
                w -> w.slot = w.slot.onTurn(new Turn.None()));
        add(Kind.REBALANCE, "the rebalance is taken back",
                w -> w.slot.turn() instanceof Turn.Rebalance,
                w -> w.slot = w.slot.onTurn(new Turn.None()));
        add(Kind.HOLD, "the updater holds restarts", w -> !w.held, w -> w.held = true);
        add(Kind.SCALE, "scale down", w -> w.wanted, w -> w.wanted = false);
        add(Kind.SCALE, "scale up", w -> !w.wanted, w -> w.wanted = true);
        add(Kind.LABEL, "set the data label",
                w -> w.setup.label() != w.setup.first().data() && w.own.data() != w.setup.label(),
                Events::label);
    }

    /// A new turn asks for another run, unless the candidate of an earlier one is still there.
    private void turn(Kind kind, String name, Turn turn) {
        add(kind, name, w -> w.wanted && !w.slot.turn().equals(turn), w -> {
            w.slot = w.slot.onTurn(turn);
            if (!w.candidate.isNew()) {
                w.ledger.otherWork = Ledger.Work.DUE;
                w.dropped = w.dropped.isNew() ? Container.NONE : w.dropped;
            }
        });
    }

    private static void label(World w) {
        Data data = w.setup.label();
        w.own = new Policy(data, w.own.restart(), w.own.maxAttempts(), w.own.excluded());
        w.other = new Policy(data, w.other.restart(), w.other.maxAttempts(), w.other.excluded());
    }

    private void tasksOn(NodeId node) {
        add(Kind.WORK, "the candidate is placed on " + node,
                w -> w.candidate.is(Stage.PENDING) && takes(node, w.slot, w),
                w -> w.candidate = w.candidate.on(node).at(Stage.PREPARING));
        add(Kind.WORK, "the old task on " + node + " ends",
                w -> w.leftover(node) != Stage.ABSENT && w.reports(node),
                w -> reportEnd(node, w));
        add(Kind.SLOW_STOP, "the old task on " + node + " is overdue",
                w -> w.leftover(node) == Stage.RUNNING, w -> w.setLeftover(node, Stage.OVERDUE));
    }

    private static void reportEnd(NodeId node, World w) {
        w.setLeftover(node, Stage.ABSENT);
        if (node.equals(w.dropped.node())) {
            w.dropped = w.dropped.at(w.dropped.trueStage());
        }
        if (node.equals(w.former.node())) {
            w.former = w.former.at(w.former.trueStage());
            new Promises(w).onLateReport(w.former);
        }
    }

    /// A new leader begins a wait again: a node also goes from GONE to DOWN, and drains again.
    private void host(NodeId node) {
        change(Kind.GAP, node, "is down", state -> state != NodeState.DOWN, NodeState.DOWN);
        change(Kind.TIME, node, "stays down", state -> state == NodeState.DOWN, NodeState.GONE);
        change(Kind.GAP, node, "is back", NodeState::isLost, NodeState.UP);
        change(Kind.DRAIN, node, "is drained", state -> state != NodeState.DRAINING,
                NodeState.DRAINING);
        change(Kind.TIME, node, "stays drained", state -> state == NodeState.DRAINING,
                NodeState.DRAINED);
        change(Kind.DRAIN, node, "is active", NodeState::isDrained, NodeState.UP);
        change(Kind.PAUSE, node, "is paused", state -> state != NodeState.PAUSED, NodeState.PAUSED);
        change(Kind.PAUSE, node, "is resumed", state -> state == NodeState.PAUSED, NodeState.UP);
    }

    private void change(Kind kind, NodeId node, String name, Predicate<NodeState> from,
            NodeState to) {
        add(kind, node + " " + name, w -> from.test(w.state(node)), w -> w.set(node, to));
    }

    private void commandsFor(NodeId node) {
        add(Kind.REBALANCE, "rebalance to " + node,
                w -> !w.slot.hasTurn() && w.current.exists() && !node.equals(w.current.node()),
                w -> w.slot = w.slot.onTurn(new Turn.Rebalance(node)));
        add(Kind.MOVE, "move to " + node, w -> w.own.hasHome(), w -> {
            w.interruptFetch();
            w.slot = w.slot.onMove(node);
            w.homeWaitOver = false;
            w.ledger.rows = node;
            w.ledger.moved = true;
        });
        add(Kind.COPY, "move to " + node + " with the data", w -> mayCopyTo(node, w), w -> {
            w.relocate(node);
            w.ledger.rows = w.ledger.rows == null ? w.home() : w.ledger.rows;
        });
        if (node.text().equals("node1")) {
            add(Kind.CONSTRAINT, "the slot's version excludes node1", w -> !w.own.excludes(node),
                    w -> w.own = excluding(w.own, List.of(node)));
            add(Kind.CONSTRAINT, "the other version excludes node1", w -> !w.other.excludes(node),
                    w -> w.other = excluding(w.other, List.of(node)));
            add(Kind.CONSTRAINT, "node1 meets all constraints",
                    w -> w.own.excludes(node) || w.other.excludes(node), w -> {
                        w.own = excluding(w.own, List.of());
                        w.other = excluding(w.other, List.of());
                    });
        }
    }

    /// The API refuses other moves, or makes them without a copy.
    private static boolean mayCopyTo(NodeId node, World w) {
        boolean isLive = w.wanted && !w.slot.phase().isFinished() && w.relocation().isEmpty();
        boolean hasSource = w.own.hasHome() && w.home() != null && w.reports(w.home());
        boolean isThere = node.equals(w.home()) || node.equals(w.current.node());
        return isLive && hasSource && !isThere && w.state(node) == NodeState.UP;
    }

    private static Policy excluding(Policy policy, List<NodeId> nodes) {
        return new Policy(policy.data(), policy.restart(), policy.maxAttempts(), nodes);
    }
}
