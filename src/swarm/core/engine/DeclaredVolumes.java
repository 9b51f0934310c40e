package swarm.core.engine;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.ImageVolume;
import swarm.core.model.KeptVolumes;

/// What has become of the VOLUME instructions of a container's image. `image` is that of
/// [KeptVolumes]. The container has both as labels, for an agent that did not see its creation.
public record DeclaredVolumes(List<ImageVolume> kinds, String image) {
    public static final DeclaredVolumes NONE = new DeclaredVolumes(List.of(), "");
    private static final String KINDS = "io.swarm.volumes";
    private static final String IMAGE = "io.swarm.volumes.image";

    public static DeclaredVolumes of(Container container) {
        List<String> words = List.of(container.labels().getOrDefault(KINDS, "").split(","));
        return new DeclaredVolumes(Stream.of(ImageVolume.values())
                .filter(kind -> words.contains(kind.name())).toList(),
                container.labels().getOrDefault(IMAGE, ""));
    }

    public SortedMap<String, String> addedTo(SortedMap<String, String> labels) {
        TreeMap<String, String> all = new TreeMap<>(labels);
        if (!kinds.isEmpty()) {
            all.put(KINDS, kinds.stream().map(ImageVolume::name).collect(Collectors.joining(",")));
            all.put(IMAGE, image);
        }
        return all;
    }
}
