package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import swarm.core.model.Ids;
import swarm.core.model.Mount;
import swarm.http.Request;
import swarm.json.Json;

/// This daemon's ways to the volumes and paths of its engine's host: through a [VolumeHolder], or
/// directly. A name that begins with a slash is a path.
///
/// Threads: any; direct access needs a platform thread.
final class EngineFiles {
    final DockerApi api;
    /// Tells this daemon's holders from those of others on the same engine.
    private final String owner;
    /// The names of the holders that are in use.
    private final Set<String> open = ConcurrentHashMap.newKeySet();

    EngineFiles(DockerApi api, String owner) {
        this.api = api;
        this.owner = owner;
    }

    /// Removes the holders that the end of a daemon or of the engine has left.
    void sweep() throws IOException {
        String filters = Json.obj()
                .with("label", Json.arr(List.of(VolumeHolder.LABEL + "=" + owner))).text();
        for (Json holder : api.ask("/containers/json?all=true&filters=" + Request.escaped(filters))
                .expect(200).json().asArr()) {
            String name = String.join("", holder.asObj().texts("Names")).replace("/", "");
            boolean isOwn = holder.asObj().obj("Labels").str(VolumeHolder.LABEL).equals(owner);
            if (isOwn && !open.contains(name)) {
                new VolumeHolder(api, holder.asObj().str("Id"), open).close();
            }
        }
    }

    /// Returns a holder, which the caller closes; empty if there is no such volume or path.
    Optional<VolumeHolder> hold(String name) throws IOException {
        boolean isPath = name.startsWith("/");
        if (!isPath && VolumeHolder.volume(api, name).isEmpty()) {
            return Optional.empty();
        }
        return hold(new Mount(Optional.of(isPath ? Mount.Type.BIND : Mount.Type.VOLUME), name, "",
                false, "", Optional.empty(), Optional.empty(), Optional.empty()));
    }

    Optional<VolumeHolder> hold(Mount mount) throws IOException {
        VolumeHolder holder = newHolder();
        EngineResponse made =
                holder.create(VolumeHolder.anyImage(api), List.of(VolumeHolder.held(mount)), owner);
        if (made.status() == 400 && mount.source().startsWith("/")) {
            return Optional.empty();
        }
        made.expect(201);
        return Optional.of(holder);
    }

    VolumeHolder hold(String image, List<Mount> mounts) throws IOException {
        VolumeHolder holder = newHolder();
        holder.create(image, mounts, owner).expect(201);
        return holder;
    }

    private VolumeHolder newHolder() {
        return new VolumeHolder(api, VolumeHolder.TOP + "-" + Ids.random(new SecureRandom()), open);
    }

    /// Returns the directory or file that this daemon can copy with [HostTar]; empty if it cannot.
    /// A volume with options has its files elsewhere.
    Optional<Path> direct(String name) throws IOException {
        Optional<Path> path = name.startsWith("/") ? Optional.of(Path.of(name))
                : VolumeHolder.volume(api, name).filter(EngineFiles::isPlain)
                        .map(volume -> Path.of(volume.str("Mountpoint")));
        return path.isPresent() && canUseTar(path.get()) ? Optional.of(path.get().toRealPath())
                : Optional.empty();
    }

    static boolean isPlain(Json.Obj volume) {
        return volume.str("Driver").equals("local") && volume.textsByKey("Options").isEmpty();
    }

    /// Returns the nearest existing directory or file at the place of a volume or a path.
    Path placeOf(String name) throws IOException {
        return StagedCopy.nearestExisting(name.startsWith("/") ? Path.of(name)
                : Path.of("/", api.lastInfo().str("DockerRootDir"), "volumes"));
    }

    /// The files of a rootless engine have other owners outside its namespace.
    boolean canUseTar(Path path) throws IOException {
        return !hasOption("rootless") && HostTar.isUsable() && isSameForEngine(path);
    }

    /// Returns whether the engine finds the same file at a path. It may run in a virtual machine,
    /// or this daemon in a container. Both read the time of the file, to the nanosecond.
    boolean isSameForEngine(Path path) throws IOException {
        Optional<VolumeHolder> held = api.endpoint.unix() && Files.exists(path)
                ? hold(path.toString()) : Optional.empty();
        if (held.isEmpty()) {
            return false;
        }
        try (VolumeHolder holder = held.get()) {
            Instant before = Files.getLastModifiedTime(path).toInstant();
            Instant theirs = holder.modified();
            return !theirs.isBefore(before)
                    && !theirs.isAfter(Files.getLastModifiedTime(path).toInstant());
        }
    }

    /// Returns the host's ids of the containers' root, as in `200000.200000`; empty if the engine
    /// maps none. (dockerd's `--userns-remap`, which adds these ids to its directory)
    String idMap() throws IOException {
        String root = api.lastInfo().str("DockerRootDir");
        return hasOption("userns") ? root.substring(root.lastIndexOf('/') + 1) : "";
    }

    private boolean hasOption(String name) throws IOException {
        return api.lastInfo().texts("SecurityOptions").contains("name=" + name);
    }
}
