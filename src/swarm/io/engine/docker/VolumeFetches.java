package swarm.io.engine.docker;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.FileQuery;
import swarm.core.model.TaskId;
import swarm.http.HttpClient;
import swarm.runtime.IoConsumer;

/// The [VolumeFetch]es in progress. As with a pull, the agent repeats its call until the result is
/// there, and a fetch that it no longer asks for ends.
public final class VolumeFetches {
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
    /// A fetch is removed when its result was returned, or when it is abandoned.
    private final Map<TaskId, VolumeFetch> fetches = new ConcurrentHashMap<>();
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
        VolumeFetch fetch = fetches.computeIfAbsent(call.task(),
                _ -> new VolumeFetch(call, files, copies, leader).start());
        EngineAnswer answer = fetch.await();
        if (!(answer instanceof EngineAnswer.InProgress)) {
            fetches.remove(call.task(), fetch);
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
