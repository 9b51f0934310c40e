package swarm.core.raft;

import static swarm.runtime.Invariant.check;

import java.util.Optional;

/// The invariants, checked after every step: of the current state, and between it and the previous
/// one. A violation is a bug, never a fault of network or disk, and the server stops.
///
/// The constant-time checks always run. `RaftConfig.fullChecks` adds a check of the whole log
/// after each change of it.
final class RaftInvariants {
    private final RaftState state;

    /// The state after the previous step.
    private HardState hardState;
    private long commitIndex;
    private Position base;
    private Position last;
    private boolean leads;

    RaftInvariants(RaftState state) {
        this.state = state;
        remember();
    }

    void afterStep() {
        checkState();
        checkChange();
        boolean logChanged = !base.equals(state.log.base()) || !last.equals(state.log.last());
        if (state.config.fullChecks() && logChanged) {
            checkLog();
        }
        remember();
    }

    private void checkState() {
        RaftLog log = state.log;
        check(state.commitIndex() <= log.lastIndex(), "commitIndex is within the log");
        check(log.base().index() <= state.commitIndex(), "only committed entries are compacted");
        check(log.base().index() <= state.snapshot().index(),
                "a snapshot stands for what is gone");
        check(log.durable() <= log.lastIndex(), "what is durable is in the log");
        check(log.last().term() <= state.term(), "no entry is from a later term");
        switch (state.role()) {
            case Follower f -> check(!f.leader().equals(Optional.of(state.self)),
                    "no server follows itself");
            case Candidate _ -> check(state.canCampaign(), "only voters stand for election");
            case Leader leader -> checkLeader(leader);
        }
    }

    private void checkLeader(Leader leader) {
        check(state.hardState().votedFor().equals(Optional.of(state.self)),
                "a leader voted for itself");
        check(state.log.last().term() == state.term(), "a leader's last entry is of its term");
        check(!state.installing(), "a leader installs no snapshot");
        for (Progress f : leader.followers()) {
            check(f.match() < f.next(), "nextIndex is beyond matchIndex");
            check(f.match() <= state.log.lastIndex(), "nobody holds more than the leader");
        }
    }

    private void checkChange() {
        HardState now = state.hardState();
        boolean sameTerm = now.term() == hardState.term();
        check(now.term() >= hardState.term(), "terms never fall");
        check(!sameTerm || hardState.votedFor().isEmpty()
                || hardState.votedFor().equals(now.votedFor()), "a vote is given once");
        check(state.commitIndex() >= commitIndex, "commitIndex never falls");
        boolean stillLeads = leads && sameTerm && state.role() instanceof Leader;
        check(!stillLeads || state.log.lastIndex() >= last.index(),
                "a leader never cuts its log (Leader Append-Only)");
    }

    private void checkLog() {
        RaftLog log = state.log;
        long term = log.base().term();
        for (long i = log.base().index() + 1; i <= log.lastIndex(); i++) {
            Entry entry = log.entry(i);
            check(entry.index() == i, "indexes have no gaps");
            check(entry.term() >= term, "terms never fall along a log");
            boolean brings = entry.kind() == Entry.Kind.CONFIGURATION;
            check(!brings || Configuration.decode(entry.data()).equals(log.configurationAt(i)),
                    "the configuration at a place is the last one before it");
            term = entry.term();
        }
    }

    private void remember() {
        hardState = state.hardState();
        commitIndex = state.commitIndex();
        base = state.log.base();
        last = state.log.last();
        leads = state.role() instanceof Leader;
    }
}
