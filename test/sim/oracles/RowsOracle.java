package sim.oracles;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.SimHost;
import sim.SimVolumes;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Mount;

/// The user's promise about volumes: no program starts on an empty or older copy of its volume,
/// unless a command or a label has asked for that. A notice is no excuse. And two databases never
/// write to one directory. The first replica of a service has the same rows at its image's VOLUME,
/// whatever volume is there, unless the service names one.
///
/// It sees only the engines' containers and volumes, and knows nothing of slots or homes.
public final class RowsOracle {
    /// The image of the program that writes rows. All other programs only read them.
    public static final String DATABASE = "postgres";

    /// A container of a service with a volume of its host.
    public record Opening(String container, SimHost host, String volume, boolean writes) {
        public String service() {
            return container.substring(0, container.indexOf('.'));
        }

        private boolean isGlobal() {
            return container.contains(".node");
        }

        private String directory() {
            return RowsOracle.directory(host, volume);
        }

        @Override public String toString() {
            return container + " with " + directory();
        }
    }

    private final List<SimHost> hosts;
    /// For each volume that was found at an image's VOLUME, the replica whose rows belong there.
    private final TreeMap<String, String> replicas = new TreeMap<>();
    /// The newest row in each directory, and the last one that each volume or replica has got.
    private final TreeMap<String, Integer> newest = new TreeMap<>();
    private final TreeMap<String, Integer> lastWritten = new TreeMap<>();
    /// The volumes whose rows a command or a label lets programs leave, until the next rest.
    private final TreeSet<String> released = new TreeSet<>();
    /// The openings whose start was checked.
    private final TreeSet<String> started = new TreeSet<>();
    /// The number of rows so far.
    private int rows;

    public RowsOracle(List<SimHost> hosts) {
        this.hosts = hosts;
    }

    private static String directory(SimHost host, String volume) {
        return volume + " on host " + host.number;
    }

    /// Returns the openings of the running containers. A global service is meant to have one
    /// volume on each host, so it counts only while it has a single container.
    public List<Opening> openings() {
        List<Opening> all = hosts.stream().flatMap(host -> openings(host).stream()).toList();
        return all.stream().filter(one -> !one.isGlobal() || all.stream()
                .filter(other -> other.service().equals(one.service())).count() == 1).toList();
    }

    private List<Opening> openings(SimHost host) {
        List<Opening> openings = new ArrayList<>();
        for (String name : host.engine.running("")) {
            ContainerSpec spec = host.engine.byNameOrId(name).orElseThrow().request.spec();
            for (Mount mount : spec.mounts()) {
                boolean writes = !mount.readOnly() && spec.image().startsWith(DATABASE);
                boolean isUnnamed = mount.target().equals(SimVolumes.IMAGE_VOLUME)
                        && !mount.source().matches("\\w+");
                if (isUnnamed && name.split("\\.")[1].equals("1")) {
                    replicas.put(mount.source(), name.split("\\.")[0] + ".1");
                }
                openings.add(new Opening(name, host, mount.source(), writes));
            }
        }
        return openings;
    }

    /// Must be called whenever a container of the host may have started.
    public void observe(SimHost host) {
        TreeSet<String> written = new TreeSet<>();
        for (Opening opening : openings(host)) {
            Violation.unless(!opening.writes || written.add(opening.volume),
                    "two databases write to " + opening.directory());
            if (started.add(opening.toString()) && !opening.isGlobal()) {
                Violation.unless(hasRows(host, opening.volume) || released.contains(opening.volume),
                        opening + " starts without its rows");
            }
        }
    }

    /// Notes that a command or a label lets programs leave the rows of these volumes.
    public void release(List<String> volumes) {
        released.addAll(volumes);
    }

    /// Returns the running programs that lack the last rows of their volumes.
    private List<Opening> lackingRows() {
        return openings().stream().filter(opening -> !hasRows(opening.host, opening.volume))
                .toList();
    }

    /// Checks that all programs have their rows, and ends the exceptions.
    public void onRest() {
        Violation.unless(lackingRows().isEmpty(), () -> "rows are missing in " + lackingRows());
        released.clear();
    }

    public SimHost hostWithRows(String volume) {
        return hosts.stream().filter(host -> hasRows(host, volume)).findFirst().orElseThrow();
    }

    boolean hasRows(SimHost host, String volume) {
        return !lastWritten.containsKey(owner(volume))
                || lastWritten.get(owner(volume)).equals(newest.get(directory(host, volume)));
    }

    private String owner(String volume) {
        return replicas.getOrDefault(volume, volume);
    }

    /// Lets each running database write a row.
    public void writeRows() {
        openings().stream().filter(Opening::writes).forEach(db -> write(db.host, db.volume));
    }

    /// Writes a row. If the directory lacks the earlier rows, the operator has given them up.
    public void write(SimHost host, String volume) {
        newest.put(directory(host, volume), ++rows);
        lastWritten.put(owner(volume), rows);
    }

    /// Returns the newest row in a directory; empty if it has none.
    public Optional<Integer> newestRow(SimHost host, String volume) {
        return Optional.ofNullable(newest.get(directory(host, volume)));
    }

    /// Gives a directory the rows up to this one.
    public void onCopied(SimHost host, String volume, Optional<Integer> row) {
        newest.compute(directory(host, volume), (_, _) -> row.orElse(null));
    }

    public void onRemoved(SimHost host, String volume) {
        if (hasRows(host, volume)) {
            lastWritten.remove(owner(volume));
        }
        newest.remove(directory(host, volume));
    }
}
