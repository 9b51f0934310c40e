package swarm.core.orchestrator;

import java.util.Locale;
import java.util.Optional;
import swarm.core.model.Ids;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Service;
import swarm.core.model.TaskSpec;
import swarm.core.store.View;

/// The rule for every rollback, automatic or requested: the previous spec must still be able to
/// run. Only a service's present spec keeps its secrets, configs and networks from being removed.
///
/// Departs: Docker rolls back automatically in any case, and replaces running tasks by ones that
/// cannot start.
public final class Rollback {
    private Rollback() { }

    /// Returns why the service cannot return to its previous spec; empty if it can, or has none.
    public static Optional<String> obstacle(Service service, View view) {
        return service.previousSpec().flatMap(previous ->
                removedFile(previous.taskTemplate(), view)
                        .or(() -> removedNetwork(previous.taskTemplate(), service, view)))
                .map(what -> "cannot roll back: the previous spec needs " + what
                        + ", which was removed; update the service instead");
    }

    private static Optional<String> removedFile(TaskSpec previous, View view) {
        return previous.container().files().stream()
                .filter(file -> view.dependency(file.id()).isEmpty()).findFirst()
                .map(file -> file.kind().name().toLowerCase(Locale.ROOT) + " " + file.name());
    }

    /// A spec has a network of the swarm by its id, and a network of the nodes by its name.
    private static Optional<String> removedNetwork(TaskSpec previous, Service service, View view) {
        return previous.networks().stream()
                .filter(its -> !service.spec().taskTemplate().networks().contains(its))
                .map(NetworkAttachment::target)
                .filter(target -> Ids.isId(target) && view.network(target).isEmpty()).findFirst()
                .map(id -> "network " + id);
    }
}
