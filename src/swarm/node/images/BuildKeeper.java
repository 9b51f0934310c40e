package swarm.node.images;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import swarm.core.model.ContainerSpec;
import swarm.core.model.ImageReference;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.TaskSpec;
import swarm.core.model.TaskState;
import swarm.core.store.View;
import swarm.io.engine.docker.DockerImages;

/// Keeps the builds of this manager that the swarm names, and releases the others. A build is named
/// by the spec or the previous spec of a service, and by its tasks. Ended tasks count only where a
/// release would delete the build; elsewhere a prune is to free its space.
///
/// A release may delete the only copy of an image. So it needs a view with every acknowledged
/// write, and happens only at the second sweep: a build is held before its service is written.
public final class BuildKeeper {
    private final DockerImages images;
    /// Returns a view with every acknowledged write; empty if no leader answers.
    private final Supplier<Optional<View>> latest;

    /// The builds that were held and not named at the last sweep.
    private Set<String> unused = new TreeSet<>();
    /// The digests that the view with the index `namedAt` names. The index is -1 before the first.
    private Set<String> named = new TreeSet<>();
    private long namedAt = -1;

    public BuildKeeper(DockerImages images, Supplier<Optional<View>> latest) {
        this.images = images;
        this.latest = latest;
    }

    /// Compares the holds with this manager's own view, which may be out of date.
    public void sweep(View view) throws IOException {
        List<String> builds = images.origins().rememberedBuilds();
        if (builds.isEmpty()) {
            return;
        }
        Set<String> held = new TreeSet<>(images.holds().all());
        held.retainAll(builds);
        for (String build : builds) {
            boolean staysHeld = held.contains(build) && images.holds().releaseDeletes();
            if (named(view).contains(build) && !staysHeld) {
                images.holds().keep(build);
            }
        }
        held.removeAll(named(view));
        List<String> due = held.stream().filter(unused::contains).toList();
        unused = held;
        Optional<View> confirmed = due.isEmpty() ? Optional.empty() : latest.get();
        for (String build : due) {
            if (confirmed.isPresent() && !named(confirmed.get()).contains(build)) {
                images.holds().release(build);
            }
        }
    }

    /// Keeps the builds that may have lost a tag, without waiting for the next sweep. With the
    /// containerd store these are only the ones that run on this node, because the loss comes from
    /// a prune, which may be deleting the others.
    public void onLoss(View view, NodeId self) throws IOException {
        List<String> builds = images.origins().rememberedBuilds();
        if (builds.isEmpty()) {
            return;
        }
        Set<String> needed = images.holds().releaseDeletes() ? running(view, self) : named(view);
        for (String build : builds) {
            if (needed.contains(build)) {
                images.holds().keep(build);
            }
        }
    }

    private static Set<String> running(View view, NodeId node) {
        Set<String> running = new TreeSet<>();
        view.tasksOn(node).stream().filter(task -> task.state() == TaskState.RUNNING)
                .forEach(task -> digest(task.spec()).ifPresent(running::add));
        return running;
    }

    private Set<String> named(View view) throws IOException {
        if (view.index() != namedAt) {
            boolean historyCounts = images.holds().releaseDeletes();
            namedAt = view.index();
            named = new TreeSet<>();
            for (Service service : view.services()) {
                add(service.spec().taskTemplate());
                service.previousSpec().ifPresent(previous -> add(previous.taskTemplate()));
            }
            view.tasks().stream().filter(task -> historyCounts || !task.state().terminal())
                    .forEach(task -> add(task.spec()));
        }
        return named;
    }

    private void add(TaskSpec spec) {
        digest(spec).ifPresent(named::add);
    }

    private static Optional<String> digest(TaskSpec spec) {
        return spec.containerSpec().map(ContainerSpec::image).map(ImageReference::digestOrWhole);
    }
}
