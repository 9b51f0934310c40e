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
    /// Docker's `DeviceRequest`.
    record Request(String driver, @JsonName("DeviceIDs") List<String> deviceIds) { }

    private CdiDevices() { }

    static List<Request> requests(HostSettings host) {
        return host.cdiNames().isEmpty() ? List.of() : List.of(new Request("cdi", host.cdiNames()));
    }

    /// Returns the failure of a container that needs CDI on an engine without it. The engine would
    /// refuse only the start, after an update has stopped the old task.
    static Optional<EngineAnswer> refusal(DockerApi api, HostSettings host) throws IOException {
        if (host.cdiNames().isEmpty()) {
            return Optional.empty();
        }
        Json.Obj info = api.info().object("ServerVersion");
        return !info.arr("CDISpecDirs").isEmpty() ? Optional.empty()
                : Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "cannot add "
                + "device " + host.cdiNames().getFirst() + ": this node's engine, Docker "
                + info.str("ServerVersion") + ", has no CDI; use Docker 25 or later, with the "
                + "feature \"cdi\" in daemon.json"));
    }
}
