package sim.oracles;

import java.util.List;
import swarm.json.Json;

/// A service as its user knows it: the spec that was sent last, and what the manual promises for
/// such a spec.
public final class Workload {
    static final long FOREVER = Long.MAX_VALUE;
    /// The label of a container that names the update from which it comes.
    public static final String VERSION = "version";
    private static final long NS_PER_MS = 1_000_000;

    public enum Data { NONE, VOLUME, BIND, SHARE }

    public final String id;
    public final Data data;
    public Json.Obj spec;
    public boolean removed;
    /// Whether its update was paused at the last rest.
    public boolean paused;
    /// Whether a host has ever been made to reject its update.
    public boolean wasRejected;
    /// Follows the update or rollback that was requested last.
    public UpdateOracle update = new UpdateOracle();

    public Workload(String id, Data data, Json.Obj spec) {
        this.id = id;
        this.data = data;
        this.spec = spec;
    }

    public String name() {
        return spec.str("Name");
    }

    public String path() {
        return "/services/" + id;
    }

    private String mode() {
        return spec.obj("Mode").members().keySet().iterator().next();
    }

    public boolean global() {
        return mode().startsWith("Global");
    }

    public boolean job() {
        return mode().endsWith("Job");
    }

    public long slots(int hosts) {
        return global() ? hosts
                : spec.obj("Mode").obj(mode()).num(job() ? "TotalCompletions" : "Replicas");
    }

    private Json.Obj container() {
        return spec.obj("TaskTemplate").obj("ContainerSpec");
    }

    public String version() {
        return container().obj("Labels").str(VERSION);
    }

    /// Whether the program ends by itself.
    public boolean ends() {
        return argument(0).equals("exit");
    }

    /// Whether no container of this spec becomes healthy.
    boolean broken() {
        return argument(0).matches("broken|sick");
    }

    long healthyAfterMs() {
        return argument(0).equals("well") ? Long.parseLong(argument(1)) : 0;
    }

    private String argument(int index) {
        return container().arr("Args").get(index).asStr();
    }

    public long graceMs() {
        return container().num("StopGracePeriod") / NS_PER_MS;
    }

    public Json.Obj restartPolicy() {
        return spec.obj("TaskTemplate").obj("RestartPolicy");
    }

    public boolean restarts() {
        return !restartPolicy().str("Condition").equals("none");
    }

    public long restartDelayMs() {
        return restartPolicy().num("Delay") / NS_PER_MS;
    }

    boolean startsFirst() {
        return spec.obj("UpdateConfig").str("Order").equals("start-first");
    }

    long parallelism() {
        return spec.obj("UpdateConfig").num("Parallelism");
    }

    long updateDelayMs() {
        return spec.obj("UpdateConfig").num("Delay") / NS_PER_MS;
    }

    boolean continuesAfterFailure() {
        return spec.obj("UpdateConfig").str("FailureAction").equals("continue");
    }

    /// Whether a new task may need the place of an old one, which must then stop first.
    public boolean onePerHost() {
        return spec.obj("TaskTemplate").obj("Placement").num("MaxReplicas") > 0
                || spec.obj("EndpointSpec").arr("Ports").stream()
                        .anyMatch(port -> port.asObj().str("PublishMode").equals("host"));
    }

    /// Whether this many hosts have room for a new task. With start-first it needs a free one.
    public boolean canUpdateOn(int hosts) {
        return !onePerHost() || !startsFirst() || slots(hosts) < hosts;
    }

    public List<String> constraints() {
        return spec.obj("TaskTemplate").obj("Placement").arr("Constraints").stream()
                .map(Json::asStr).toList();
    }

    /// Whether a slot has a home.
    public boolean local() {
        return !global() && (data == Data.VOLUME || data == Data.BIND);
    }

    /// Whether all slots mount a local volume of the same name.
    boolean hasOneVolume() {
        return local() && data == Data.VOLUME
                && container().arr("Mounts").getFirst().asObj().str("Source").equals(name());
    }

    /// Whether each slot has data of its own.
    public boolean hasDataBySlot() {
        return local() || container().arr("Mounts").stream()
                .anyMatch(mount -> mount.asObj().str("Source").contains("{{"));
    }

    /// Whether a slot waits for its home. Only a label lets it leave.
    public boolean pinned() {
        String label = spec.obj("Labels").str("swarm.data");
        boolean waitEnds = spec.obj("Labels").str("swarm.data-wait").endsWith("s");
        return local() && (label.isEmpty() ? !waitEnds : label.equals("pinned"));
    }

    /// Whether a drain may take a slot to a host that has the same files.
    boolean followsSameFiles() {
        return data == Data.BIND && spec.obj("Labels").str("swarm.data").isEmpty()
                && spec.obj("Labels").str("swarm.data-wait").isEmpty();
    }

    /// Whether a slot leaves a home that is drained or excluded without any wait.
    public boolean leavesAtOnce() {
        return !local() || spec.obj("Labels").str("swarm.data").equals("local");
    }

    /// Returns how long a task waits for its lost node.
    public long waitMs() {
        String label = spec.obj("Labels").str("swarm.data-wait");
        boolean staysForItsNode = restarts() && (global() || pinned());
        if (staysForItsNode || label.equals("forever")) {
            return FOREVER;
        }
        if (!label.isEmpty()) {
            return 1000 * Long.parseLong(label.replace("s", ""));
        }
        return switch (data) {
            case VOLUME, BIND -> global() ? 30_000 : 120_000;
            case SHARE -> 30_000;
            case NONE -> job() || !restarts() ? 30_000 : 3_000;
        };
    }

    @Override public String toString() {
        return String.join(" ", name(), spec.obj("Mode").text(), data.name(),
                spec.obj("Labels").text(), new Json.Arr(container().arr("Args")).text(),
                restartPolicy().text(), spec.obj("TaskTemplate").obj("Placement").text(),
                spec.obj("UpdateConfig").text(), spec.obj("EndpointSpec").text())
                .replace("\"", "").replaceAll("0{9}\\b", "s");
    }
}
