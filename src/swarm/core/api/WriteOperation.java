package swarm.core.api;

import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// A write: a pure function of the leader's latest view that either refuses or proposes changes. It
/// runs on the manager's thread and must be short; checks that need no view were made before. It
/// may run again on a newer view if a leader change lost the first proposal.
public interface WriteOperation {
    /// Returns a refusal, or changes with the response that the client gets
    /// once they are committed.
    WriteResult decide(View latestView, Moment moment);

    /// A write that refuses by throwing.
    interface Handler {
        WriteResult.Propose decide(View latestView, Moment moment) throws ApiException;
    }

    static WriteOperation of(Handler handler) {
        return (latestView, moment) -> {
            try {
                return handler.decide(latestView, moment);
            } catch (ApiException refused) {
                return new WriteResult.Refuse(refused.answer());
            }
        };
    }

    /// Returns this write, refused with `refusal` if it does anything but remove objects.
    default WriteOperation onlyIfItRemoves(ApiResponse refusal) {
        return (latestView, moment) -> {
            WriteResult result = decide(latestView, moment);
            return result instanceof WriteResult.Propose(var changes, _)
                    && !changes.stream().allMatch(change -> change instanceof Change.Delete)
                    ? new WriteResult.Refuse(refusal) : result;
        };
    }

    /// A change of the swarm's settings, which may have a new unlock key. The leader must have
    /// saved the result before the client gets a successful response.
    record OfSettings(WriteOperation change) implements WriteOperation {
        @Override public WriteResult decide(View latestView, Moment moment) {
            return change.decide(latestView, moment);
        }
    }
}
