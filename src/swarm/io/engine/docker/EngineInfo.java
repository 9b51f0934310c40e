package swarm.io.engine.docker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.GenericResource;
import swarm.core.model.MountTable;
import swarm.core.model.Node;
import swarm.core.model.Phrases;
import swarm.core.model.Placement;
import swarm.core.model.Resources;
import swarm.core.model.TaskSpec;
import swarm.json.Json;

/// Converts a Docker engine's description of itself and its machine (GET /info).
final class EngineInfo {
    private static final long NANOS_PER_CORE = 1_000_000_000;
    /// The kinds of plugins that a node shows, in Docker's order.
    private static final List<String> KINDS = List.of("Log", "Network", "Volume");

    private EngineInfo() { }

    /// Returns the description; `subnets` and `mounts` are those of the machine. Refuses an engine
    /// that is in a Docker swarm, in whatever state (active, pending, locked, error): it would run
    /// the tasks of two swarms.
    static EngineAnswer described(Json.Obj info, String address, List<String> subnets,
            MountTable mounts, String boot) {
        String state = info.obj("Swarm").str("LocalNodeState");
        if (!state.isEmpty() && !state.equals("inactive")) {
            return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "the engine at " + address
                    + " is in a Docker swarm of its own"
                    + (state.equals("active") ? "" : ", which is in the state \"" + state + "\"")
                    + "; leaving it deletes its services and secrets, so first "
                    + Phrases.SEE_MOVING);
        }
        return new EngineAnswer.Described(
                new Placement.Platform(info.str("Architecture"), info.str("OSType")),
                new Resources(info.num("NCPU") * NANOS_PER_CORE, info.num("MemTotal"),
                        info.arr("GenericResources").stream().map(Json::asObj)
                                .map(EngineInfo::resource).toList()),
                new Node.Engine(info.str("ServerVersion"), labels(info.arr("Labels")),
                        plugins(info.obj("Plugins")), "", subnets, mounts), boot);
    }

    private static GenericResource resource(Json.Obj said) {
        Json.Obj named = said.obj("NamedResourceSpec");
        Json.Obj discrete = said.obj("DiscreteResourceSpec");
        return named.members().isEmpty()
                ? GenericResource.of(discrete.str("Kind"), discrete.num("Value"))
                : GenericResource.of(named.str("Kind"), named.str("Value"));
    }

    private static TreeMap<String, String> labels(List<Json> pairs) {
        TreeMap<String, String> labels = new TreeMap<>();
        for (Json pair : pairs) {
            int equals = pair.asStr().indexOf('=');
            if (equals > 0) {
                labels.put(pair.asStr().substring(0, equals), pair.asStr().substring(equals + 1));
            }
        }
        return labels;
    }

    private static List<Node.Plugin> plugins(Json.Obj said) {
        List<Node.Plugin> plugins = new ArrayList<>(List.of(TaskSpec.LogDriver.CLIENT));
        for (String kind : KINDS) {
            said.arr(kind).stream().map(Json::asStr)
                    .forEach(name -> plugins.add(new Node.Plugin(kind, name)));
        }
        plugins.sort(Comparator.comparing(Node.Plugin::type).thenComparing(Node.Plugin::name));
        return plugins;
    }
}
