package swarm.core.engine;

import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.Volume;

/// The result of a call to an engine.
public sealed interface EngineAnswer {
    /// The call succeeded.
    record Done() implements EngineAnswer { }

    /// The engine and its machine. `boot` changes when the host boots, and when the engine starts
    /// again without its containers.
    record Described(Placement.Platform platform, Resources resources, Node.Engine engine,
            String boot) implements EngineAnswer { }

    /// The swarm's containers.
    record Listed(List<Container> containers) implements EngineAnswer { }

    /// The named volumes, each with its driver.
    record Volumes(SortedMap<String, Volume.Driver> byName) implements EngineAnswer { }

    /// The containers that are known not to run. With `liveRestore` the engine has not ended them,
    /// and will know their exit codes when it is back.
    record Ended(List<String> containerIds, boolean liveRestore) implements EngineAnswer { }

    /// One container.
    record Inspected(Container container) implements EngineAnswer { }

    /// The id of the new container, and the engine's warnings about it. `problems` are the
    /// warnings of this daemon, not of the engine.
    record Created(String containerId, List<String> warnings, DeclaredVolumes volumes,
            List<Problem> problems) implements EngineAnswer {
        public Created(String containerId) {
            this(containerId, List.of(), DeclaredVolumes.NONE, List.of());
        }

        public Created withProblem(Problem further) {
            return new Created(containerId, warnings, volumes,
                    Stream.concat(problems.stream(), Stream.of(further)).toList());
        }
    }

    /// The call takes long. The engine continues; repeating the call waits for it.
    record InProgress(String message) implements EngineAnswer { }

    /// The call failed. `message` is the engine's own, in one line.
    record Failed(Cause cause, String message) implements EngineAnswer { }

    /// The kind of failure, which determines the next step.
    enum Cause {
        /// The container or image does not exist.
        NOT_FOUND,
        /// The name is in use, or the container's state does not allow the call.
        CONFLICT,
        /// The engine refuses the request: an invalid mount, an unknown signal, a port in use.
        REFUSED,
        /// The engine does not see the files of the task's secrets and configs.
        FILES_UNSEEN,
        /// The engine was not reached, did not respond in time or has a problem of its own. The
        /// same call may succeed later, and may have succeeded already.
        UNAVAILABLE
    }
}
