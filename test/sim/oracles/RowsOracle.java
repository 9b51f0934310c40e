package sim.oracles;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import sim.SimHost;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Mount;

/// The user's promise about volumes: a program reads back the rows that were last written to its
/// volume, or the operator was told. And two databases never write to one directory.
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

        private String directory() {
            return RowsOracle.directory(host, volume);
        }

        @Override public String toString() {
            return container + " with " + directory();
        }
    }

    private final List<SimHost> hosts;
    /// The newest row in each directory, and the last one that was written to each volume.
    private final TreeMap<String, Integer> newest = new TreeMap<>();
    private final TreeMap<String, Integer> lastWritten = new TreeMap<>();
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
        return all.stream().filter(one -> !one.container.contains(".node") || all.stream()
                .filter(other -> other.service().equals(one.service())).count() == 1).toList();
    }

    private static List<Opening> openings(SimHost host) {
        List<Opening> openings = new ArrayList<>();
        for (String name : host.engine.running("")) {
            ContainerSpec spec = host.engine.byNameOrId(name).orElseThrow().request.spec();
            for (Mount mount : spec.mounts()) {
                boolean writes = !mount.readOnly() && spec.image().startsWith(DATABASE);
                openings.add(new Opening(name, host, mount.source(), writes));
            }
        }
        return openings;
    }

    /// Must be called whenever a container of the host may have started.
    public void checkWriters(SimHost host) {
        TreeSet<String> written = new TreeSet<>();
        for (Opening opening : openings(host)) {
            Violation.unless(!opening.writes || written.add(opening.volume),
                    "two databases write to " + opening.directory());
        }
    }

    /// Returns the running programs that lack the last rows of their volumes.
    public List<Opening> lackingRows() {
        return openings().stream().filter(opening -> !hasRows(opening.host, opening.volume))
                .toList();
    }

    public SimHost hostWithRows(String volume) {
        return hosts.stream().filter(host -> hasRows(host, volume)).findFirst().orElseThrow();
    }

    /// Returns the hosts to which Docker's spread may send the first task of a service.
    public List<SimHost> emptiestHosts() {
        int fewest = hosts.stream().mapToInt(host -> host.engine.running("").size()).min()
                .orElseThrow();
        return hosts.stream().filter(host -> host.engine.running("").size() == fewest).toList();
    }

    boolean hasRows(SimHost host, String volume) {
        return !lastWritten.containsKey(volume)
                || lastWritten.get(volume).equals(newest.get(directory(host, volume)));
    }

    /// Lets each running database write a row.
    public void writeRows() {
        openings().stream().filter(Opening::writes).forEach(db -> write(db.host, db.volume));
    }

    /// Writes a row. If the directory lacks the earlier rows, the operator has given them up.
    public void write(SimHost host, String volume) {
        newest.put(directory(host, volume), ++rows);
        lastWritten.put(volume, rows);
    }

    public void onRemoved(SimHost host, String volume) {
        if (hasRows(host, volume)) {
            lastWritten.remove(volume);
        }
        newest.remove(directory(host, volume));
    }
}
