package swarm.core.dispatcher;

import static swarm.runtime.Deadline.NEVER;

import java.util.Optional;
import swarm.core.routes.RoutePublisher;
import swarm.core.store.View;

/// Decides when the changes of routes are sent. A change may go to every node, so with many nodes
/// changes are collected and sent together. Docker gossips every 200 ms.
final class RouteBatches {
    /// Changes are collected for a millisecond per this many sessions. While more keep coming, the
    /// time doubles up to a millisecond per session.
    private static final int SESSIONS_PER_MS = 4;
    private static final long COLLECT_MS_MAX = 250;

    private final RoutePublisher routes;

    /// No changes are sent before this time, in monotonic ms.
    private long collectUntil = Long.MIN_VALUE;
    /// How long before that time the last ones were sent.
    private long collectMs;
    /// When to continue with routes that are held back; NEVER if there are none.
    private long deadline = NEVER;

    RouteBatches(RoutePublisher routes) {
        this.routes = routes;
    }

    /// Returns the changes to send now; empty if there are none, or if they are held back.
    Optional<RoutePublisher.Changes> take(View committed, int sessions, long now) {
        deadline = routes.refresh(committed) ? NEVER : 0;
        if (holdsBack() || !routes.hasChanges()) {
            return Optional.empty();
        }
        if (now < collectUntil) {
            deadline = collectUntil;
            return Optional.empty();
        }
        Optional<RoutePublisher.Changes> changes = routes.takeChanges(committed);
        if (changes.isPresent()) {
            long least = sessions / SESSIONS_PER_MS;
            boolean quiet = now >= collectUntil + least;
            collectMs = Math.min(COLLECT_MS_MAX,
                    quiet ? least : Math.clamp(2 * collectMs, least, sessions));
            collectUntil = now + collectMs;
        }
        return changes;
    }

    /// Whether the routes taken so far are behind the view of the last [#take].
    boolean holdsBack() {
        return deadline != NEVER;
    }

    long deadline() {
        return deadline;
    }
}
