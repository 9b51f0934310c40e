package swarm.core.orchestrator;

import java.util.Optional;
import swarm.core.model.DataWait;
import swarm.core.model.Node;
import swarm.core.model.SlotRoles;
import swarm.core.model.SlotRoles.HomeWait;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.UpdateProgress;
import swarm.core.slots.SlotState;
import swarm.core.slots.SlotTimers;

/// Stores whether a slot that may leave its local data has waited for its home for the service's
/// [DataWait].
///
/// The time counts while the home is down, and while it cannot take or start a task that the slot
/// needs. It begins again with each sign that the home is coming back.
record HomeWaiter(SlotState slot, Node home, SlotTimers timers) {
    static SlotState apply(SlotState slot, SlotTimers timers) {
        Optional<Node> home = slot.record().home()
                .filter(_ -> Storage.mayBeLeft(slot.service().spec())).flatMap(slot.view()::node);
        HomeWait waited = home.isEmpty() ? HomeWait.NOT_OVER
                : new HomeWaiter(slot, home.get(), timers).next();
        return slot.withRoles(slot.roles().withHome(slot.roles().home().withWaited(waited)));
    }

    private HomeWait next() {
        boolean available = home.schedulableAsHome() && home.reports();
        HomeWait cause = available ? HomeWait.UNSUITABLE : HomeWait.UNAVAILABLE;
        HomeWait before = slot.roles().home().waited();
        String excluded = "excluded " + home.id();
        if (!slot.service().updatePaused() && !slot.service().spec().taskTemplate().allows(home)) {
            // A slot that needs a task returns its turn. The time goes on counting until the next.
            timers.keep(excluded);
        }
        Optional<DataWait> whileExcluded =
                Storage.waitAtDrain(slot.service().spec()).filter(_ -> isExcluded());
        if (whileExcluded.isPresent()) {
            boolean isOver = before != HomeWait.NOT_OVER
                    || timers.passed(excluded, whileExcluded.get().ms());
            return isOver ? HomeWait.UNAVAILABLE : HomeWait.NOT_OVER;
        }
        if (!home.down() && (runsAtHome() || available && failsElsewhereToo())) {
            return HomeWait.NOT_OVER;
        }
        if (available && !slot.ownTask().spec().allows(home)) {
            // The slot does not ask an excluded home, and must do so once that is allowed again.
            return HomeWait.NOT_OVER;
        }
        if (before == cause || before == HomeWait.UNSUITABLE) {
            return cause;
        }
        String timer = "home " + home.id() + " " + home.down() + " " + available + " "
                + slot.roles().own().version();
        if (!home.down() && !failsTask()) {
            // The time goes on counting during a further attempt.
            timers.keep(timer);
            return HomeWait.NOT_OVER;
        }
        long waitMs = DataWait.of(slot.service().spec(), Storage.LOCAL).ms();
        return timers.passed(timer, waitMs) ? cause : HomeWait.NOT_OVER;
    }

    /// An update's constraint counts only from the slot's turn on. Until then it restarts at home.
    private boolean isExcluded() {
        boolean hasTurn = slot.roles().isAt(UpdateProgress.Stage.TURN);
        return !(hasTurn ? slot.nextTask() : slot.ownTask()).spec().allows(home);
    }

    private boolean runsAtHome() {
        return slot.current().filter(task -> task.isOn(home) && task.hasRun()).isPresent();
    }

    /// The fault is then the task's, and not the home's.
    private boolean failsElsewhereToo() {
        return unstartable().filter(task -> !task.isOn(home)).isPresent();
    }

    /// An update that does not fit the home is no reason to leave it.
    private boolean failsTask() {
        boolean refused = slot.lacksNode() && slot.fit() == SlotRoles.Fit.UNKNOWN;
        return refused || unstartable().isPresent();
    }

    /// Returns the task of the slot's own version that its node could not start.
    private Optional<Task> unstartable() {
        boolean hasTurn = slot.roles().isAt(UpdateProgress.Stage.TURN);
        return slot.candidate().filter(task -> !hasTurn).or(slot::current)
                .filter(Task::couldNotStart);
    }
}
