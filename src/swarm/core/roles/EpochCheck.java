package swarm.core.roles;

import static swarm.runtime.Deadline.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import swarm.core.model.Epoch;
import swarm.core.protocol.Greeting;

/// Decides whether this node follows a rival: a manager of another epoch. It works in surveys. Each
/// one greets the rivals, the managers that a forced manager has left behind and, while a decision
/// is open, the managers of the node's own epoch. No wall clock takes part.
///
/// A node follows only a higher epoch, found at the address of one of its own managers. A copy or a
/// backup on a spare machine therefore ends nothing. In addition:
/// - A manager follows if no manager of its epoch has a leader, and the rival has every write of a
///   user in their logs. An acknowledged write is in the logs of a majority, so that majority never
///   follows a rival without the write. A write that is not known to be committed counts too.
/// - A worker follows if no manager of its epoch answers.
///
/// A node that finds its own epoch going on refuses the rival for good. Only a user ends it then.
///
/// The first row that applies gives the verdict. A *peer* is a manager that has replied with this
/// node's epoch. A manager whose log is superseded counts as a worker.
///
/// ```text
/// method     condition                                                    verdict
/// asWitness  the rival's epoch is not higher or was refused; it leads     REFUSE
///            the same, and it does not lead                               WAIT
/// judge      the survey has left out one of this node's managers          WAIT
///            no address of these managers has the rival's epoch           REFUSE
/// continues  this node or a peer leads                                    REFUSE
///            the rival has refused this epoch, or a peer the rival's      REFUSE
/// asWorker   a worker that has no peer, and that no manager serves        FOLLOW
///            any other worker                                             WAIT
/// judge      this manager is not paused                                   WAIT
/// asManager  the survey began before the pause, or a peer has a leader    WAIT
///            the rival lacks a write, or a peer has not sent its writes   REFUSE
///            a peer has a write that the rival was not asked about        WAIT
///            otherwise                                                    FOLLOW
/// ```
///
/// A rival has a prefix of the writes in a log or lacks the last ones, so the last ones are
/// compared, by request id. The store keeps these ids in snapshots and backups, and across epochs.
///
/// A part of [RoleMachine]. Source: swarm-wire(7), EPOCHS.
final class EpochCheck {
    /// The interval of surveys while a decision is open, and while there are only rivals to watch.
    private static final long OPEN_MS = 500;
    private static final long WATCH_MS = 3_000;

    /// The addresses that are greeted, and the writes that they are asked about. `writes` is empty
    /// unless this node's manager is paused.
    private record Survey(List<String> addrs, Optional<List<String>> writes) { }

    private enum Verdict { FOLLOW, REFUSE, WAIT }

    /// The survey in progress, and when the next one is due, in monotonic ms.
    private Optional<Survey> running = Optional.empty();
    private long surveyAt;
    /// The last writes of the other managers of this epoch, from the previous survey.
    private final TreeSet<String> peersWrites = new TreeSet<>();

    long deadline() {
        return running.isPresent() ? NEVER : surveyAt;
    }

    void onRival(long now) {
        surveyAt = now;
    }

    /// Begins a survey if one is due and there is something to find out.
    Optional<RoleOutput> onTick(long now, RoleMachine.Self self) {
        if (now < deadline()) {
            return Optional.empty();
        }
        surveyAt = NEVER;
        EpochStatus epochs = self.epochs();
        TreeSet<String> addrs = new TreeSet<>(epochs.rivals().keySet());
        addrs.addAll(epochs.saved().former());
        if (epochs.isOpen()) {
            addrs.addAll(self.others());
        }
        if (!addrs.isEmpty()) {
            running = Optional.of(new Survey(List.copyOf(addrs), epochs.paused().map(own ->
                    Stream.concat(own.lastWrites().get().stream(), peersWrites.stream())
                            .distinct().toList())));
        }
        return running.map(survey ->
                new RoleOutput.Greet(survey.addrs(), survey.writes().orElse(List.of())));
    }

    /// Ends the survey, and follows or refuses each rival if that can be decided.
    List<RoleOutput> onReplies(long now, RoleMachine.Self self, TreeMap<String, Greeting> replies) {
        Survey survey = running.orElseThrow();
        running = Optional.empty();
        EpochStatus epochs = self.epochs();
        surveyAt = Math.min(surveyAt, now + (epochs.isOpen() ? OPEN_MS : WATCH_MS));
        List<Greeting> peers = replies.values().stream()
                .filter(reply -> reply.epoch().equals(epochs.saved().epoch())).toList();
        peersWrites.clear();
        peers.forEach(peer -> peer.writes().ifPresent(peersWrites::addAll));
        List<RoleOutput> out = new ArrayList<>();
        for (Greeting rival : replies.values().stream().filter(reply -> !peers.contains(reply)
                && !reply.epoch().equals(Epoch.NONE)).toList()) {
            switch (judge(rival, self, survey, replies, peers)) {
                case FOLLOW -> {
                    return List.of(new RoleOutput.Follow(rival.epoch()));
                }
                case REFUSE -> out.add(new RoleOutput.Refuse(rival.epoch()));
                case WAIT -> { }
            }
        }
        return out;
    }

    /// Decides about one rival. `peers` are the replies from this node's own epoch, and
    /// `self.others()` the addresses of its managers.
    private Verdict judge(Greeting rival, RoleMachine.Self self, Survey survey,
            TreeMap<String, Greeting> replies, List<Greeting> peers) {
        EpochStatus epochs = self.epochs();
        if (!epochs.saved().mayFollow(rival.epoch())) {
            return asWitness(rival);
        }
        if (!survey.addrs().containsAll(self.others())) {
            return Verdict.WAIT;
        }
        List<Epoch> atManagers = self.others().stream().filter(replies::containsKey)
                .map(addr -> replies.get(addr).epoch()).toList();
        if (!atManagers.contains(rival.epoch()) || continues(epochs, rival, peers)) {
            return Verdict.REFUSE;
        }
        if (self.member().raftId() == 0 || self.superseded()) {
            return asWorker(self, peers);
        }
        return epochs.paused().isEmpty() ? Verdict.WAIT : asManager(survey, rival, peers);
    }

    /// Records that a rival which this node cannot follow has led beside it. Nodes of the rival's
    /// epoch learn that from this node's greeting, also while their own managers restart.
    private static Verdict asWitness(Greeting rival) {
        return leads(rival) ? Verdict.REFUSE : Verdict.WAIT;
    }

    /// Whether this node's epoch continues next to the rival's. A follower's leader proves nothing:
    /// a follower still has one for a second after it was lost.
    private static boolean continues(EpochStatus epochs, Greeting rival, List<Greeting> peers) {
        return epochs.leader() == Greeting.Leader.SELF || hasRefused(rival, epochs.saved().epoch())
                || peers.stream().anyMatch(peer ->
                        leads(peer) || hasRefused(peer, rival.epoch()));
    }

    private static boolean leads(Greeting greeting) {
        return greeting.manager().filter(manager -> manager.leader() == Greeting.Leader.SELF)
                .isPresent();
    }

    private static boolean hasRefused(Greeting greeting, Epoch epoch) {
        return greeting.manager().filter(manager -> manager.refused().contains(epoch.lineage()))
                .isPresent();
    }

    private static Verdict asWorker(RoleMachine.Self self, List<Greeting> peers) {
        return peers.isEmpty() && !self.served() ? Verdict.FOLLOW : Verdict.WAIT;
    }

    private Verdict asManager(Survey survey, Greeting rival, List<Greeting> peers) {
        if (survey.writes().isEmpty() || peers.stream().flatMap(peer -> peer.manager().stream())
                .anyMatch(peer -> peer.leader() != Greeting.Leader.NONE)) {
            return Verdict.WAIT;
        }
        // A manager that does not tell its writes may have any.
        if (!rival.writes().equals(survey.writes())
                || peers.stream().anyMatch(peer -> peer.writes().isEmpty())) {
            return Verdict.REFUSE;
        }
        return survey.writes().get().containsAll(peersWrites) ? Verdict.FOLLOW : Verdict.WAIT;
    }
}
