package sim.oracles;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import sim.SimHost;

/// What a user expects of one slot, from the operations so far and from its containers. An
/// operation allows exceptions, which last until the swarm is at rest again.
public final class ExpectedSlot {
    /// Whether the slot gets a container when it has none. MAY needs an end of its last task that
    /// can have finished the slot, and is decided by the next rest.
    enum Runs { MUST, MAY, NEVER }

    public final Workload service;
    /// The beginning of its containers' names: `db.1`.
    public final String name;
    Runs runs = Runs.MUST;
    /// The host with its local data; empty before its first start, and without such data.
    public Optional<SimHost> home = Optional.empty();
    /// The numbers of the hosts of which one is its home, while it is not known which.
    final TreeSet<Integer> possibleHomes = new TreeSet<>();
    /// The bounds of the failures that count as attempts. They differ where the manual leaves
    /// open whether the count begins again.
    int failuresMin;
    int failuresMax;
    /// The host of each failure that may not have reached the leader, because that host was lost.
    final List<SimHost> unseenFailures = new ArrayList<>();
    /// The state before the last new version.
    private int failuresBefore;
    boolean finishedBefore;

    /// The host of its newest task, until the container starts.
    Optional<SimHost> nextHost = Optional.empty();
    /// Whether that task has been allowed to start.
    boolean nextMayStart;
    /// Whether its task of the last update has failed and need not be tried again.
    public boolean mayStayOutdated;

    /// Whether an update has asked for other containers in place of the outdated ones.
    public boolean updated;
    /// The names of the containers that an operation has asked to replace.
    final TreeSet<String> replaced = new TreeSet<>();
    /// Whether the user has moved it, so that it does not wait for a lost host.
    public boolean moved;
    /// Whether scaling down may remove it.
    public boolean surplus;
    /// Whether an operation has concerned the host of one of its tasks.
    public boolean disturbed;
    /// The numbers of the hosts that it has had to give up.
    final TreeSet<Integer> givenUp = new TreeSet<>();
    /// The numbers of its hosts that were down or failed a constraint, however briefly.
    final TreeSet<Integer> closed = new TreeSet<>();
    /// Whether its host was lost for longer than it waits, so that it may run twice at once.
    public boolean lost;
    /// Whether its host was down, however briefly.
    boolean wasDown;
    /// Whether its host was away for so long that an update need not wait for it.
    public boolean longAway;
    /// Until when it may start away from its home, in virtual ms.
    private long mayLeaveUntil;
    /// The host that the constraints of an update exclude, until a rollback; empty if none.
    public Optional<SimHost> excluded = Optional.empty();
    /// Whether its home has no room for the service's present version.
    public boolean homeIsFull;
    /// The bounds of its next start, in virtual ms.
    long startFrom;
    public long startBy = Workload.FOREVER;
    /// Whether that start waits for the end of a host operation.
    private boolean suspended;

    ExpectedSlot(Workload service, String name) {
        this.service = service;
        this.name = name;
    }

    public long number() {
        return Long.parseLong(name.substring(name.indexOf('.') + 1));
    }

    boolean isScaledAway() {
        return !service.job() && number() > service.slots(0);
    }

    boolean displaced() {
        return !givenUp.isEmpty();
    }

    public boolean isAwayOn(SimHost host) {
        return home.filter(its -> its != host).isPresent();
    }

    public boolean hasHome() {
        return home.isPresent() || !possibleHomes.isEmpty();
    }

    public void settleOn(SimHost host) {
        home = Optional.of(host);
        possibleHomes.clear();
    }

    /// Returns whether a label and an operation allow a start away from the home.
    boolean mayLeave(long nowMs) {
        boolean homeIsExcluded = excluded.filter(this::mayHaveDataOn).isPresent();
        return !service.pinned() && (homeIsExcluded || nowMs < mayLeaveUntil);
    }

    boolean mayHaveDataOn(SimHost host) {
        return home.equals(Optional.of(host)) || possibleHomes.contains(host.number);
    }

    /// The reasons to leave the old home do not hold for the new one.
    void onArrival(SimHost host) {
        settleOn(host);
        mayLeaveUntil = 0;
    }

    /// The host becomes the home if the managers learn that the task has run there.
    void onStartAway(SimHost host) {
        updated |= homeIsFull;
        mayMoveTo(host);
    }

    void mayMoveTo(SimHost host) {
        home.ifPresent(old -> possibleHomes.add(old.number));
        possibleHomes.add(host.number);
        home = Optional.empty();
    }

    /// A slot that was scaled away has no claim to a volume that another replica has taken since.
    void yieldHome(SimHost host) {
        if (mayHaveDataOn(host)) {
            home = Optional.empty();
            possibleHomes.clear();
        }
    }

    /// Returns whether a slot whose home is not known may have it on this host.
    boolean mayBeAtHomeOn(SimHost host) {
        return possibleHomes.isEmpty() || possibleHomes.contains(host.number);
    }

    public void inheritHome(ExpectedSlot removed) {
        if (removed.home.isEmpty() && home.filter(removed::mayBeAtHomeOn).isPresent()) {
            return;
        }
        home = removed.home;
        possibleHomes.addAll(removed.possibleHomes);
    }

    /// As in Docker, the restart delay does not apply on a host that the slot has to leave.
    void onFailure(long nowMs, boolean skipsDelay) {
        long attempts = service.restartPolicy().num("MaxAttempts");
        failuresMax++;
        failuresMin = service.restartPolicy().num("Window") > 0 ? 1 : failuresMin + 1;
        if (!service.restarts() || attempts > 0 && failuresMin > attempts) {
            runs = Runs.NEVER;
        } else if (attempts > 0 && failuresMax > attempts) {
            runs = Runs.MAY;
        } else {
            startFrom = nowMs + (skipsDelay ? 0 : service.restartDelayMs());
            startBy = nowMs + service.restartDelayMs() + MaintenanceOracle.REACTION_MS;
        }
    }

    /// A task that is replaced as lost uses up no attempt, whatever has happened to it meanwhile.
    void onStart(SimHost host) {
        int before = unseenFailures.size();
        unseenFailures.removeIf(other -> other != host);
        failuresMin -= before - unseenFailures.size();
    }

    /// Any update may run a finished slot again. One with a `newVersion` must, with all attempts.
    /// As in Docker, the failure of a task that has outlasted an update need not count.
    public void onUpdate(boolean newVersion) {
        failuresMin = newVersion ? 0 : -1;
        if (newVersion) {
            failuresBefore = failuresMax;
            finishedBefore = runs != Runs.MUST;
            failuresMax = 0;
            runs = Runs.MUST;
        } else if (runs == Runs.NEVER) {
            runs = Runs.MAY;
        }
    }

    /// The slot stays as it was if the update runs out of attempts.
    public void onUpdateMayFail() {
        mayStayOutdated = true;
        onRollback();
    }

    /// The slot may be as it was before the update, which need not have reached it.
    public void onRollback() {
        failuresMin = -1;
        failuresMax += failuresBefore;
        runs = finishedBefore || runs == Runs.NEVER ? Runs.MAY : runs;
    }

    /// Gives up a host. A task that must not run twice may have run once it was allowed to start.
    public void displace(SimHost host) {
        givenUp.add(host.number);
        startFrom = 0;
        if (!service.restarts() && nextMayStart && nextHost.equals(Optional.of(host))) {
            mayStayOutdated |= updated;
            if (!returnsWithHost()) {
                mayFinish();
            }
        }
    }

    boolean returnsWithHost() {
        return service.global() && !service.job();
    }

    /// The slot's wait is for the task that does its work. It is not for one that the user has
    /// moved away, nor for a new one that starts beside the old.
    public void onHostDown(SimHost host) {
        onHostClosed(host);
        wasDown = true;
        lost |= moved;
    }

    /// A new task that starts there may be given up, if the old one keeps running.
    public void onHostClosed(SimHost host) {
        closed.add(host.number);
        mayStayOutdated |= updated && service.startsFirst() && !service.restarts();
    }

    void mayFinish() {
        if (runs == Runs.MUST) {
            runs = Runs.MAY;
        }
    }

    /// Lets the slot start away from its home until a time.
    public void release(long untilMs) {
        mayLeaveUntil = Math.max(mayLeaveUntil, untilMs);
    }

    public void suspendDeadline() {
        suspended |= startBy != Workload.FOREVER;
        startBy = Workload.FOREVER;
    }

    /// A new leader begins the restart delay again.
    public void resumeDeadline(long fromMs) {
        if (suspended) {
            startBy = fromMs + service.restartDelayMs() + MaintenanceOracle.REACTION_MS;
        }
    }

    void dropStartBounds() {
        suspended = false;
        startFrom = 0;
        startBy = Workload.FOREVER;
    }

    void onRest() {
        unseenFailures.clear();
        mayStayOutdated &= service.paused;
        updated = false;
        replaced.clear();
        moved = false;
        surplus = false;
        disturbed = false;
        closed.clear();
        givenUp.clear();
        nextHost = Optional.empty();
        lost = false;
        wasDown = false;
        longAway = false;
        mayLeaveUntil = 0;
        excluded = Optional.empty();
        homeIsFull = false;
    }
}
