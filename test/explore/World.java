package explore;

import explore.Container.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;
import swarm.core.model.Version;
import swarm.core.planner.Action;
import swarm.core.planner.Action.Step;
import swarm.core.planner.Facts;
import swarm.core.planner.Facts.NodeState;
import swarm.core.planner.Facts.Stage;
import swarm.core.planner.Home;
import swarm.core.planner.Planner;
import swarm.core.planner.Policy;
import swarm.core.planner.Relocation;
import swarm.core.planner.SlotPlan;
import swarm.core.planner.SlotPlan.Candidate;
import swarm.core.planner.Transition;

/// One slot with its nodes and containers. An [Event] changes a copy; the fields hold values.
///
/// Renaming keeps the number of worlds finite. After each step the slot's version is called OWN,
/// a task is named after its role, and the stopping tasks of a node are one.
final class World {
    static final Version OWN = new Version(1);
    static final Version OTHER = new Version(2);
    private static final List<NodeId> NODES =
            List.of(new NodeId("node1"), new NodeId("node2"), new NodeId("node3"));
    private static final TaskId CURRENT = new TaskId("current");
    private static final TaskId CANDIDATE = new TaskId("candidate");
    private static final TaskId CREATED = new TaskId("created");
    private static final TaskId DROPPED = new TaskId("dropped");

    final Setup setup;
    final Ledger ledger;
    SlotPlan slot;
    Policy own;
    Policy other;
    Container current = Container.NONE;
    Container candidate = Container.NONE;
    /// The last current task of a vacant slot, if it has exited by itself.
    Container former = Container.NONE;
    /// A candidate that was dropped before its exit with 0 was known.
    Container dropped = Container.NONE;
    /// For each node, the stage of a task that was shut down. It runs until it reports its end.
    List<Stage> leftovers;
    List<NodeState> states;
    boolean wanted = true;
    boolean held;
    boolean homeWaitOver;

    World(Setup setup) {
        this.setup = setup;
        ledger = new Ledger();
        slot = SlotPlan.empty(OWN);
        own = setup.first();
        other = setup.second();
        leftovers = nodes().stream().map(_ -> Stage.ABSENT).toList();
        states = nodes().stream().map(_ -> NodeState.UP).toList();
    }

    World(World from) {
        setup = from.setup;
        ledger = new Ledger(from.ledger);
        slot = from.slot;
        own = from.own;
        other = from.other;
        current = from.current;
        candidate = from.candidate;
        former = from.former;
        dropped = from.dropped;
        leftovers = from.leftovers;
        states = from.states;
        wanted = from.wanted;
        held = from.held;
        homeWaitOver = from.homeWaitOver;
    }

    /// Returns the values that tell this world from others. No field may be missing.
    Object[] parts() {
        return new Object[] {slot, own, other, current, candidate, former, leftovers, states,
                wanted, held, homeWaitOver, ledger.work, ledger.otherWork, ledger.failures,
                ledger.delayed, ledger.rows, ledger.moved, ledger.copy, dropped};
    }

    List<NodeId> nodes() {
        return NODES.subList(0, setup.nodes());
    }

    NodeState state(NodeId node) {
        return states.get(NODES.indexOf(node));
    }

    Stage leftover(NodeId node) {
        return leftovers.get(NODES.indexOf(node));
    }

    boolean reports(NodeId node) {
        return !state(node).isLost();
    }

    /// Returns the stored home, or null.
    NodeId home() {
        return slot.home().map(Home::node).orElse(null);
    }

    Optional<Relocation> relocation() {
        return slot.home().flatMap(Home::relocation);
    }

    /// Returns whether the candidate was created to fetch the data for the move in progress.
    boolean candidateFetches() {
        return candidate.exists() && relocation().flatMap(Relocation::task).isPresent();
    }

    /// Ends the candidate of a move that something else has overtaken.
    void interruptFetch() {
        if (candidateFetches()) {
            candidate = candidate.at(Stage.CANCELLED);
        }
    }

    /// Stores a move that takes the data along.
    void relocate(NodeId target) {
        Home home = slot.home().orElseThrow();
        slot = new SlotPlan(slot.version(), slot.turn(), slot.current(), slot.candidate(),
                slot.phase(), slot.attempts(), Optional.of(new Home(home.node(), home.moved(),
                        Optional.empty(),
                        Optional.of(new Relocation(target, Optional.empty(), false)))));
    }

    Policy policy(Container task) {
        return task.isNew() ? other : own;
    }

    void set(NodeId node, NodeState state) {
        states = replaced(states, node, state);
        homeWaitOver &= !node.equals(home()) || state == NodeState.GONE;
    }

    void setLeftover(NodeId node, Stage stage) {
        leftovers = replaced(leftovers, node, stage);
    }

    private static <T> List<T> replaced(List<T> values, NodeId node, T value) {
        List<T> next = new ArrayList<>(values);
        next.set(NODES.indexOf(node), value);
        return List.copyOf(next);
    }

    /// Counts restarts of an agent, or with a negative number attempts that leave their window.
    void addAttempts(long count) {
        slot = new SlotPlan(slot.version(), slot.turn(), slot.current(), slot.candidate(),
                slot.phase(), slot.attempts() + count, slot.home());
    }

    Action action() {
        return planner(slot).decide();
    }

    Planner planner(SlotPlan stored) {
        return new Planner(stored, facts(stored));
    }

    private Facts facts(SlotPlan stored) {
        Map<NodeId, NodeState> nodes = new TreeMap<>();
        nodes().forEach(node -> nodes.put(node, state(node)));
        List<Facts.Task> stopping = new ArrayList<>();
        for (NodeId node : nodes()) {
            if (leftover(node) != Stage.ABSENT) {
                stopping.add(new Facts.Task(leftover(node), Optional.of(node)));
            }
        }
        Optional<NodeId> fixed = setup.global() ? Optional.of(NODES.getFirst()) : Optional.empty();
        boolean isLate = dropped.is(Stage.COMPLETE) && dropped.isNew() == stored.changesVersion();
        Optional<TaskId> lateResult = isLate ? Optional.of(DROPPED) : Optional.empty();
        return new Facts(new Facts.Demands(wanted, setup.job(), fixed, setup.startFirst(), held),
                own, stored.changesVersion() ? other : own, Optional.empty(), current.facts(),
                candidate.facts(), former.stage().mayRun() ? Facts.Task.ABSENT : former.facts(),
                lateResult, stopping, nodes, homeWaitOver);
    }

    /// Takes the planner's next step, as the leader would. A start has the given result.
    void step(Program result) {
        Step step = (Step) action();
        SlotPlan next = new Transition(facts(slot), () -> CREATED).apply(slot, step);
        Promises promises = new Promises(this);
        if (step == Step.START) {
            promises.onStart(result);
            candidate = candidate.at(Stage.STARTING).with(result);
        }
        if (step == Step.ADOPT_HOME) {
            interruptFetch();
        }
        TaskId nextCurrent = next.current().orElse(null);
        TaskId nextCandidate = next.candidate().map(Candidate::id).orElse(null);
        if (current.exists() && !CURRENT.equals(nextCurrent)) {
            promises.onCurrentShutDown();
            shutDown(current);
            former = current.hasExited() ? current.withRestarts(0) : Container.NONE;
        }
        if (nextCurrent != null || step == Step.RESET) {
            former = Container.NONE;
        }
        if (candidate.exists() && !CANDIDATE.equals(nextCurrent)
                && !CANDIDATE.equals(nextCandidate)) {
            promises.onCandidateShutDown();
            shutDown(candidate);
            if (candidate.program() == Program.EXIT_0 && !dropped.exists()) {
                dropped = candidate;
            }
        }
        if (DROPPED.equals(nextCandidate)) {
            promises.onRecalled(dropped);
        }
        promises.onStored(next, CANDIDATE.equals(nextCurrent));
        homeWaitOver &= Objects.equals(home(), next.home().map(Home::node).orElse(null));
        slot = renamed(next);
        current = task(nextCurrent, next);
        candidate = task(nextCandidate, next);
        boolean isOvertaken = dropped.isNew() ? !next.changesVersion()
                : CANDIDATE.equals(nextCurrent) || step == Step.RESET || next.phase().isFinished();
        if (isOvertaken || DROPPED.equals(nextCandidate)) {
            dropped = Container.NONE;
        }
        if (!next.version().equals(OWN)) {
            exchangeVersions();
        }
    }

    private void shutDown(Container task) {
        if (task.stage().mayRun()) {
            setLeftover(task.node(), Stage.RUNNING);
        }
    }

    private Container task(TaskId id, SlotPlan next) {
        if (id == null) {
            return Container.NONE;
        }
        if (id.equals(DROPPED)) {
            return dropped;
        }
        if (id.equals(CREATED)) {
            return Container.NONE.at(Stage.PENDING)
                    .asNew(next.candidate().orElseThrow().version().equals(OTHER));
        }
        return id.equals(CURRENT) ? current : candidate;
    }

    private SlotPlan renamed(SlotPlan next) {
        Optional<Home> home = next.home().map(old -> new Home(old.node(), old.moved(),
                old.claimant(), old.relocation().map(move -> renamed(move, next))));
        if (next.current().isPresent() && home.flatMap(Home::claimant).equals(next.current())) {
            home = Optional.of(home.orElseThrow().withClaimant(Optional.of(CURRENT)));
        }
        return new SlotPlan(OWN, next.turn(), next.current().map(_ -> CURRENT),
                next.candidate().map(task -> new Candidate(CANDIDATE, task.version())),
                next.phase(), next.attempts(), home);
    }

    private static Relocation renamed(Relocation move, SlotPlan next) {
        boolean isCandidate = move.task().equals(next.candidate().map(Candidate::id));
        return move.withTask(
                move.task().map(_ -> isCandidate ? CANDIDATE : DROPPED));
    }

    private void exchangeVersions() {
        Promises.check(!slot.hasTurn() && !candidate.exists(), "an update is done twice");
        Policy previous = own;
        own = other;
        other = previous;
        held = false;
        current = current.asNew(current.exists() && !current.isNew());
    }
}
