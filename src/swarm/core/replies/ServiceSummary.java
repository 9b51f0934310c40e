package swarm.core.replies;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.UpdateStatus;
import swarm.core.planner.Action.Wait;
import swarm.json.JsonName;
import swarm.json.WriteEmpty;

/// An item of `GET /tasks?summary=1`: a service with its tasks summed up, for `swarm status`. Its
/// size does not grow with the tasks. The first members are part of `/services?status=true`.
///
/// - `tasksByNode`: the number of running tasks on each node that is not down.
/// - `tiedTo`: the nodes with local data, for which the service's slots would wait.
/// - `sharesWith`: the names of the other services that mount its volumes on its nodes.
/// - `separateFiles`: its replicas run on several nodes, and each node has files of its own.
/// - `doneSlots`: the number of slots whose task has succeeded and is not meant to restart yet.
/// - `lostSlots`: the number of a global service's missing tasks whose node or engine is down. That
///   is a problem of the node, so the next two members leave them out.
/// - `tasks`: the wanted tasks that wait for data or have left it, and the latest other error of a
///   task that should run and of one that should not.
/// - `waits`: why slots do not serve, unless `tasks` has that as a wait for data.
/// - `deployment`: set if the update has paused or was rolled back.
public record ServiceSummary(@JsonName("ID") String id, Spec spec,
        Optional<UpdateStatus> updateStatus, Optional<Service.JobStatus> jobStatus,
        Counts serviceStatus, @WriteEmpty SortedMap<String, Long> tasksByNode,
        List<String> tiedTo, List<String> sharesWith, boolean separateFiles,
        @WriteEmpty long doneSlots, long lostSlots, @WriteEmpty List<TaskError> tasks,
        List<Waiting> waits, Optional<Deployment> deployment) {

    /// The members of a service's spec that the column REPLICAS needs.
    public record Spec(String name, Optional<ServiceMode> mode, Optional<Template> taskTemplate) {
        public boolean isGlobal() {
            return mode.filter(ServiceMode.Global.class::isInstance).isPresent();
        }
    }

    public record Template(Limit placement) { }

    public record Limit(long maxReplicas) { }

    /// Docker's `ServiceStatus`, with the problems of the service as a whole.
    public record Counts(@WriteEmpty long runningTasks, @WriteEmpty long desiredTasks,
            @WriteEmpty long completedTasks, List<Problem> problems) {
        public Counts withProblems(List<Problem> next) {
            return new Counts(runningTasks, desiredTasks, completedTasks, next);
        }
    }

    /// The `count` slots that have the same wait. The last three members are those of one of them.
    /// The name is a word and not a constant, because a later release may have other waits.
    public record Waiting(String name, String message, long count, @WriteEmpty long slot,
            @WriteEmpty @JsonName("NodeID") String nodeId, Optional<TaskError> failure) {
        public boolean is(Wait wait) {
            return name.equalsIgnoreCase(wait.name());
        }

        public boolean lastsUntilUpdate() {
            return lastsUntilUpdate(name);
        }

        /// Returns whether only an update ends the wait with this name.
        public static boolean lastsUntilUpdate(String name) {
            return name.equalsIgnoreCase(Wait.NO_ATTEMPT_LEFT.name())
                    || name.equalsIgnoreCase(Wait.NOT_REPEATED.name());
        }
    }

    public String name() {
        return spec.name;
    }
}
