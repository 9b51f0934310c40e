package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.engine.Container;
import swarm.core.engine.DeclaredVolumes;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineCall.ContainerRequest;
import swarm.core.model.ImageVolume;
import swarm.core.model.KeptVolumes;
import swarm.core.model.Mount;
import swarm.core.model.TaskId;
import swarm.core.model.Volume;

/// The named volumes and bound directories of one host, by name or path. They outlast containers,
/// prunes and boots. A container writes to each one that it has mounted writable, while it runs.
public final class SimVolumes {
    /// The image with this name declares [#IMAGE_VOLUME] as a VOLUME, and no other has one.
    public static final String IMAGE_WITH_VOLUME = "postgres-volume";
    public static final String IMAGE_VOLUME = "/var/lib/rows";

    /// One start of a container.
    public record Writer(String container, TaskId task, long startedAt) { }

    private final SortedMap<String, List<Writer>> wrote = new TreeMap<>();
    private final SortedMap<String, List<Writer>> writing = new TreeMap<>();

    /// The named volumes that the engine has created.
    private final SortedMap<String, Volume.Driver> created = new TreeMap<>();
    /// The copies of a move on which no container has started.
    private final TreeSet<String> unused = new TreeSet<>();
    private final Runnable onChange;

    /// `onChange` runs when a named volume is created or removed.
    SimVolumes(Runnable onChange) {
        this.onChange = onChange;
    }

    public SortedMap<String, Volume.Driver> listed() {
        TreeMap<String, Volume.Driver> listed = new TreeMap<>(created);
        unused.forEach(name -> listed.put(name, created.get(name).withUnused(true)));
        return listed;
    }

    SortedMap<String, Volume.Driver> listed(EngineCall.ListVolumes call) {
        call.wanted().forEach(note -> create(note, "", new TreeMap<>()));
        call.obsolete().stream().filter(created::containsKey).forEach(this::remove);
        return listed();
    }

    /// Takes a whole copy of a move.
    public void onCopied(String name) {
        create(name, "", new TreeMap<>());
        unused.add(name);
        onChange.run();
    }

    public boolean isUnused(String name) {
        return unused.contains(name);
    }

    /// Creates a volume, unless one has its name.
    public void create(String name, String driver, SortedMap<String, String> options) {
        if (created.putIfAbsent(name, Volume.Driver.of(driver, options)) == null) {
            onChange.run();
        }
    }

    public void remove(String name) {
        created.remove(name);
        unused.remove(name);
        wrote.remove(name);
        onChange.run();
    }

    /// Returns what becomes of the VOLUME of a container's image.
    static DeclaredVolumes declared(ContainerRequest request) {
        return new DeclaredVolumes(imageVolumes(request), "");
    }

    private static List<ImageVolume> imageVolumes(ContainerRequest request) {
        if (!request.spec().image().startsWith(IMAGE_WITH_VOLUME)) {
            return List.of();
        }
        if (request.spec().mounts().stream().anyMatch(its -> its.target().equals(IMAGE_VOLUME))) {
            return List.of(ImageVolume.MOUNTED);
        }
        return List.of(request.kept().isPresent() ? ImageVolume.KEPT : ImageVolume.ANONYMOUS);
    }

    /// Gives that VOLUME its mount, unless it has one, and the container the labels that tell it.
    static ContainerRequest withImageVolume(ContainerRequest request) {
        SortedMap<String, String> labels = declared(request).addedTo(request.labels());
        String name = request.kept().map(parts -> parts.before() + parts.number() + parts.after())
                .orElse("anonymous-" + request.name());
        List<Mount> mounts = new ArrayList<>(request.spec().mounts());
        if (!imageVolumes(request).stream().allMatch(ImageVolume.MOUNTED::equals)) {
            mounts.add(KeptVolumes.mount(name, IMAGE_VOLUME));
        }
        return new ContainerRequest(request.name(), request.spec().withMounts(mounts),
                labels, request.resources(), request.logDriver(), request.hostPorts(),
                request.address(), request.network(), request.networks(), request.files(),
                request.host(), request.kept());
    }

    void onCreate(ContainerRequest request) {
        for (Mount mount : request.spec().mounts()) {
            if (mount.type().equals(Optional.of(Mount.Type.VOLUME)) && !mount.source().isEmpty()) {
                Mount.DriverConfig driver = mount.volumeOptions()
                        .flatMap(Mount.VolumeOptions::driverConfig)
                        .orElse(new Mount.DriverConfig("", new TreeMap<>()));
                create(mount.source(), driver.name(), driver.options());
            }
        }
    }

    /// Returns the volumes that are not empty.
    public List<String> names() {
        return List.copyOf(wrote.keySet());
    }

    /// Returns all writers that the volume has had, in the order of their starts.
    public List<Writer> wrote(String volume) {
        return List.copyOf(wrote.getOrDefault(volume, List.of()));
    }

    /// Returns the writers that run or are paused, in the order of their starts.
    public List<Writer> writing(String volume) {
        return List.copyOf(writing.getOrDefault(volume, List.of()));
    }

    void onStart(ContainerRequest request, long now) {
        Writer writer = new Writer(request.name(),
                new TaskId(request.labels().getOrDefault(Container.TASK, "")), now);
        if (unused.removeAll(request.spec().mounts().stream().map(Mount::source).toList())) {
            onChange.run();
        }
        for (String volume : writable(request)) {
            wrote.computeIfAbsent(volume, _ -> new ArrayList<>()).add(writer);
            writing.computeIfAbsent(volume, _ -> new ArrayList<>()).add(writer);
        }
    }

    void onExit(ContainerRequest request) {
        for (String volume : writable(request)) {
            writing.get(volume).removeIf(writer -> writer.container.equals(request.name()));
        }
    }

    /// A drain finds no host with the same files, because a task writes its own data to its paths.
    static EngineAnswer fetchNothing(EngineCall.FetchVolumes call) {
        return call.copy().onlyCompares()
                ? new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "it has other files")
                : new EngineAnswer.Done();
    }

    static List<String> writable(ContainerRequest request) {
        return request.spec().mounts().stream().filter(mount -> !mount.readOnly())
                .map(Mount::source).filter(source -> !source.isEmpty()).distinct().toList();
    }
}
