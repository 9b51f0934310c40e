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
        check(state.commitIndex() <= log.lastIndex(),
                "commitIndex is within the log: committed {}, last {}",
                state.commitIndex(), log.lastIndex());
        check(log.base().index() <= state.commitIndex(),
                "only committed entries are compacted: base {}, committed {}",
                log.base().index(), state.commitIndex());
        check(log.base().index() <= state.snapshot().index(),
                "a snapshot stands for what is gone: base {}, snapshot {}",
                log.base().index(), state.snapshot().index());
        check(log.durable() <= log.lastIndex(),
                "what is durable is in the log: durable {}, last {}",
                log.durable(), log.lastIndex());
        check(log.last().term() <= state.term(),
                "no entry is from a later term: entry's term {}, term {}",
                log.last().term(), state.term());
        switch (state.role()) {
            case Follower f -> check(!f.leader().equals(Optional.of(state.self)),
                    "no server follows itself: member {}", state.self);
            case Candidate _ -> check(state.canCampaign(),
                    "only voters stand for election: member {} in {}",
                    state.self, state.configuration());
            case Leader leader -> checkLeader(leader);
        }
    }

    private void checkLeader(Leader leader) {
        check(state.hardState().votedFor().equals(Optional.of(state.self)),
                "a leader voted for itself: member {}, {}", state.self, state.hardState());
        check(state.log.last().term() == state.term(),
                "a leader's last entry is of its term: entry's term {}, term {}",
                state.log.last().term(), state.term());
        check(!state.installing(), "a leader installs no snapshot: member {}", state.self);
        for (Progress f : leader.followers()) {
            check(f.match() < f.next(),
                    "nextIndex is beyond matchIndex: member {}, next {}, match {}",
                    f.member, f.next(), f.match());
            check(f.match() <= state.log.lastIndex(),
                    "nobody holds more than the leader: member {} has {}, last {}",
                    f.member, f.match(), state.log.lastIndex());
        }
    }

    private void checkChange() {
        HardState now = state.hardState();
        boolean sameTerm = now.term() == hardState.term();
        check(now.term() >= hardState.term(), "terms never fall: from {} to {}",
                hardState.term(), now.term());
        check(!sameTerm || hardState.votedFor().isEmpty()
                || hardState.votedFor().equals(now.votedFor()), "a vote is given once: {}, then {}",
                hardState, now);
        check(state.commitIndex() >= commitIndex, "commitIndex never falls: from {} to {}",
                commitIndex, state.commitIndex());
        boolean stillLeads = leads && sameTerm && state.role() instanceof Leader;
        check(!stillLeads || state.log.lastIndex() >= last.index(),
                "a leader never cuts its log (Leader Append-Only): from {} to {}",
                last.index(), state.log.lastIndex());
    }

    private void checkLog() {
        RaftLog log = state.log;
        long term = log.base().term();
        for (long i = log.base().index() + 1; i <= log.lastIndex(); i++) {
            Entry entry = log.entry(i);
            check(entry.index() == i, "indexes have no gaps: index {} at {}", entry.index(), i);
            check(entry.term() >= term, "terms never fall along a log: term {} after {}",
                    entry.term(), term);
            boolean brings = entry.kind() == Entry.Kind.CONFIGURATION;
            check(!brings || Configuration.decode(entry.data()).equals(log.configurationAt(i)),
                    "the configuration at a place is the last one before it: index {}, term {}",
                    i, entry.term());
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
