package swarm.core.agent;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Node;

/// Sends the managers what they must know of this node: its description, its volumes and the
/// statuses of its tasks. It also decides when they know all of it, which ends the node's catching
/// up after an absence, and lets a daemon stop.
final class NodeReports {
    final StatusReporter statuses = new StatusReporter();
    final VolumeReporter volumes = new VolumeReporter();
    private final ManagerSession session;
    private final EngineMonitor engine;
    private final PendingCalls calls;

    /// True once the managers have stored the present state of every task in this session.
    private boolean caughtUp;
    /// True from the request to announce a stop until the daemon may stop.
    private boolean announcing;

    NodeReports(ManagerSession session, EngineMonitor engine, PendingCalls calls) {
        this.session = session;
        this.engine = engine;
        this.calls = calls;
    }

    /// Has everything sent again, because a message may have been lost.
    void resendAll() {
        statuses.resendAll();
        volumes.resend();
    }

    void announceStop(long now) {
        announcing = true;
        engine.announceStop(now);
        session.registerAgain();
    }

    /// Sends what is due. `host` is empty until the engine has described itself or failed.
    void send(Optional<Node.Description> host, boolean hasFullSet, long now, Instant wallClock,
            List<AgentOutput> out) {
        boolean knowsTasks = hasFullSet && engine.error(now).isEmpty();
        caughtUp = session.live() && (caughtUp || knowsTasks && hasNothingToReport());
        host.ifPresent(known -> session.describe(known.withCatchingUp(!caughtUp)));
        session.tick(now, wallClock, out);
        if (session.live()) {
            volumes.takeReport(session.id()).map(AgentOutput.ToManager::new).ifPresent(out::add);
            statuses.tick(session.id(), now, out);
        }
    }

    /// Lets the daemon stop once the managers know of the stop, and of every container that ended
    /// before it. A container that ends later is not replaced until the daemon's time is over.
    void checkAnnounced(boolean alone, List<AgentOutput> out) {
        if (announcing && (alone || session.live() && hasNothingToReport())) {
            announcing = false;
            out.add(new AgentOutput.Event(new AgentEvent.ReadyToStop()));
        }
    }

    private boolean hasNothingToReport() {
        return statuses.idle() && !engine.waits() && !calls.anyInspection();
    }

    long deadline() {
        return Math.min(volumes.deadline(), session.live() ? statuses.deadline() : NEVER);
    }
}
