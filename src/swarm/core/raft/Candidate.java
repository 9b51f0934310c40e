package swarm.core.raft;

import java.util.Optional;
import java.util.TreeSet;
import swarm.runtime.NodeTimeouts;

/// Elects a leader. The leader sends heartbeats all the time. When it dies, the first follower
/// whose random election timeout is over becomes a candidate. It asks the voters whether it
/// could win (pre-vote, Ongaro §9.6), so that a server that returns from a partition does not
/// depose a working leader. Then it starts an election in a new term (Raft §5.2).
///
/// A server votes once in a term, and only for a log that is as new as its own. So the winner has
/// every committed entry, and its control loops start from that state: they leave running tasks
/// alone, and replace those of nodes that stay silent. Without a majority nobody wins, and nothing
/// changes. The candidate's own vote counts only once it is on its disk, as for every voter.
final class Candidate implements Role {
    private enum Phase { PRE_VOTE, VOTE }

    private final RaftState state;
    private final Phase phase;

    /// Time of the next pre-vote, in ms.
    private final long electionDeadlineMs;

    /// Voters that granted the request of this phase.
    private final TreeSet<MemberId> granted = new TreeSet<>();

    private Candidate(RaftState state, Phase phase) {
        this.state = state;
        this.phase = phase;
        // A pre-vote disturbs no server, so it is repeated soon.
        this.electionDeadlineMs = phase == Phase.VOTE ? state.electionDeadline()
                : state.randomDeadline(NodeTimeouts.SHORTEST.electionMs());
    }

    /// Starts a pre-vote. Changes neither term nor vote.
    static void startPreVote(RaftState state) {
        Candidate candidate = new Candidate(state, Phase.PRE_VOTE);
        state.become(candidate, "asks for pre-votes");
        state.tell(new RaftEvent.AskedPreVotes(state.term() + 1));
        candidate.ask(new Message.PreVoteRequest(state.term(), state.log.last()));
        candidate.count(state.self);
    }

    /// "Increment currentTerm, vote for self, reset election timer, send RequestVote RPCs".
    /// `transfer`: the last leader asked for this election.
    static void startElection(RaftState state, boolean transfer) {
        state.startElection();
        Candidate candidate = new Candidate(state, Phase.VOTE);
        state.become(candidate, "stands for election");
        state.tell(new RaftEvent.StoodForElection(state.term()));
        candidate.ask(new Message.VoteRequest(state.term(), state.log.last(), transfer));
    }

    private void ask(Message request) {
        for (MemberId voter : state.configuration().voters()) {
            if (!voter.equals(state.self)) {
                state.send(voter, request);
            }
        }
    }

    boolean asksForPreVotes() {
        return phase == Phase.PRE_VOTE;
    }

    /// Gives way to a rival with a lower id, to which this server has granted a pre-vote.
    /// Departs: in Ongaro §9.6 both would stand, split the vote, and wait for a timeout.
    void onPreVoteGranted(MemberId rival) {
        if (asksForPreVotes() && rival.compareTo(state.self) < 0) {
            state.become(new Follower(state, Optional.empty(), state.now()), "gives way");
        }
    }

    @Override public long deadline() {
        return electionDeadlineMs;
    }

    @Override public void onTick() {
        if (state.now() >= electionDeadlineMs) {
            startPreVote(state);
        }
    }

    @Override public void onPersisted() {
        if (phase == Phase.VOTE) {
            count(state.self);
        }
    }

    @Override public void onReply(MemberId from, Message.Reply reply) {
        switch (reply) {
            case Message.PreVoteReply r when phase == Phase.PRE_VOTE && r.granted()
                    && r.asked() == state.term() -> count(from);
            case Message.VoteReply r when phase == Phase.VOTE && r.granted() -> count(from);
            case Message.PreVoteReply _, Message.VoteReply _, Message.AppendAccepted _,
                    Message.AppendRefused _, Message.HeartbeatReply _,
                    Message.SnapshotAccepted _ -> {
                // Refused, or a reply to an earlier request.
            }
        }
    }

    /// "If votes received from majority of servers: become leader".
    private void count(MemberId voter) {
        granted.add(voter);
        if (!Quorum.hasMajority(state.configuration().voters(), granted::contains)) {
            return;
        }
        switch (phase) {
            case PRE_VOTE -> startElection(state, false);
            case VOTE -> Leader.begin(state);
        }
    }

    @Override public void onRequest(RaftInput.Request request) {
        state.refuse(request, new RaftOutput.NotLeader(Optional.empty()));
    }

    @Override public Optional<MemberId> leader() {
        return Optional.empty();
    }

    @Override public boolean hasRecentLeader() {
        return false;
    }
}
