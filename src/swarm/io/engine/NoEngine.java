package swarm.io.engine;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.LogOptions;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Resources;

/// The engine of a node that is only a manager. It runs no containers: such calls fail with
/// an explanation.
public final class NoEngine implements Engine {
    private static final String NONE = "this node has no container engine (it runs with --engine "
            + "none)";

    @Override public EngineAnswer perform(EngineCall call) {
        return switch (call) {
            case EngineCall.Describe _ -> new EngineAnswer.Described(
                    new Placement.Platform("", ""), Resources.NONE,
                    new Node.Engine("none", new TreeMap<>(), List.of()), "");
            case EngineCall.ListContainers _ -> new EngineAnswer.Listed(List.of());
            case EngineCall.ListVolumes _ -> new EngineAnswer.Done();
            case EngineCall.FindEnded find -> new EngineAnswer.Ended(find.containerIds(), false);
            case EngineCall.Inspect _, EngineCall.EnsureImage _, EngineCall.Create _,
                    EngineCall.FetchVolumes _, EngineCall.Start _, EngineCall.Stop _,
                    EngineCall.Remove _ ->
                new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, NONE);
        };
    }

    @Override public Watch watch(Consumer<EngineEvent> listener) {
        listener.accept(new EngineEvent.Resync());
        return () -> { };
    }

    @Override public void logs(String containerId, LogOptions request, LogFrame.Sink sink)
            throws IOException {
        throw new IOException(NONE);
    }

    @Override public void close() { }
}
