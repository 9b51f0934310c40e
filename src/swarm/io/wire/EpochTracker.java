package swarm.io.wire;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import swarm.ca.NodeSubject;
import swarm.core.model.Epoch;
import swarm.core.model.Problem;
import swarm.core.protocol.Greeting;
import swarm.core.roles.EpochStatus;
import swarm.core.roles.EpochStatus.ManagerState;
import swarm.core.roles.SavedEpoch;

/// The epoch that this node follows, and the greetings that compare it with each peer's. Links
/// exist only between nodes of the same epoch, so a node never receives messages of an old swarm,
/// or of one that `--force-new-cluster` created elsewhere.
///
/// A manager of another epoch is a *rival*. A greeting only makes it known; `core.roles.EpochCheck`
/// decides whether this node follows it.
///
/// Threads: any. Invariant: an epoch is saved before the node follows it.
public final class EpochTracker {
    /// The maximum of rivals, former managers and refused epochs: more than a swarm has managers.
    private static final int KEPT_MAX = 16;

    /// Saves the epoch durably. Must not wait for the node's threads.
    public interface Storage {
        void keep(SavedEpoch saved) throws IOException;
    }

    private final Storage storage;
    /// Called when there is a new rival, or the manager has paused. Must not wait.
    private final Runnable changed;
    /// Changed after it was saved.
    private SavedEpoch saved;
    /// The last greeting of each rival, by address.
    private final TreeMap<String, Greeting> rivals = new TreeMap<>();
    /// Present while this node runs a manager.
    private volatile Optional<ManagerState> manager = Optional.empty();
    /// The last result of `onRound`.
    private boolean paused;

    /// The tracker of a node that does not look for rivals.
    public EpochTracker(SavedEpoch saved, Storage storage) {
        this(saved, storage, () -> { });
    }

    public EpochTracker(SavedEpoch saved, Storage storage, Runnable changed) {
        this.saved = saved;
        this.storage = storage;
        this.changed = changed;
    }

    public synchronized SavedEpoch saved() {
        return saved;
    }

    public Epoch epoch() {
        return saved().epoch();
    }

    /// The epoch of this node's own log, if the node follows a different one.
    public Optional<Epoch> previous() {
        return saved().before();
    }

    /// The highest known epoch. `--force-new-cluster` must begin a higher one.
    public synchronized Epoch newest() {
        return rivals.values().stream().map(Greeting::epoch).reduce(saved.epoch(),
                (one, other) -> other.number() > one.number() ? other : one);
    }

    public synchronized EpochStatus status() {
        return new EpochStatus(saved, new TreeMap<>(rivals),
                manager.map(ManagerState::leader).orElse(Greeting.Leader.NONE),
                manager.filter(_ -> paused));
    }

    /// The warning for this node's users, if a rival goes on that this node will not follow.
    public synchronized Optional<Problem> conflict() {
        return rivals.entrySet().stream().filter(rival -> !saved.mayFollow(rival.getValue().epoch())
                        && continues(rival.getValue())).findFirst()
                .map(rival -> Problem.Kind.SPLIT.of("this swarm has split: this node "
                        + "is in epoch " + saved.epoch().number() + ", the manager at "
                        + rival.getKey() + " in epoch " + rival.getValue().epoch().number() + " ("
                        + cause(saved.epoch(), rival.getValue().epoch()) + "). The two sides "
                        + "refuse each other.").withRemedy("To end either one, keep its changes "
                        + "with ``swarm backup split.backup`` on one of its managers. Then run "
                        + "``swarm leave --force`` on its nodes, and join them to the other."));
    }

    /// A rival without a leader that has not decided yet may be about to end.
    private boolean continues(Greeting rival) {
        return rival.manager().map(its -> its.leader() != Greeting.Leader.NONE
                || its.refused().contains(saved.epoch().lineage())).orElse(true);
    }

    /// Follows the epoch of the node's own log, unless the node follows a newer epoch.
    public synchronized void adoptOwn(Epoch own) throws IOException {
        if (own.number() >= saved.epoch().number()) {
            save(new SavedEpoch(own, Optional.empty(), saved.former(), saved.refused()));
        }
    }

    /// Follows another epoch than that of the node's log.
    public synchronized void follow(Epoch other) throws IOException {
        save(new SavedEpoch(other, saved.before().or(() -> Optional.of(saved.epoch()))
                .filter(log -> !log.equals(other) && !log.equals(Epoch.NONE))));
    }

    /// Records for good that this node does not follow an epoch by itself.
    public synchronized void refuse(Epoch other) throws IOException {
        save(new SavedEpoch(saved.epoch(), saved.before(), saved.former(),
                added(saved.refused(), List.of(other.lineage()))));
    }

    /// Records the managers that a forced manager leaves behind. They may go on without it.
    public synchronized void leaveBehind(List<String> managers) throws IOException {
        save(new SavedEpoch(saved.epoch(), saved.before(), added(saved.former(), managers),
                saved.refused()));
    }

    private static List<String> added(List<String> old, List<String> more) {
        return old.containsAll(more) ? old
                : Stream.concat(more.stream(), old.stream()).distinct().limit(KEPT_MAX).toList();
    }

    private void save(SavedEpoch next) throws IOException {
        if (!next.equals(saved)) {
            storage.keep(next);
            if (!next.epoch().equals(saved.epoch())) {
                rivals.clear();
            }
            saved = next;
        }
    }

    /// Takes the state of this node's manager. Returns whether the manager is paused: it must drop
    /// the other managers' messages until its next round. A manager without a leader pauses while
    /// it may have to follow a rival, so that its log stays as it was compared.
    public synchronized boolean onRound(ManagerState state) {
        boolean before = paused;
        manager = Optional.of(state);
        paused = saved.before().isPresent()
                || state.leader() == Greeting.Leader.NONE && status().isOpen();
        if (paused && !before) {
            changed.run();
        }
        return paused;
    }

    public synchronized void onManagerStopped() {
        manager = Optional.empty();
        paused = false;
    }

    /// Takes the result of asking a manager at an address for its greeting.
    public synchronized void onReply(String addr, Optional<Greeting> reply) throws IOException {
        rivals.remove(addr);
        if (reply.isPresent() && reply.get().epoch().equals(saved.epoch())) {
            save(new SavedEpoch(saved.epoch(), saved.before(), saved.former().stream()
                    .filter(former -> !former.equals(addr)).toList(), saved.refused()));
        } else {
            reply.ifPresent(greeting -> addRival(addr, greeting));
        }
    }

    /// Returns whether the rival is a new one.
    private boolean addRival(String addr, Greeting greeting) {
        return !greeting.epoch().equals(Epoch.NONE)
                && (rivals.size() < KEPT_MAX || rivals.containsKey(addr))
                && rivals.put(addr, greeting) == null;
    }

    /// The greeting of this node when it dials.
    Greeting greeting() {
        return greeting("", Optional.empty());
    }

    /// The greeting that only asks a node for its own, and about these writes.
    Greeting question(List<String> writes) {
        return greeting("", Optional.of(writes));
    }

    /// The greeting of this node's port. `refusal` is empty if the link is accepted.
    Greeting reply(Greeting dialer, Optional<NodeSubject> peer, String refusal) {
        boolean fromManager = peer.filter(NodeSubject::manager).isPresent();
        return greeting(refusal, manager.filter(_ -> fromManager).flatMap(own ->
                dialer.writes().map(asked -> dialer.epoch().equals(epoch()) ? own.lastWrites().get()
                        : asked.stream().filter(own.hasWrite()).toList())));
    }

    private synchronized Greeting greeting(String refusal, Optional<List<String>> writes) {
        return new Greeting(saved.epoch(), refusal, manager.filter(_ -> saved.before().isEmpty())
                .map(own -> new Greeting.Manager(own.addr(), own.leader(), saved.refused())),
                writes);
    }

    /// Checks a peer's greeting. `addr` is the address of the peer's manager, if it has one.
    /// Returns why the link is refused, or empty if it is accepted.
    synchronized Optional<String> checkPeer(Greeting greeting, Optional<NodeSubject> peer,
            Optional<String> addr) throws IOException {
        boolean fromManager = peer.filter(NodeSubject::manager).isPresent();
        if (fromManager && saved.epoch().equals(Epoch.NONE)) {
            follow(greeting.epoch());
        }
        if (greeting.epoch().equals(saved.epoch())) {
            return Optional.empty();
        }
        if (fromManager && addr.isPresent() && addRival(addr.get(), greeting)) {
            changed.run();
        }
        return Optional.of("the two nodes are in different epochs of this swarm: "
                + cause(saved.epoch(), greeting.epoch()));
    }

    /// Explains why a node follows `now` and not the epoch of its log.
    public static String over(Epoch old, Epoch now) {
        return "epoch " + old.number() + " of this swarm is over: " + cause(old, now);
    }

    /// Names the command that began the later of two epochs.
    private static String cause(Epoch one, Epoch other) {
        Epoch later = other.number() >= one.number() ? other : one;
        return "node " + later.by() + " began epoch " + later.number()
                + " with --force-new-cluster at " + later.since().truncatedTo(ChronoUnit.SECONDS);
    }
}
