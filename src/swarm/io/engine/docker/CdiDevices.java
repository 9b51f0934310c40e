package swarm.io.engine.docker;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.HostSettings;
import swarm.json.Json;
import swarm.json.JsonName;

/// Requests devices by their names in the Container Device Interface, like `docker run --device`.
final class CdiDevices {
    /// The engine lists its devices from API 1.50.
    private static final int LISTED_SINCE = 50;

    /// Docker's `DeviceRequest`.
    record Request(String driver, @JsonName("DeviceIDs") List<String> deviceIds) { }

    private CdiDevices() { }

    static List<Request> requests(HostSettings host) {
        return host.cdiNames().isEmpty() ? List.of() : List.of(new Request("cdi", host.cdiNames()));
    }

    /// Returns the failure of a container with a device that the engine does not have. The engine
    /// would refuse only the start, after an update has stopped the old task.
    static Optional<EngineAnswer> refusal(DockerApi api, HostSettings host) throws IOException {
        if (host.cdiNames().isEmpty()) {
            return Optional.empty();
        }
        // The version of all other calls is too old for the list of devices.
        EngineResponse newest = api.get("/info");
        Json.Obj info = newest.object("ServerVersion");
        if (info.arr("CDISpecDirs").isEmpty()) {
            return refused(host.cdiNames().getFirst(), "this node's engine, Docker "
                    + info.str("ServerVersion") + ", has no CDI; use Docker 25 or later, with the "
                    + "feature \"cdi\" in daemon.json");
        }
        if (DockerApi.minor(newest.headers().value("Api-Version")) < LISTED_SINCE) {
            return Optional.empty();
        }
        List<String> known = info.arr("DiscoveredDevices").stream()
                .map(device -> device.asObj().str("ID")).toList();
        for (String name : host.cdiNames()) {
            if (!known.contains(name)) {
                return refused(name, "this node's engine does not know it; `docker info` on the "
                        + "node lists its devices");
            }
        }
        return Optional.empty();
    }

    private static Optional<EngineAnswer> refused(String device, String why) {
        return Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED,
                "cannot add device " + device + ": " + why));
    }
}
