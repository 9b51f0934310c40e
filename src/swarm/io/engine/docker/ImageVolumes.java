package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import swarm.ca.SigningKey;
import swarm.core.engine.EngineCall;
import swarm.core.model.ImageVolume;
import swarm.core.model.Lineage;
import swarm.core.model.Mount;
import swarm.json.Json;

/// Gives the VOLUME instructions of a task's image their mounts. One with files in the image is
/// code, and the engine makes it anew for each container. An empty one is for data: it becomes a
/// part of the named volume above it, or else a volume of the task's [Lineage].
///
/// Threads: any.
final class ImageVolumes {
    /// The API version that can mount a part of a volume: that of engine 26.
    private static final int SUBPATH_API = 45;
    private static final int CHECKSUM_BYTES = 6;
    private static final int REMEMBERED_MAX = 1_000;
    /// `docker volume prune` deletes an unused volume only with this label.
    private static final String ANONYMOUS = "com.docker.volume.anonymous";

    /// The further `mounts` of a container, and their `kinds`.
    record Plan(List<Mount> mounts, List<ImageVolume> kinds) { }

    private final EngineFiles files;
    /// Whether a directory is empty, by the id of its image and its path.
    private final Map<String, Boolean> isEmptyByImage = new ConcurrentHashMap<>();

    ImageVolumes(EngineFiles files) {
        this.files = files;
    }

    /// @throws EngineRefusal if the container cannot have its files
    Plan plan(Json.Obj image, EngineCall.ContainerRequest request) throws IOException {
        Plan plan = new Plan(new ArrayList<>(), new ArrayList<>());
        for (String path : new TreeSet<>(image.obj("Config").obj("Volumes").members().keySet()
                .stream().map(ImageVolumes::clean).toList())) {
            Optional<Mount> above = request.spec().mounts().stream()
                    .filter(mount -> Mount.isIn(path, clean(mount.target())))
                    .max(Comparator.comparing(mount -> clean(mount.target())));
            if (above.filter(mount -> clean(mount.target()).equals(path)).isEmpty()) {
                add(plan, image, path, above, request.kept());
            } else if (above.get().dataSource().isPresent()) {
                plan.kinds.add(ImageVolume.MOUNTED);
            }
        }
        return plan;
    }

    /// A kept volume that exists stays in use, because the engine may have been upgraded since.
    /// Below a read-only volume without files there, the VOLUME stays writable.
    private void add(Plan plan, Json.Obj image, String path, Optional<Mount> above,
            Optional<Lineage.Names> names) throws IOException {
        Optional<Mount> volume = above.filter(mount -> !mount.source().isEmpty()
                && mount.type().equals(Optional.of(Mount.Type.VOLUME)));
        Optional<String> kept = names.map(parts -> name(parts, image, path));
        if (volume.isEmpty() && kept.isEmpty() || !isEmpty(image.str("Id"), path)) {
            plan.kinds.add(ImageVolume.ANONYMOUS);
            return;
        }
        boolean hasKept =
                kept.isPresent() && VolumeHolder.volume(files.api, kept.get()).isPresent();
        if (volume.isPresent() && !hasKept) {
            boolean canWritePart = files.api.since(SUBPATH_API) && !volume.get().readOnly();
            if (canWritePart || hasFiles(volume.get(), path)) {
                addPart(plan, image.str("Id"), path, volume.get());
                return;
            }
        }
        kept.ifPresent(name -> plan.mounts.add(volume(name, path, false, new Mount.VolumeOptions(
                false, new TreeMap<>(Map.of(ANONYMOUS, "")), "", Optional.empty()))));
        ImageVolume keptKind = above.flatMap(Mount::dataSource).isPresent()
                ? ImageVolume.KEPT_BELOW_MOUNT : ImageVolume.KEPT;
        plan.kinds.add(kept.isPresent() ? keptKind : ImageVolume.ANONYMOUS);
    }

    /// The part must exist. An engine creates it as a mount point when it looks into a container.
    /// An empty part gets its owner from the image, also below a volume with `nocopy`.
    private void addPart(Plan plan, String image, String path, Mount whole) throws IOException {
        if (!files.api.since(SUBPATH_API)) {
            throw new EngineRefusal("volume " + whole.source() + " has files below " + path
                    + ", which this engine would hide behind the image's VOLUME; upgrade it to "
                    + "version 26, or run the task on another node");
        }
        try (VolumeHolder holder = files.hold(image, List.of(whole))) {
            holder.has(path);
        }
        Mount.VolumeOptions own = whole.volumeOptions()
                .orElse(new Mount.VolumeOptions(false, new TreeMap<>(), "", Optional.empty()));
        String part = (clean(own.subpath()) + below(whole, path)).substring(1);
        plan.mounts.add(volume(whole.source(), path, whole.readOnly(),
                new Mount.VolumeOptions(false, own.labels(), part, own.driverConfig())));
        whole.dataSource().ifPresent(_ -> plan.kinds.add(ImageVolume.MOUNTED));
    }

    private boolean hasFiles(Mount whole, String path) throws IOException {
        if (VolumeHolder.volume(files.api, whole.source()).isEmpty()) {
            return false;
        }
        String part = VolumeHolder.PLACE + below(whole, path);
        try (VolumeHolder holder = files.hold(whole).orElseThrow()) {
            return holder.has(part) && !holder.isEmpty(part);
        }
    }

    private boolean isEmpty(String image, String path) throws IOException {
        Optional<Boolean> known = Optional.ofNullable(isEmptyByImage.get(image + path));
        if (known.isPresent()) {
            return known.get();
        }
        if (isEmptyByImage.size() > REMEMBERED_MAX) {
            isEmptyByImage.clear();
        }
        try (VolumeHolder holder = files.hold(image, List.of())) {
            // With the slash, the engine follows a link.
            boolean isEmpty = holder.has(path) && holder.isEmpty(path + "/");
            isEmptyByImage.put(image + path, isEmpty);
            return isEmpty;
        }
    }

    /// Entry points copy their program into the working directory, unless they find one there. So
    /// each image has that volume for itself.
    private static String name(Lineage.Names parts, Json.Obj image, String path) {
        boolean worksThere = clean(image.obj("Config").str("WorkingDir")).equals(path);
        String key = parts.number() + path + (worksThere ? " " + image.str("Id") : "");
        byte[] checksum = SigningKey.digest("SHA-256", key.getBytes(StandardCharsets.UTF_8));
        return parts.before() + HexFormat.of().formatHex(checksum, 0, CHECKSUM_BYTES)
                + parts.after();
    }

    private static Mount volume(String name, String path, boolean readOnly,
            Mount.VolumeOptions options) {
        return new Mount(Optional.of(Mount.Type.VOLUME), name, path, readOnly, "", Optional.empty(),
                Optional.of(options), Optional.empty());
    }

    private static String below(Mount mount, String path) {
        return path.substring(clean(mount.target()).length());
    }

    /// Returns the path with one slash before each name, and none after the last.
    private static String clean(String path) {
        return ("/" + path).replaceAll("/+(?=/|$)", "");
    }
}
