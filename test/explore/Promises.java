package explore;

import explore.Container.Program;
import explore.Ledger.Work;
import java.util.Objects;
import swarm.core.model.NodeId;
import swarm.core.model.RestartPolicy.Condition;
import swarm.core.model.SlotRoles;
import swarm.core.planner.Action.Wait;
import swarm.core.planner.Facts.NodeState;
import swarm.core.planner.Facts.Stage;
import swarm.core.planner.Home;
import swarm.core.planner.Policy;
import swarm.core.planner.Policy.Data;
import swarm.core.planner.SlotPlan;
import swarm.core.planner.Turn;

/// The promises of the manual, checked whenever a program starts or is shut down, and at rest.
/// They call no method of the planner, and do not know which step it took. Of the stored slot they
/// read what a user is shown: its version, its turn, its result, and the nodes with its data.
final class Promises {
    /// A promise that does not hold.
    static final class Broken extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Broken(String message) {
            super(message);
        }

        Broken causedBy(Throwable cause) {
            initCause(cause);
            return this;
        }
    }

    private final World world;
    private final Setup setup;
    private final Ledger ledger;
    private final Policy own;
    private final Container current;
    private final Container candidate;

    Promises(World world) {
        this.world = world;
        setup = world.setup;
        ledger = world.ledger;
        own = world.own;
        current = world.current;
        candidate = world.candidate;
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new Broken(otherwise);
        }
    }

    void onStart(Program result) {
        Policy policy = world.policy(candidate);
        NodeId node = candidate.node();
        check(world.wanted, "a removed replica starts");
        check(candidate.isNew() == world.slot.changesVersion(), "the wrong version starts");
        check(!candidate.is(Stage.BLOCKED), "a program starts while its port is taken");
        check(world.state(node).keepsTasks() && isAllowed(node, policy),
                "a program starts on a node that may not have it");
        check((candidate.isNew() ? ledger.otherWork : ledger.work) == Work.DUE, "work is repeated");
        check(candidate.isNew() != world.dropped.isNew() || !hasSucceeded(world.dropped),
                "the work of a dropped task is repeated");
        check(candidate.isNew() || !ledger.delayed, "a restart delay is cut short");
        check(candidate.isNew() || !world.held, "a version restarts during its rollback");
        check(candidate.is(Stage.PREPARED) || !policy.runsOnce() && !candidate.isNew(),
                "a missing image can use up the only run, or replace a good version");
        if (world.slot.turn() instanceof Turn.Rebalance(NodeId target)) {
            check(node.equals(target) && !policy.hasHome(), "a rebalance moves the wrong way");
        }
        checkOverlap(policy);
        ledger.copy = null;
        if (policy.hasHome()) {
            openVolume(node, policy, result);
        }
        if (policy.runsOnce()) {
            endWork(candidate);
        }
    }

    private void checkOverlap(Policy policy) {
        boolean asked = setup.startFirst() && world.slot.hasTurn();
        for (NodeId node : world.nodes()) {
            boolean serves = current.isAlive() && node.equals(current.node());
            boolean stops = world.leftover(node) != Stage.ABSENT;
            if (world.state(node) == NodeState.DOWN && (serves || stops)) {
                check(!policy.hasData(), "two writers, one of them on a lost node");
                check(!setup.job(), "a job is repeated before its wait is over");
            } else if (world.reports(node)) {
                check(!policy.hasData() || !stops && (!serves || asked), "two writers");
                check(setup.startFirst() || !serves && world.leftover(node) != Stage.RUNNING,
                        "stop-first starts first");
            }
        }
    }

    private void openVolume(NodeId node, Policy policy, Program result) {
        assumeWritten(current);
        check(findsRowsOrMayLeave(node, policy), "a program starts on an empty volume");
        if (result == Program.ALIVE && ledger.rows == null) {
            ledger.rows = node;
        }
    }

    /// Nobody can know that a start has failed until its node reports that.
    private void assumeWritten(Container task) {
        boolean mayHaveRun = task.program() != Program.IDLE && !task.is(Stage.REJECTED);
        if (ledger.rows == null && mayHaveRun && world.policy(task).hasHome()) {
            ledger.rows = task.node();
        }
    }

    /// Handles the end of a copy from the home to the candidate's node.
    void onCopied() {
        NodeId source = world.home();
        boolean serves = current.isAlive() && source.equals(current.node());
        check(!serves && world.leftover(source) == Stage.ABSENT, "a volume is copied while in use");
        ledger.copy = candidate.node();
    }

    /// Handles a report that the leader has just received.
    void onReport(Container task) {
        ledger.failures += task.restarts();
        check(ledger.failures <= own.maxAttempts(), "an agent restarts beyond max_attempts");
        if (hasSucceeded(task)) {
            endWork(task);
        }
    }

    /// Handles the exit of a program that was shut down before the leader knew of it.
    void onLateReport(Container task) {
        if (hasSucceeded(task) || own.runsOnce()) {
            endWork(task);
        }
    }

    /// Handles a dropped candidate whose result is taken after all.
    void onRecalled(Container task) {
        check(hasSucceeded(task), "a program that is to restart counts as done");
        endWork(task);
    }

    private boolean hasSucceeded(Container task) {
        return task.is(Stage.COMPLETE) && world.policy(task).restart() != Condition.ANY;
    }

    private void endWork(Container task) {
        if (task.isNew()) {
            ledger.otherWork = Work.OVER;
        } else {
            ledger.work = Work.OVER;
        }
    }

    void onCurrentShutDown() {
        assumeWritten(current);
        if (current.stage().endedByItself()) {
            countEnd();
        } else if (current.is(Stage.INTERRUPTED) && setup.global() && !setup.job()) {
            ledger.work = Work.DUE;
        } else if (current.stage().mayRun() && !isCancelled()) {
            if (!mustLeaveNode()) {
                checkSuccessor();
            }
            boolean runsAgain = mustLeaveNode() ? setup.global() && !setup.job() : isAskedToMove();
            if (runsAgain && own.runsOnce()) {
                ledger.work = Work.DUE;
            }
        }
    }

    private void countEnd() {
        if (own.runsOnce() || own.limitsAttempts() && ledger.failures == own.maxAttempts()) {
            ledger.work = Work.OVER;
        } else if (!hasSucceeded(current)) {
            ledger.failures += own.limitsAttempts() ? 1 : 0;
            ledger.delayed = true;
        }
    }

    private boolean isCancelled() {
        boolean leavesNode = setup.global() && world.other.excludes(world.nodes().getFirst());
        return !world.wanted || world.slot.changesVersion() && (setup.job() || leavesNode);
    }

    /// Returns whether the manual ends the current program, with or without a successor.
    private boolean mustLeaveNode() {
        NodeState state = world.state(current.node());
        if (own.data() == Data.PINNED && isAway() && !ledger.moved && mayBeInterrupted()) {
            return true;
        }
        if (state.isLost()) {
            return state == NodeState.GONE && own.runsOnce();
        }
        if (setup.job() && !setup.global()) {
            return false;
        }
        if (state == NodeState.DRAINING) {
            return !setup.startFirst() || own.hasData() || !mayBeInterrupted();
        }
        return state == NodeState.DRAINED || isExcluded() && !own.hasData();
    }

    private void checkSuccessor() {
        NodeState state = world.state(current.node());
        boolean misplaced = isAskedToMove() || mayBeInterrupted() && isExcluded();
        boolean displaced = state.isLost() || state.isDrained() && !setup.job();
        boolean asked = candidate.isNew() || world.slot.hasTurn() && mayBeInterrupted();
        if (hasSucceeded(candidate)) {
            check(!candidate.isNew() || misplaced || displaced,
                    "a program stops for a version that has only exited");
            return;
        }
        check(asked || misplaced || displaced, "a healthy program is replaced without a cause");
        check(candidate.node() != null && world.state(candidate.node()).keepsTasks(),
                "a program stops for one that has no node");
        if (candidate.stage().isRunning() || candidate.is(Stage.RECEIVING)) {
            return;
        }
        boolean waits = !candidate.isNew() && (ledger.delayed || world.held);
        check((candidate.is(Stage.PREPARED) || candidate.is(Stage.BLOCKED)) && !waits,
                "a program stops for one that cannot start");
        if (!candidate.is(Stage.BLOCKED)) {
            check(state != NodeState.DOWN || asked, "a short gap stops a program");
            check(!setup.startFirst() || misplaced || state == NodeState.GONE,
                    "start-first stops first");
        }
    }

    /// A label that is set after a candidate's start makes no promise about its volume.
    void onCandidateShutDown() {
        if (world.home() != null) {
            assumeWritten(candidate);
        }
        ledger.delayed &= !current.exists();
    }

    /// Handles the slot that the leader is about to store.
    void onStored(SlotPlan next, boolean promoted) {
        NodeId home = next.home().map(Home::node).orElse(null);
        if (home != null && !home.equals(world.home())) {
            onNewHome(home);
        }
        boolean retried = candidate.stage().endedByItself() && !promoted
                && next.candidate().isPresent() && !next.candidate().equals(world.slot.candidate());
        boolean shownAsFailed = next.phase() == SlotRoles.Phase.GIVEN_UP;
        check(!hasSucceeded(current) || !shownAsFailed, "finished work is shown as failed");
        check(!retried || current.exists(), "a rejected task escapes the restart policy");
        if (retried || promoted && candidate.is(Stage.REJECTED)) {
            check(!ledger.delayed, "a rejected task is replaced in a busy loop");
        }
        if (setup.global() && !candidate.exists() && next.candidate().isPresent()) {
            check(hasRoom(next.changesVersion() ? world.other : own),
                    "a global service gets a task for a node that takes none");
        }
        ledger.moved &= !promoted;
        if (retried || promoted) {
            ledger.delayed = retried;
        }
        if (world.slot.changesVersion() && !next.hasTurn() && next.version().equals(World.OWN)) {
            check(hasUpdateFailed(), "an update fails without a fault of its version");
        }
        if (!next.version().equals(World.OWN)) {
            begin(isCancelled() ? Work.DUE : ledger.otherWork);
        }
        if (!world.wanted && Objects.equals(home, world.home()) && world.relocation().isEmpty()) {
            begin(Work.DUE);
        }
    }

    private boolean hasUpdateFailed() {
        if (candidate.is(Stage.REFUSED)) {
            return !current.exists() || !world.state(current.node()).keepsTasks() || isExcluded()
                    || isAway();
        }
        return candidate.isNew() && (!hasSucceeded(candidate) || current.exists())
                && (candidate.stage().endedByItself() || ledger.otherWork == Work.OVER);
    }

    private void begin(Work work) {
        ledger.work = work;
        ledger.otherWork = Work.DUE;
        ledger.failures = 0;
        ledger.delayed = false;
    }

    private void onNewHome(NodeId home) {
        if (world.home() == null) {
            assumeWritten(current);
            return;
        }
        if (home.equals(ledger.copy) && world.relocation().isPresent()) {
            ledger.rows = home;
            ledger.moved = true;
            return;
        }
        check(home.equals(current.node()) && !current.is(Stage.REJECTED),
                "the data is left for a node that has not run the program");
        check(own.data() == Data.LOCAL || !mayBeInterrupted() && !ledger.moved,
                "the data is left although no label allows that");
        check(!ledger.moved || findsRowsOrMayLeave(home, own), "a move is forgotten");
        ledger.rows = home;
        ledger.moved = false;
    }

    /// Checks a world in which the planner has nothing to do.
    void whileWaiting(Wait wait) {
        check(isTrue(wait), "the status " + wait + " is false");
        check(!current.exists() || !mustLeaveNode(), "a task stays on a node that it must leave");
        check(!isCancelled() || !current.exists(), "a cancelled program runs on");
        if (current.exists() && world.state(current.node()).isDrained() && !setup.job()) {
            check(candidate.exists(), "a drain prepares no successor");
        }
        check(!current.isNew(), "a replica would restart in another version");
        check(!current.is(Stage.RUNNING) || !isAway() || ledger.moved,
                "a program runs away from its home");
        if (current.isAlive() && candidate.isAlive() && setup.first().hasData() && own.hasData()
                && world.policy(candidate).hasData()) {
            check(setup.startFirst(), "two writers are both wanted");
        }
    }

    private boolean isTrue(Wait wait) {
        Policy policy = world.policy(candidate);
        return switch (wait) {
            case NONE -> current.stage().isRunning() && world.reports(current.node());
            case FOR_NODE -> candidate.node() == null;
            case FOR_HOME -> candidate.node() == null && policy.hasHome();
            case FOR_PREPARATION -> candidate.is(Stage.PREPARING);
            case FOR_COPY -> candidate.is(Stage.RECEIVING);
            case FOR_RESTART_DELAY -> ledger.delayed && !candidate.isNew();
            case FOR_ROLLBACK -> world.held && !candidate.isNew();
            case FOR_LOST_NODE -> world.states.contains(NodeState.DOWN)
                    && (policy.hasData() || setup.job() || own.runsOnce());
            case FOR_OLD_TASK -> candidate.is(Stage.BLOCKED)
                    || world.leftovers.contains(Stage.RUNNING) && !setup.startFirst()
                    || policy.hasData() && world.leftovers.stream().anyMatch(Stage::mayRun);
            case FOR_START -> current.is(Stage.STARTING) || candidate.is(Stage.STARTING);
            case COMPLETED -> ledger.work == Work.OVER && own.restart() != Condition.ANY;
            case NO_ATTEMPT_LEFT -> ledger.work == Work.OVER;
            case NOT_REPEATED -> ledger.work == Work.OVER && own.runsOnce();
            case UNWANTED -> !world.wanted && !candidate.exists();
        };
    }

    /// Checks a world in which nothing more happens without a new fault or command.
    void atRest() {
        if (!world.wanted) {
            return;
        }
        check(world.relocation().isEmpty(), "a move never ends");
        boolean serves = current.isAlive() && world.reports(current.node());
        check(serves || ledger.work == Work.OVER || !hasRoom(own), "a replica stays missing");
        check(!candidate.isAlive(), "a second program stays");
        check(!world.slot.changesVersion() || candidate.is(Stage.REFUSED) || !hasRoom(world.other),
                "an update never ends");
        if (world.slot.turn() instanceof Turn.Rebalance(NodeId target)) {
            check(world.state(target) == NodeState.PAUSED
                    || world.state(target) == NodeState.UP && candidate.is(Stage.REFUSED),
                    "a rebalance never ends");
        }
        if (serves && hasRoom(own) && !world.slot.hasTurn()) {
            check(!isAway(), "a program stays away from its data");
            check(!isExcluded() || !mayBeInterrupted(), "a program stays against a constraint");
            check(!candidate.exists(), "a second task stays");
        }
    }

    private boolean hasRoom(Policy policy) {
        boolean unknownStart = ledger.rows == null && current.is(Stage.STARTING);
        if (unknownStart && policy.data() == Data.PINNED) {
            return false;
        }
        return world.nodes().stream().anyMatch(node -> world.state(node) == NodeState.UP
                && isAllowed(node, policy) && findsRowsOrMayLeave(node, policy));
    }

    private boolean isAllowed(NodeId node, Policy policy) {
        return !policy.excludes(node) && (!setup.global() || node.equals(world.nodes().getFirst()));
    }

    private boolean findsRowsOrMayLeave(NodeId node, Policy policy) {
        if (!policy.hasHome() || ledger.rows == null || ledger.rows.equals(node)) {
            return true;
        }
        return policy.data() == Data.LOCAL && (world.homeWaitOver || isBarred(ledger.rows, policy));
    }

    private boolean isBarred(NodeId node, Policy policy) {
        return world.state(node).isDrained() || policy.excludes(node);
    }

    private boolean isAway() {
        return own.hasHome() && ledger.rows != null && !ledger.rows.equals(current.node());
    }

    private boolean isAskedToMove() {
        return ledger.moved && isAway() || world.relocation().isPresent();
    }

    private boolean isExcluded() {
        return world.state(current.node()) == NodeState.UP && own.excludes(current.node());
    }

    private boolean mayBeInterrupted() {
        return !own.runsOnce() && !setup.job() && !setup.global();
    }
}
