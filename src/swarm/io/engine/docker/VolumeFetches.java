package swarm.io.engine.docker;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.FetchOrder;
import swarm.core.model.FileQuery;
import swarm.core.model.Ids;
import swarm.core.model.TaskId;
import swarm.http.HttpClient;
import swarm.http.HttpException;
import swarm.runtime.IoConsumer;

/// The [VolumeFetch]es in progress. As with a pull, the agent repeats its call until the result is
/// there, and a fetch that it no longer asks for ends.
public final class VolumeFetches {
    /// The status with which the leader refuses data that no move brings to this node.
    public static final int NO_MOVE = 410;

    /// The way to the volumes of other nodes.
    public interface Leader {
        /// Passes the [VolumeFrames] of a task's volume or path, or of a query about it, to
        /// `reader`. Returns false if the old tasks have yet to end.
        ///
        /// @throws IOException if the leader refuses, or the reader fails
        boolean pull(TaskId task, String volume, Optional<FileQuery> query,
                IoConsumer<HttpClient.Parts> reader) throws IOException;
    }

    private final EngineFiles files;
    private final FetchedVolumes copies;
    /// By task, or by volume for a repeated copy. A fetch is removed when its result was returned,
    /// or when it is abandoned.
    private final Map<String, VolumeFetch> fetches = new ConcurrentHashMap<>();
    /// Set by any thread, when the node enters a swarm.
    private volatile Leader leader = (_, _, _, _) -> {
        throw new IOException("this node is in no swarm");
    };

    VolumeFetches(EngineFiles files, FetchedVolumes copies) {
        this.files = files;
        this.copies = copies;
    }

    /// Returns this node's side of the fetches of others.
    public VolumeSender sender() {
        return new VolumeSender(files);
    }

    public void from(Leader next) {
        leader = next;
    }

    EngineAnswer ensure(EngineCall.FetchVolumes call) {
        return ensure(call.task().text(), call.task().text(), call);
    }

    /// Copies a volume again, once for all tasks that need it. The copy gets an id of its own,
    /// because its failure must not discard the volumes that have arrived.
    EngineAnswer repeat(String volume, TaskId task, FetchOrder order) {
        return ensure(volume, Ids.random(new SecureRandom()),
                new EngineCall.FetchVolumes(task, order));
    }

    boolean repeats(String volume) {
        return fetches.containsKey(volume);
    }

    /// A copy whose move was undone, or is long over, may be deleted like any volume.
    private boolean pull(TaskId task, String volume, Optional<FileQuery> query,
            IoConsumer<HttpClient.Parts> reader) throws IOException {
        try {
            return leader.pull(task, volume, query, reader);
        } catch (HttpException refused) {
            if (refused.status() == NO_MOVE) {
                copies.removeUnstarted(volume);
            }
            throw refused;
        }
    }

    private EngineAnswer ensure(String key, String id, EngineCall.FetchVolumes call) {
        VolumeFetch fetch = fetches.computeIfAbsent(key,
                _ -> new VolumeFetch(call, id, files, copies, this::pull).start());
        EngineAnswer answer = fetch.await();
        if (!(answer instanceof EngineAnswer.InProgress)) {
            fetches.remove(key, fetch);
        }
        return answer;
    }

    void sweep() {
        fetches.values().removeIf(VolumeFetch::isAbandoned);
    }

    void close() {
        fetches.values().forEach(VolumeFetch::abandon);
    }
}
