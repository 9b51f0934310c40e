package swarm.core.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import swarm.core.api.ApiResponse;
import swarm.core.model.Node;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RaftOutput;
import swarm.core.raft.Witness;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// The clients' requests that this manager has not answered yet: reads, writes and transfers of the
/// leadership. Reads and writes wait for a leader. If another manager leads, they are redirected to
/// it. If there is no quorum, or their time is over, they fail.
final class ClientRequests {
    private final Raft raft;
    private final QuorumMonitor quorum;
    private final Releases releases;
    private final Consumer<ManagerOutput> outputs;
    private final PendingWrites writes = new PendingWrites();

    /// The reads that wait for a leader, and those for which raft determines the read index.
    private final RequestQueue<PendingRead> parkedReads = new RequestQueue<>();
    private final RequestQueue<PendingRead> askedReads = new RequestQueue<>();
    /// The tokens of leadership transfers, by the number of the request to raft.
    private final TreeMap<Long, Long> transfers = new TreeMap<>();
    /// The last number given to a request. Numbers begin at 1.
    private long lastNumber;

    /// A client's read. `number` is the token of its request to raft. It fails at `giveUpAt`.
    private record PendingRead(long number, long token, long giveUpAt,
            Optional<Witness> witness) { }

    ClientRequests(Raft raft, QuorumMonitor quorum, Releases releases,
            Consumer<ManagerOutput> outputs) {
        this.raft = raft;
        this.quorum = quorum;
        this.releases = releases;
        this.outputs = outputs;
    }

    void add(ManagerInput.Write write, long now) {
        writes.park(new PendingWrites.PendingWrite(nextNumber(), write,
                Math.min(now + raft.timeouts().leaderMs(), write.deadline())));
    }

    void add(ManagerInput.Read read, long now) {
        long number = nextNumber();
        parkedReads.put(number, new PendingRead(number, read.token(),
                Math.min(now + raft.timeouts().leaderMs(), read.deadline()), read.witness()));
    }

    /// Adds a leadership transfer. Returns the number of its request to raft.
    long add(ManagerInput.TransferLeadership transfer) {
        transfers.put(nextNumber(), transfer.token());
        return lastNumber;
    }

    private long nextNumber() {
        lastNumber++;
        return lastNumber;
    }

    /// Returns the writes, for a leader to decide.
    PendingWrites writes() {
        return writes;
    }

    /// Returns the requests for a read index that a leader must make now.
    List<RaftInput.ReadIndex> readsToAsk() {
        List<RaftInput.ReadIndex> requests = new ArrayList<>();
        for (PendingRead read : parkedReads.takeAll()) {
            askedReads.put(read.number(), read);
            requests.add(new RaftInput.ReadIndex(read.number(), read.witness()));
        }
        return requests;
    }

    /// Answers a read from the committed view, because raft has confirmed its read index.
    void onReadReady(long number, View committed, Moment moment) {
        askedReads.take(number).ifPresent(read -> outputs.accept(new ManagerOutput.ReadView(
                read.token(), committed,
                releases.withVersions(quorum.facts(committed, moment), committed))));
    }

    void onTransferred(RaftOutput.Transferred done) {
        transferred(done.token(), ApiResponse.empty(200));
    }

    /// Takes a refusal of raft. A read is requested again; a transfer fails.
    void onRefused(RaftOutput.Refused refused) {
        askedReads.take(refused.token()).ifPresent(read -> parkedReads.put(read.number(), read));
        transferred(refused.token(), WriteAnswers.notHandedOver(refused.reason()));
    }

    private void transferred(long number, ApiResponse answer) {
        Optional.ofNullable(transfers.remove(number)).ifPresent(token -> answer(token, answer));
    }

    /// Answers the decided writes that are settled, because the log is committed up to this view.
    /// `term` is the term of the last entry. A write whose entry was lost waits for a leader again.
    void onCommitted(View committed, long term) {
        Optional<PendingWrites.DecidedWrite> next = writes.takeSettled(committed.index(), term);
        while (next.isPresent()) {
            PendingWrites.DecidedWrite settled = next.get();
            ManagerInput.Write write = settled.writer().write();
            Optional<ApiResponse> answer = settled.term() == term ? Optional.of(settled.answer())
                    : answer(committed, write);
            answer.ifPresentOrElse(done -> answer(write.token(), done),
                    () -> writes.park(settled.writer()));
            next = writes.takeSettled(committed.index(), term);
        }
    }

    /// Returns the answer to a write that is in the log already.
    private static Optional<ApiResponse> answer(View committed, ManagerInput.Write write) {
        return committed.answer(write.requestId()).map(WriteAnswers::of);
    }

    /// Answers the reads and writes that wait for a leader, if another manager leads or the quorum
    /// is lost. A write that may still be committed does not wait for a leader. No leader will
    /// contact a manager that raft has removed, so its callers must ask another one.
    void afterStep(View committed, Moment moment) {
        Optional<Node> leader = quorum.leader(committed);
        if (leader.isPresent() && !raft.isLeader()) {
            String addr = quorum.leaderAddr(committed);
            answerWaiting(committed, write ->
                    releases.refusal(leader.get(), committed, write.operation(), moment),
                    token -> new ManagerOutput.NotLeader(token, addr));
        }
        if (raft.leader().isEmpty() && raft.isOutside()) {
            answerWaiting(committed, _ -> Optional.empty(),
                    token -> new ManagerOutput.NotLeader(token, ""));
        }
        if (anyWaiting() && quorum.quorumLost(moment.nowMs())) {
            LongFunction<ManagerOutput> fail = token -> noLeader(token, committed, moment.nowMs());
            answerReads(fail);
            if (!quorum.mayReturnSoon(moment.nowMs())) {
                answerWaiting(committed, _ -> Optional.empty(), fail);
            }
        }
    }

    private boolean anyWaiting() {
        return !writes.parked.isEmpty() || !parkedReads.isEmpty();
    }

    /// Answers a write from the log if it is done, otherwise by its refusal if there is one. All
    /// other requests get `otherwise`.
    private void answerWaiting(View committed,
            Function<ManagerInput.Write, Optional<ApiResponse>> refusal,
            LongFunction<ManagerOutput> otherwise) {
        for (PendingWrites.PendingWrite pending : writes.parked.takeAll()) {
            ManagerInput.Write write = pending.write();
            answer(committed, write).or(() -> refusal.apply(write)).ifPresentOrElse(
                    answer -> answer(write.token(), answer),
                    () -> outputs.accept(otherwise.apply(write.token())));
        }
        answerReads(otherwise);
    }

    private void answerReads(LongFunction<ManagerOutput> answer) {
        parkedReads.takeAll().forEach(read -> outputs.accept(answer.apply(read.token())));
    }

    /// Answers the requests whose time is over. `leading` tells whether this manager leads.
    void expire(boolean leading, View committed, long now) {
        String problem = quorum.quorumLost(now) ? quorum.noLeader(committed, now).text() : "";
        writes.waiting.takeExpired(PendingWrites.DecidedWrite::due, now).forEach(late ->
                answer(late.writer().write().token(), WriteAnswers.outcomeUnknown(problem)));
        writes.parked.takeExpired(pending -> pending.due(leading), now).forEach(late ->
                outputs.accept(noLeader(late.write().token(), committed, now)));
        for (RequestQueue<PendingRead> reads : List.of(parkedReads, askedReads)) {
            reads.takeExpired(PendingRead::giveUpAt, now).forEach(late ->
                    outputs.accept(noLeader(late.token(), committed, now)));
        }
    }

    private ManagerOutput noLeader(long token, View committed, long now) {
        return new ManagerOutput.NoLeader(token,
                ApiResponse.error(503, quorum.noLeader(committed, now).text()));
    }

    private void answer(long token, ApiResponse answer) {
        outputs.accept(new ManagerOutput.Answer(token, answer));
    }

    /// Returns when a request must be requested from raft, redirected or failed.
    long deadline(boolean leading, long now) {
        long reads = leading && !parkedReads.isEmpty() ? now
                : Math.min(parkedReads.deadline(PendingRead::giveUpAt),
                        askedReads.deadline(PendingRead::giveUpAt));
        return Math.min(anyWaiting() ? quorum.deadline() : Long.MAX_VALUE,
                Math.min(writes.deadline(leading), reads));
    }
}
