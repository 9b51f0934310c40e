package swarm.core.store;

import java.util.List;
import java.util.Optional;

/// The outcomes of the latest client writes by request id, so that a write that is sent twice is
/// done once. They are part of the replicated state and of its snapshots, so a leader elected
/// later gives the same answer.
public final class RequestResults {
    /// Number of outcomes kept. A client gives up after 10 s, and no leader receives 1,000
    /// writes a second from clients.
    static final int KEPT = 10_000;

    /// The outcome of one write. `number` counts the writes and orders them by age.
    public record RequestResult(long number, String requestId, Outcome outcome) { }

    private final SharedMap<String, RequestResult> byRequest;
    private final SharedMap<Long, RequestResult> byAge;
    private final long next;

    private RequestResults(SharedMap<String, RequestResult> byRequest,
            SharedMap<Long, RequestResult> byAge, long next) {
        this.byRequest = byRequest;
        this.byAge = byAge;
        this.next = next;
    }

    /// Returns a collection without outcomes.
    static RequestResults none() {
        return new RequestResults(SharedMap.empty(), SharedMap.empty(), 1);
    }

    /// Returns the outcome of a request; empty if it is unknown or too old.
    public Optional<Outcome> find(String requestId) {
        return byRequest.find(requestId).map(RequestResult::outcome);
    }

    /// Returns a copy with one more outcome. The oldest is dropped if there are too many.
    RequestResults with(String requestId, Outcome outcome) {
        return with(new RequestResult(next, requestId, outcome));
    }

    private RequestResults with(RequestResult result) {
        SharedMap<String, RequestResult> requests =
                byRequest.with(result.requestId(), result);
        SharedMap<Long, RequestResult> ages = byAge.with(result.number(), result);
        if (ages.size() > KEPT) {
            RequestResult oldest = ages.first();
            requests = requests.without(oldest.requestId());
            ages = ages.without(oldest.number());
        }
        return new RequestResults(requests, ages, result.number() + 1);
    }

    /// Returns the request ids of the last outcomes, at most `count`, oldest first.
    List<String> lastIds(int count) {
        return byAge.between(next - count, next).stream().map(RequestResult::requestId).toList();
    }

    /// Returns all outcomes, oldest first, for a snapshot.
    List<RequestResult> all() {
        return byAge.values();
    }

    /// Restores the outcomes from a snapshot.
    static RequestResults of(List<RequestResult> all) {
        RequestResults results = none();
        for (RequestResult result : all) {
            results = results.with(result);
        }
        return results;
    }
}
