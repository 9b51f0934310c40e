package sim.worlds;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.SimHost;
import sim.SimManager;
import sim.oracles.RowsOracle;
import sim.oracles.Violation;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.FetchOrder;
import swarm.core.model.TaskId;
import swarm.core.volumes.CopyGrant;

/// The engines' part of a move. A volume takes several calls, each of which needs the leader's
/// grant and a running source. It gets the rows that the source had at the first one.
final class SimCopies {
    private static final int CALLS = 4;

    /// The hosts on which a copy finds no room.
    final TreeSet<Integer> fullDisks = new TreeSet<>();
    private final ClusterWorld cluster;
    private final RowsOracle oracle;
    /// By task and volume.
    private final TreeMap<String, Stream> streams = new TreeMap<>();

    /// A volume on its way, with the source's newest row.
    private record Stream(Optional<Integer> row, int calls) { }

    SimCopies(ClusterWorld cluster, RowsOracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
    }

    EngineAnswer fetch(SimHost host, EngineCall.FetchVolumes call) {
        for (FetchOrder.Item item : call.copy().volumes()) {
            if (hasFiles(host, item) && !streams.containsKey(call.task() + item.to())) {
                return failed(FetchOrder.oldCopy(List.of(item.to())));
            }
        }
        for (FetchOrder.Item item : call.copy().volumes()) {
            Stream stream = streams.get(call.task() + item.to());
            if (!hasFiles(host, item) && (stream == null || stream.calls < CALLS)) {
                return advance(host, call.task(), item);
            }
        }
        return new EngineAnswer.Done();
    }

    private boolean hasFiles(SimHost host, FetchOrder.Item item) {
        return oracle.newestRow(host, item.to()).isPresent();
    }

    private EngineAnswer advance(SimHost host, TaskId task, FetchOrder.Item item) {
        String key = task + item.to();
        Optional<CopyGrant> grant = cluster.leader().map(SimManager::view)
                .map(view -> CopyGrant.of(view, host.node, task, item.to(), Optional.empty()));
        if (grant.isEmpty()) {
            return streams.containsKey(key) ? failed("the leader was lost")
                    : new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE, "no leader");
        }
        return switch (grant.get()) {
            case CopyGrant.Refused(String reason) -> failed(reason);
            case CopyGrant.NoMove(String reason) -> failed(reason);
            case CopyGrant.NotYet _ -> new EngineAnswer.InProgress("waiting");
            case CopyGrant.Granted from -> receive(host, key, from, item.to());
        };
    }

    private EngineAnswer receive(SimHost host, String key, CopyGrant.Granted from, String volume) {
        SimHost source = cluster.hosts().stream().filter(each -> each.node.equals(from.source()))
                .findFirst().orElseThrow();
        if (!source.running() || fullDisks.contains(host.number)) {
            return failed("the source was lost, or the disk is full");
        }
        Violation.unless(source.engine.volumes().writing(from.volume()).isEmpty(),
                "volume " + volume + " is copied while a program writes to it");
        Stream stream = streams.merge(key, new Stream(oracle.newestRow(source, from.volume()), 1),
                (old, _) -> new Stream(old.row, old.calls + 1));
        if (stream.calls == CALLS) {
            host.engine.volumes().onCopied(volume);
            oracle.onCopied(host, volume, stream.row);
        }
        return new EngineAnswer.InProgress("copying part " + stream.calls);
    }

    private static EngineAnswer failed(String cause) {
        return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, cause);
    }
}
