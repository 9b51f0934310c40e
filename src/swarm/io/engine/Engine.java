package swarm.io.engine;

import java.io.IOException;
import java.util.function.Consumer;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.LogOptions;

/// A container engine, as used by an agent: calls with one result each, a stream of container
/// events, and the containers' output. There is one implementation for each kind (Docker, child
/// processes, none) and a simulated one in the tests. Only containers with the swarm's label are
/// listed or reported. Engines know nothing about tasks.
public interface Engine extends AutoCloseable {
    /// Performs a call on the caller's thread and returns its result. If the engine does not
    /// respond, refuses, or sends an invalid response, the result is [EngineAnswer.Failed].
    EngineAnswer perform(EngineCall call);

    /// Reports events of the swarm's containers until the watch is closed, on a thread
    /// of the engine. After a gap (a lost connection, an engine restart) the first
    /// report is [EngineEvent.Resync]: events may have been missed, so every container
    /// must be inspected again.
    Watch watch(Consumer<EngineEvent> listener);

    /// Copies a container's output to the sink, until it ends or the sink fails. A container that
    /// was removed has no output.
    ///
    /// @throws IOException if the engine or the sink fails
    void logs(String containerId, LogOptions request, LogFrame.Sink sink) throws IOException;

    /// Returns whether containers run in this machine's kernel, so that their networks can be
    /// configured here.
    default boolean local() {
        return false;
    }

    /// Whether its operator has stopped the engine, and a request would start it again.
    default boolean stopped() {
        return false;
    }

    /// Closes all connections. Containers keep running.
    @Override void close();

    /// The watch of one listener. After it was closed the engine can be watched again.
    interface Watch extends AutoCloseable {
        @Override void close();
    }
}
