package swarm.core.manager;

import static swarm.runtime.Deadline.NEVER;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.api.Messages;
import swarm.core.api.QuorumStatus;
import swarm.core.dispatcher.Dispatcher;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftEvent;
import swarm.core.raft.RaftInput;
import swarm.core.store.Moment;
import swarm.core.store.Reachability;
import swarm.core.store.View;
import swarm.runtime.NodeTimeouts;
import swarm.runtime.Suspension;

/// Tracks which managers answer, beyond what raft itself needs. With this a manager can tell an
/// election, which is worth waiting for, from a lost quorum, which is not.
///
/// A follower receives messages only from its leader, so silence counts only for members that
/// were asked. A leader asks all members all the time. A candidate asks all members and
/// repeats this until there is a leader. The quorum is lost when no leader is known and a
/// majority does not answer. This is reported within two election timeouts of the loss, but not
/// before the members were dialed and had time to answer.
final class QuorumMonitor {
    /// A shorter delay of a step is normal on a busy machine.
    private static final Suspension SUSPENSION = new Suspension(300);

    /// The last contact with a member. `ms` is the monotonic time of its last message. `since` is
    /// the wall clock time since when the member is silent: that of its last message, or of the
    /// first request without an answer.
    private record LastContact(long ms, Instant since) {
        static final LastContact NEVER = new LastContact(Long.MIN_VALUE, Instant.EPOCH);
    }

    private final Manager.Self self;
    private final Raft raft;
    final NodeClocks clocks = new NodeClocks();
    final FailedDials dials = new FailedDials();
    final PeerLinks links = new PeerLinks();
    private final TreeMap<MemberId, LastContact> heard = new TreeMap<>();
    /// The last contact with a leader or, while this manager leads, with a majority.
    private LastContact led;
    /// The last term whose leader was known, and the last other member that has led.
    private long ledTerm;
    private Optional<MemberId> formerLeader = Optional.empty();
    /// The members that have refused a dial since their last message.
    private final TreeSet<MemberId> stopped = new TreeSet<>();
    /// The dispatcher of this manager; empty unless it leads.
    private Optional<Dispatcher> dispatching = Optional.empty();
    /// Since when all members have been asked and no leader was known, in monotonic ms; empty
    /// while a leader is known.
    private Optional<Long> asking = Optional.empty();

    /// The node found as leader by the last search. It saves searches: each new agent asks for the
    /// leader, and there may be thousands.
    private Optional<NodeId> leading = Optional.empty();

    private final LastKnownView lastKnown;

    /// The time of this manager's last step, in monotonic ms.
    private long wokeAt;
    /// When this manager has last become the leader, in monotonic ms.
    private long electedAt;

    /// Creates a monitor. `now` is the start time of the daemon. The quorum does not count as lost
    /// until the waiting time of a request has passed since then: after a power cut all managers
    /// start at about the same time.
    QuorumMonitor(Manager.Self self, Raft raft, View start, NodeTimeouts timeouts, long now) {
        this.self = self;
        this.raft = raft;
        this.lastKnown = new LastKnownView(start);
        long awaitedMs = timeouts.leaderMs() - waitForLeaderMs(timeouts.electionMs());
        this.led = new LastContact(now + awaitedMs, Instant.EPOCH);
        this.wokeAt = now;
    }

    /// Returns how long after the last contact the quorum does not count as lost: two election
    /// timeouts, minus a heartbeat.
    private static long waitForLeaderMs(long electionMs) {
        return 2 * electionMs - electionMs / 5;
    }

    /// Returns how long a silent member still counts as reachable. That is longer than a
    /// candidate's interval between two requests.
    private long reachableMs() {
        return 2 * raft.electionTimeoutMs();
    }

    /// Passes the dispatcher of a new leadership the last contact with the former leader.
    void onLeading(Dispatcher dispatcher, View view) {
        clocks.onLeading();
        dials.onLeading();
        dispatching = Optional.of(dispatcher);
        formerLeader.ifPresent(member -> node(view, member).ifPresent(
                node -> dispatcher.onFormerLeader(node, heardAt(member))));
    }

    long ledTerm() {
        return ledTerm;
    }

    /// Starts a step. If the step is late, the process was suspended or blocked on its disk. That
    /// gap does not count as silence of the other managers.
    void onStep(View committed, long now) {
        lastKnown.onStep(committed);
        long due = Math.max(raft.deadline(), wokeAt);
        if (SUSPENSION.between(due, now)) {
            long late = now - due;
            led = new LastContact(led.ms() + late, led.since());
            asking = asking.map(since -> since + late);
        }
        wokeAt = now;
    }

    /// Records a member's message. A leader ignores requests for pre-votes, which are all that a
    /// member sends if it receives nothing.
    void onMessage(RaftInput.Received received, Moment moment) {
        if (raft.isLeader() && received.message() instanceof Message.PreVoteRequest) {
            return;
        }
        MemberId from = received.from();
        links.onHeard(from);
        heard.put(from, new LastContact(moment.nowMs(), moment.wallClock()));
        stopped.remove(from);
    }

    void onStopped(MemberId member) {
        stopped.add(member);
    }

    /// Takes an event of raft.
    void onEvent(RaftEvent event, Moment moment) {
        switch (event) {
            case RaftEvent.AskedPreVotes _ when asking.isEmpty() -> ask(moment);
            case RaftEvent.BecameLeader _ -> electedAt = moment.nowMs();
            case RaftEvent.LostLeadership _ -> {
                long silentMs = raft.electionTimeoutMs();
                long since = moment.nowMs() - silentMs;
                asking = Optional.of(since);
                led = new LastContact(since, moment.wallClock().minusMillis(silentMs));
            }
            case RaftEvent.AskedPreVotes _, RaftEvent.StoodForElection _, RaftEvent.Voted _,
                    RaftEvent.FollowsLeader _, RaftEvent.Truncated _,
                    RaftEvent.ConfigurationChanged _, RaftEvent.SendsSnapshot _,
                    RaftEvent.InstalledSnapshot _, RaftEvent.LeaderGone _,
                    RaftEvent.LostEntries _, RaftEvent.Diverged _, RaftEvent.WasRemoved _ -> { }
        }
    }

    /// Updates the last contact after a step of raft.
    void afterStep(Moment moment) {
        dispatching = dispatching.filter(_ -> raft.isLeader());
        raft.leader().ifPresent(leader -> {
            asking = Optional.empty();
            ledTerm = raft.term();
            formerLeader = raft.isLeader() ? formerLeader : Optional.of(leader);
            led = raft.isLeader() ? new LastContact(moment.nowMs(), moment.wallClock())
                    : heard.getOrDefault(leader, led);
        });
    }

    private void ask(Moment moment) {
        asking = Optional.of(moment.nowMs());
        for (MemberId member : raft.configuration().voters()) {
            LastContact last = heard.getOrDefault(member, LastContact.NEVER);
            if (last.ms() < moment.nowMs() - reachableMs()) {
                heard.put(member, new LastContact(last.ms(), moment.wallClock()));
            }
        }
    }

    /// Whether too few managers answer to elect a leader.
    boolean quorumLost(long now) {
        List<MemberId> voters = raft.configuration().voters();
        return knownAt() <= now && voters.contains(self.member())
                && voters.size() / 2 >= voters.size() - missing(now).size()
                && missing(now).stream().allMatch(links::wasDialed);
    }

    /// Whether a lost quorum is worth a write's wait. It is not if the missing managers refuse
    /// connections, or have been silent for long.
    boolean mayReturnSoon(long now) {
        boolean graceOver = knownAt() <= now - raft.timeouts().quorumGraceMs();
        return !graceOver && !stopped.containsAll(missing(now));
    }

    /// Returns when a step is needed to evaluate [#quorumLost].
    long deadline() {
        return knownAt() > wokeAt ? knownAt() : Long.MAX_VALUE;
    }

    /// Returns when it can be decided whether the quorum is lost; never while a leader is known.
    private long knownAt() {
        long timeoutMs = raft.electionTimeoutMs();
        long leaderDueAt = led.ms() + waitForLeaderMs(timeoutMs);
        return asking.map(since -> Math.max(since + timeoutMs / 2, leaderDueAt))
                .orElse(Long.MAX_VALUE);
    }

    /// Returns the voters that do not answer.
    private List<MemberId> missing(long now) {
        long since = Math.max(asking.orElse(now), now - reachableMs());
        return raft.configuration().voters().stream().filter(voter ->
                !voter.equals(self.member()) && heardAt(voter) < since).toList();
    }

    private long heardAt(MemberId member) {
        return heard.getOrDefault(member, LastContact.NEVER).ms();
    }

    /// Returns the best view that this manager can show without asking another one.
    View known(View committed) {
        return lastKnown.or(committed, raft);
    }

    /// Whether [#known] has returned only a part of the log so far.
    boolean replaying() {
        return !lastKnown.isComplete();
    }

    /// Returns why there is no leader: Docker's message or, if the quorum is lost, the missing
    /// managers and the remedy.
    Problem noLeader(View committed, long now) {
        if (!quorumLost(now)) {
            return Problem.Kind.NO_LEADER.of(Messages.NO_LEADER);
        }
        List<MemberId> missing = missing(now);
        List<String> named = new ArrayList<>();
        for (MemberId member : missing) {
            Instant since = heard.getOrDefault(member, led).since();
            named.add(name(known(committed), member) + (since.equals(Instant.EPOCH) ? ""
                    : " since " + since.truncatedTo(ChronoUnit.SECONDS)));
        }
        int voters = raft.configuration().voters().size();
        View view = known(committed);
        Problem lost = Messages.noQuorum(named.stream().sorted().toList(), voters,
                view.settings().encryptionConfig().autoLockManagers());
        long latelyMs = Math.max(asking.orElseThrow(), now - 2 * reachableMs());
        List<String> running = missing.stream().filter(member -> links.ranSince(member, latelyMs))
                .map(member -> node(view, member).map(view::nameOrId).orElse(name(view, member)))
                .sorted().toList();
        String addr = view.node(self.node()).flatMap(Node::manager).map(Node.Manager::addr)
                .orElse("its port");
        return running.isEmpty() ? lost : Messages.noReplies(running, addr);
    }

    private static String name(View view, MemberId member) {
        return node(view, member).map(node -> (node.description().hostname() + " (" + node.id()
                + ", " + node.manager().map(Node.Manager::addr).orElse("") + ")").strip())
                .orElse("raft member " + member);
    }

    private static Optional<Node> node(View view, MemberId member) {
        return view.nodes().stream().filter(node -> isMember(node, member)).findFirst();
    }

    private static boolean isMember(Node node, MemberId member) {
        return node.manager().filter(raftMember -> raftMember.raftId() == member.number())
                .isPresent();
    }

    /// Returns the node record of the leader, as far as this manager knows it.
    Optional<Node> leader(View view) {
        Optional<Node> found = raft.leader().flatMap(leader -> leading.flatMap(view::node)
                .filter(node -> isMember(node, leader)).or(() -> node(view, leader)));
        leading = found.map(Node::id);
        return found;
    }

    /// Returns the address where agents reach the leader; empty if it is not known.
    String leaderAddr(View view) {
        return leader(view).flatMap(Node::manager).map(Node.Manager::addr).orElse("");
    }

    /// Returns the status of the quorum, which accompanies every read of this manager's own view.
    QuorumStatus facts(View committed, Moment moment) {
        View view = known(committed);
        TreeMap<NodeId, Boolean> reachable = new TreeMap<>();
        for (Node node : view.nodes()) {
            node.manager().map(raftMember -> new MemberId(raftMember.raftId())).filter(this::asked)
                    .ifPresent(member -> reachable.put(node.id(), reached(member, moment.nowMs())));
        }
        Optional<Problem> problem = raft.leader().isPresent() ? Optional.empty()
                : Optional.of(noLeader(committed, moment.nowMs()));
        return new QuorumStatus(self.node(), leader(view).map(Node::id), reachable, problem,
                raft.isLeader() ? moment.wallClock() : asOf(view), new TreeMap<>(),
                raft.isLeader() ? clocks.wrong(view) : new TreeMap<>(),
                dispatching.map(own -> problems(own, view, moment.nowMs()))
                        .orElseGet(TreeMap::new));
    }

    /// Returns the problems of nodes that only the leader knows. A node that reports has reached
    /// the leader, if only at another address.
    private SortedMap<NodeId, Problem> problems(Dispatcher dispatcher, View view, long now) {
        SortedMap<NodeId, Problem> problems = dispatcher.problems(self.node(), view, now);
        for (Node node : view.nodes()) {
            if (node.manager().isPresent() && !node.id().equals(self.node())) {
                closedPort(node, view).ifPresent(problem -> problems.put(node.id(), problem));
            }
        }
        return problems;
    }

    private Optional<Problem> closedPort(Node manager, View view) {
        TreeSet<NodeId> dialers = new TreeSet<>(dials.to(manager, view));
        MemberId member = new MemberId(manager.manager().orElseThrow().raftId());
        boolean closedToRaft = links.failingSince(member)
                .filter(since -> dials.wasLongUp(manager, since, view)).isPresent();
        if (closedToRaft) {
            dialers.add(self.node());
        }
        List<String> names = dialers.stream().flatMap(id -> view.node(id).stream())
                .map(node -> node.description().hostname()).sorted().toList();
        return names.isEmpty() ? Optional.empty()
                : Optional.of(NodeProblems.closedPort(manager, names, closedToRaft));
    }

    /// Returns up to when the view is current: the last contact with a leader, or the last change
    /// of a node record if that is later.
    private Instant asOf(View view) {
        return view.nodes().stream().map(Node::updatedAt)
                .reduce(led.since(), (a, b) -> a.isAfter(b) ? a : b);
    }

    /// Whether the member would be sending messages to this manager if it could.
    private boolean asked(MemberId member) {
        return raft.isLeader() || asking.isPresent() || member.equals(self.member())
                || raft.leader().equals(Optional.of(member));
    }

    /// Whether the member is reachable. A learner is not: its node counts as a
    /// manager only once it votes.
    private boolean reached(MemberId member, long now) {
        boolean namedAsMissing = quorumLost(now) && missing(now).contains(member);
        return raft.configuration().isVoter(member) && !namedAsMissing && !stopped.contains(member)
                && (member.equals(self.member()) || heardAt(member) > now - reachableMs());
    }

    /// Returns whether a change of the members can count on this one. A member that has missed two
    /// heartbeats is still shown as reachable, but may have just lost its power.
    Reachability reachability(MemberId member, long now) {
        boolean isPrompt = member.equals(self.member())
                || heardAt(member) > now - 2 * raft.timeouts().restingHeartbeatMs();
        if (isPrompt && reached(member, now)) {
            return Reachability.REACHABLE;
        }
        boolean mayReply = !stopped.contains(member)
                && Math.max(heardAt(member), electedAt) > now - reachableMs();
        return mayReply ? Reachability.UNKNOWN : Reachability.UNREACHABLE;
    }
}
