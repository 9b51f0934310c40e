package swarm.io.engine.docker;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.KeptVolumes;
import swarm.core.model.Mount;
import swarm.core.model.Volume;
import swarm.core.model.VolumeDevice;
import swarm.http.Timeouts;
import swarm.json.Json;

/// Lists the named volumes of a Docker engine (GET /volumes), and which of them a running container
/// that is not a task can write to (GET /containers/json).
final class DockerVolumes {
    /// The name that an engine gives an anonymous volume.
    private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");

    private DockerVolumes() { }

    static boolean isNamed(String volume) {
        return !ANONYMOUS.matcher(volume).matches();
    }

    /// Returns the failure of a container with a volume that exists on another device than its
    /// mount names. The engine would ignore the mount's options, and use the volume as it is.
    static Optional<EngineAnswer> refusal(DockerApi api, List<Mount> mounts) throws IOException {
        for (Mount mount : mounts) {
            Optional<VolumeDevice> wanted = VolumeDevice.wantedBy(mount);
            if (wanted.isEmpty()) {
                continue;
            }
            Optional<String> difference = VolumeHolder.volume(api, mount.source())
                    .map(volume -> VolumeDevice.of(volume.textsByKey("Options")))
                    .flatMap(wanted.get()::differenceFrom);
            if (difference.isPresent()) {
                return Optional.of(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED,
                        "cannot mount volume " + mount.source() + ": it exists on this node with "
                        + "another " + difference.get() + " than the service names; give it a new "
                        + "name in the service, or the options that `docker volume inspect "
                        + mount.source() + "` shows there"));
            }
        }
        return Optional.empty();
    }

    static EngineAnswer list(DockerApi api, Timeouts timeouts, EngineCall.ListVolumes call)
            throws IOException {
        EngineResponse answer = api.call(timeouts, "GET", "/volumes");
        if (answer.status() == 404) {
            return new EngineAnswer.Done();
        }
        if (answer.status() != 200) {
            return answer.asRefusal();
        }
        TreeMap<String, Volume.Driver> volumes = new TreeMap<>();
        for (Json item : answer.json().asObj().arr("Volumes")) {
            Json.Obj volume = item.asObj();
            if (isNamed(volume.str("Name"))) {
                volumes.put(volume.str("Name"), driver(volume));
            }
        }
        keepNotes(call, volumes, api, timeouts);
        return volumes.isEmpty() ? new EngineAnswer.Volumes(volumes)
                : withBusy(volumes, api, timeouts);
    }

    /// A note that cannot be written, as on a full disk, is missing in the list. The older ones
    /// then stay.
    private static void keepNotes(EngineCall.ListVolumes call,
            TreeMap<String, Volume.Driver> volumes, DockerApi api, Timeouts timeouts)
            throws IOException {
        for (String name : call.wanted()) {
            if (!volumes.containsKey(name)) {
                EngineResponse made =
                        api.post(timeouts, "/volumes/create", Json.obj().with("Name", name));
                if (made.status() != 201) {
                    return;
                }
                volumes.put(name, driver(made.json().asObj()));
            }
        }
        for (String name : call.obsolete()) {
            if (volumes.containsKey(name)
                    && api.call(timeouts, "DELETE", "/volumes/" + name).status() == 204) {
                volumes.remove(name);
            }
        }
    }

    private static EngineAnswer withBusy(TreeMap<String, Volume.Driver> volumes, DockerApi api,
            Timeouts timeouts) throws IOException {
        // COMPAT(0.17.0): list only the containers that run
        boolean all = volumes.keySet().stream().anyMatch(its -> its.startsWith(KeptVolumes.PREFIX));
        EngineResponse listed =
                api.call(timeouts, "GET", "/containers/json" + (all ? "?all=1" : ""));
        if (listed.status() != 200) {
            return listed.asRefusal();
        }
        for (Json item : listed.json().asArr()) {
            Json.Obj container = item.asObj();
            // COMPAT(0.17.0): remove; a task of 0.15.0 has kept volumes for temporary files too
            container.arr("Mounts").stream().map(Json::asObj)
                    .filter(its -> ImageVolumes.TEMPORARY.matcher(its.str("Destination")).matches())
                    .map(its -> its.str("Name")).filter(name -> name.startsWith(KeptVolumes.PREFIX))
                    .forEach(volumes::remove);
            List<String> written = container.arr("Mounts").stream().map(Json::asObj)
                    .filter(mount -> mount.bool("RW")).map(mount -> mount.str("Name"))
                    .filter(volumes::containsKey).toList();
            boolean isTask = container.obj("Labels").find(Container.TASK).isPresent();
            if (!isTask && !written.isEmpty() && runs(container.str("Id"), api)) {
                written.forEach(name -> volumes.put(name, volumes.get(name).withBusy(true)));
            }
        }
        return new EngineAnswer.Volumes(volumes);
    }

    /// An engine may send the event of a container's end before it updates its list. An inspect
    /// waits for that. For a container that hangs, the list counts.
    private static boolean runs(String id, DockerApi api) throws IOException {
        try {
            EngineResponse answer = api.ask("/containers/" + id + "/json");
            return answer.status() == 200 && answer.json().asObj().obj("State").bool("Running");
        } catch (SocketTimeoutException hangs) {
            return true;
        }
    }

    private static Volume.Driver driver(Json.Obj volume) {
        return Volume.Driver.of(volume.str("Driver"), volume.textsByKey("Options"));
    }
}
