package swarm.node.agent;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import swarm.core.routes.ConnectionJudge;
import swarm.core.routes.LiveTasks;
import swarm.core.routes.Translation;
import swarm.net.kernel.Conntrack;
import swarm.net.kernel.SilentHosts;
import swarm.net.proxy.Mesh;
import swarm.net.proxy.Target;
import swarm.runtime.Time;

/// Ends the connections that a [ConnectionJudge] finds stale, in the proxy and in the kernel.
/// Without its entry in the kernel, a client's next packet reaches a live task or is refused, and
/// either resets the connection.
///
/// A connection to a lost host keeps its entry while its client sends nothing, not even a
/// keepalive. Such a client would get no error, and the task could not reach it when the host
/// returns. The proxy resets it instead, because the proxy itself answers its keepalives.
///
/// The first pass collects the hosts that need a probe. If some are silent, a second pass ends
/// their connections. Used once, by one thread.
final class ConnectionSweep {
    /// The most verdicts that are cached. All clients of one port of a task share theirs.
    private static final int CACHED_MAX = 1_000;

    private final Mesh mesh;
    private final boolean inKernel;
    private final Supplier<Optional<LiveTasks>> newest;
    private final Set<ConnectionJudge.GoneIfSilent> doubts = new LinkedHashSet<>();
    /// Since when each host that this sweep has found silent is so, in monotonic ms.
    private final Map<ConnectionJudge.GoneIfSilent, Long> silent = new LinkedHashMap<>();
    private final Map<Translation, ConnectionJudge.Verdict> cache = new LinkedHashMap<>();
    /// The judge of the verdicts in `cache`; empty before the first connection.
    private Optional<ConnectionJudge> judge = Optional.empty();
    /// Why the kernel's entries were not deleted; empty if they were.
    private String failure = "";
    /// True once a quiet connection to a silent host was kept.
    private boolean anyQuiet;

    /// `anySpared` is true if connections to a suspect host remain, which a later sweep may end:
    /// they were quiet, or the host has answered. Otherwise `silentSince` is empty, because no
    /// sweep would follow that sees the host return.
    record Result(boolean anySpared, Map<ConnectionJudge.GoneIfSilent, Long> silentSince,
            String failure) {
        static final Result NONE = new Result(false, Map.of(), "");
    }

    ConnectionSweep(Mesh mesh, boolean inKernel, Supplier<Optional<LiveTasks>> newest) {
        this.mesh = mesh;
        this.inKernel = inKernel;
        this.newest = newest;
    }

    Result run(Result last) {
        pass();
        if (!doubts.isEmpty()) {
            long probedAt = Time.now();
            SilentHosts.among(doubts, newest.get().flatMap(LiveTasks::self)).forEach(
                    host -> silent.put(host, last.silentSince().getOrDefault(host, probedAt)));
        }
        if (!silent.isEmpty()) {
            pass();
        }
        boolean anySpared = anyQuiet || !silent.keySet().containsAll(doubts);
        return new Result(anySpared, anySpared ? silent : Map.of(), failure);
    }

    private void pass() {
        mesh.disconnectIf(this::isStale);
        try {
            if (inKernel) {
                Conntrack.deleteIf(this::isStale);
            }
        } catch (IOException e) {
            failure = "cannot end the connections to tasks that are gone, so their clients may "
                    + "hang: " + e.getMessage();
        }
    }

    private boolean isStale(int published, Target target) {
        return refreshJudge() && ends(judge.orElseThrow().decide(published, target.id(),
                target.address().getHostString(), target.address().getPort()), 0);
    }

    private boolean isStale(Conntrack.Entry entry) {
        if (cache.size() == CACHED_MAX) {
            cache.clear();
        }
        return refreshJudge() && ends(
                cache.computeIfAbsent(entry.translation(), judge.orElseThrow()::decide),
                entry.quietMs());
    }

    /// Follows the newest tables, since a task may start during the sweep. Returns false if there
    /// are none.
    private boolean refreshJudge() {
        Optional<LiveTasks> now = newest.get();
        boolean current = now.isPresent() && judge.isPresent() && judge.get().isFor(now.get());
        if (!current) {
            judge = now.map(ConnectionJudge::new);
            cache.clear();
        }
        return judge.isPresent();
    }

    private boolean ends(ConnectionJudge.Verdict verdict, long quietMs) {
        return switch (verdict) {
            case ConnectionJudge.Keep _ -> false;
            case ConnectionJudge.Gone _ -> true;
            case ConnectionJudge.GoneIfSilent doubt -> {
                doubts.add(doubt);
                yield silent.containsKey(doubt) && hasSentInVain(silent.get(doubt), quietMs);
            }
        };
    }

    /// A packet that has passed while the host was silent is the client's, and had no answer.
    private boolean hasSentInVain(long silentSince, long quietMs) {
        boolean hasSent = quietMs <= Time.now() - silentSince;
        anyQuiet |= !hasSent;
        return hasSent;
    }
}
