package swarm.io.engine.docker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall.ContainerRequest;
import swarm.core.model.FetchOrder;
import swarm.core.model.Mount;
import swarm.core.model.TaskId;
import swarm.runtime.IoSupplier;

/// The volumes that a move has brought, until a task has started on each. Only a running container
/// keeps a prune from deleting a volume, and the engine would then make an empty one.
///
/// Invariant: no task gets a container while such a volume is missing. It is copied again,
/// unless the leader no longer has that move.
record UnstartedCopies(DockerApi api, FetchedVolumes copies, VolumeFetches fetches) {
    /// Returns the answer of `creation`, if the container has the copies. The agent repeats a call
    /// that is in progress.
    EngineAnswer create(ContainerRequest request, IoSupplier<EngineAnswer> creation)
            throws IOException {
        List<String> labelled = new ArrayList<>();
        for (Mount mount : request.spec().mounts()) {
            String name = mount.source();
            if (!mount.isNamedLocalVolume() || !copies.isUnstarted(name)) {
                continue;
            }
            if (fetches.repeats(name) || VolumeHolder.volume(api, name).isEmpty()) {
                return copyAgain(new TaskId(request.labels().get(Container.TASK)), mount);
            }
            if (copies.isCopy(name)) {
                labelled.add(name);
            }
        }
        EngineAnswer answer = creation.get();
        for (String name : labelled) {
            if (!copies.isCopy(name)) {
                copies.remove(name);
                answer = new EngineAnswer.InProgress("volume " + name + " was deleted");
            }
        }
        return answer;
    }

    private EngineAnswer copyAgain(TaskId task, Mount mount) throws IOException {
        String name = mount.source();
        EngineAnswer answer = fetches.repeat(name, task, FetchOrder.of("its former home",
                List.of(new FetchOrder.MovedMount(mount, mount))));
        if (answer instanceof EngineAnswer.InProgress) {
            return answer;
        }
        if (copies.isCopy(name) || !copies.isUnstarted(name)) {
            return new EngineAnswer.InProgress("");
        }
        String cause = answer instanceof EngineAnswer.Failed failed ? failed.message()
                : "its former home lacks it too";
        return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "volume " + name + " was "
                + "deleted after its move, and " + cause + "; restore it on this node, or start "
                + "empty with `docker volume create " + name + "` there");
    }
}
