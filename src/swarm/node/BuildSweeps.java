package swarm.node;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import swarm.core.store.View;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.DockerImages;
import swarm.node.images.BuildKeeper;
import swarm.node.manager.CurrentManager;
import swarm.node.manager.LeaderRouter;
import swarm.node.manager.LocalManager;
import swarm.node.membership.LocalNode;
import swarm.runtime.Time;

/// Runs the [BuildKeeper] on a thread of its own, while this node is a manager with a Docker
/// engine. Any other node keeps its holds, because it does not know the services.
final class BuildSweeps implements AutoCloseable {
    /// Much longer than a client takes from its request for a digest to its write of the service.
    private static final long PERIOD_MS = 10_000;

    private final LocalNode self;
    private final CurrentManager current;
    private final LeaderRouter router;
    private final ExecutorService thread = Time.threads("builds-");

    BuildSweeps(LocalNode self, CurrentManager current, LeaderRouter router) {
        this.self = self;
        this.current = current;
        this.router = router;
    }

    void start() {
        DockerEngine.of(self.host.engine())
                .ifPresent(docker -> thread.execute(() -> run(docker.images())));
    }

    private void run(DockerImages images) {
        BuildKeeper keeper = new BuildKeeper(images, this::latestView);
        long due = Time.now() + PERIOD_MS;
        boolean mayHaveHolds = true;
        for (images.holds().awaitLoss(due); !thread.isShutdown(); images.holds().awaitLoss(due)) {
            boolean isDue = Time.now() >= due;
            Optional<View> view = current.get().map(LocalManager::view);
            try {
                if (view.isPresent() && isDue) {
                    keeper.sweep(view.get());
                } else if (view.isPresent()) {
                    keeper.onLoss(view.get(), self.state().node());
                } else if (mayHaveHolds && isDue) {
                    images.holds().releaseAllThatStay();
                    mayHaveHolds = false;
                }
                mayHaveHolds |= view.isPresent();
            } catch (IOException e) {
                self.host.log().warnRateLimited("cannot hold or release a built image", e);
            }
            due = isDue ? Time.now() + PERIOD_MS : due;
        }
    }

    private Optional<View> latestView() {
        try {
            return Optional.of(router.awaitLatestView());
        } catch (IOException unanswered) {
            return Optional.empty();
        }
    }

    @Override public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
