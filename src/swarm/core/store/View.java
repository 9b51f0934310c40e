package swarm.core.store;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.DataLocation;
import swarm.core.model.Dependency;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.model.TaskId;

/// The whole replicated state after a log entry. It is immutable and can be read from any
/// thread at any time. Lists are in the order of ids. Tasks are also indexed by service and
/// by node, services by name.
public final class View {
    private static final String AFTER_SEPARATOR = "0";
    private static final String SEPARATOR = "/";

    private final long index;
    /// Never changed once a view has them.
    private final Indexes indexes;
    private final RequestResults results;

    private View(long index, Indexes indexes, RequestResults results) {
        this.index = index;
        this.indexes = indexes;
        this.results = results;
    }

    /// The state before the first entry.
    public static View empty() {
        return new View(0, new Indexes(), RequestResults.none());
    }

    /// The log index of the last entry applied.
    public long index() {
        return index;
    }

    /// The release that a manager must run to read the log so far.
    public int release() {
        return indexes.release;
    }

    /// The swarm; empty until the entry that creates it is applied.
    public Optional<Cluster> cluster() {
        return indexes.cluster;
    }

    /// The swarm's settings; those of a new swarm until it exists.
    public ClusterSpec settings() {
        return indexes.cluster.map(Cluster::spec).orElseGet(ClusterSpec::initial);
    }

    /// Returns a node by id.
    public Optional<Node> node(NodeId id) {
        return indexes.nodes.find(id.text());
    }

    /// Returns all nodes.
    public List<Node> nodes() {
        return indexes.nodes.values();
    }

    /// Returns the node of a task; empty if it has none, or if the node was removed.
    public Optional<Node> nodeOf(Task task) {
        return task.nodeId().flatMap(this::node);
    }

    /// Returns a service by id.
    public Optional<Service> service(ServiceId id) {
        return indexes.services.find(id.text());
    }

    /// Returns a service by name. The case of letters does not matter.
    public Optional<Service> serviceNamed(String name) {
        return indexes.servicesByName.find(name.toLowerCase(Locale.ROOT));
    }

    /// Returns all services.
    public List<Service> services() {
        return indexes.services.values();
    }

    /// Returns a task by id.
    public Optional<Task> task(TaskId id) {
        return indexes.tasks.find(id.text());
    }

    /// Returns all tasks.
    public List<Task> tasks() {
        return indexes.tasks.values();
    }

    /// Returns the tasks of a service, including those that have ended.
    public List<Task> tasksOf(ServiceId id) {
        return indexes.tasksByService.between(id.text() + SEPARATOR, id.text() + AFTER_SEPARATOR);
    }

    /// Returns the tasks assigned to a node, including those that have ended.
    public List<Task> tasksOn(NodeId id) {
        return indexes.tasksByNode.between(id.text() + SEPARATOR, id.text() + AFTER_SEPARATOR);
    }

    /// Returns a secret or config by id.
    public Optional<Dependency> dependency(String id) {
        return indexes.dependencies.find(id);
    }

    /// Returns all secrets, or all configs.
    public List<Dependency> dependencies(StoredObject.Kind kind) {
        return indexes.dependencies.values().stream().filter(some -> some.kind() == kind).toList();
    }

    /// Returns a network by id.
    public Optional<Network> network(String id) {
        return indexes.networks.find(id);
    }

    /// Returns all networks.
    public List<Network> networks() {
        return indexes.networks.values();
    }

    /// Returns the containers that users have started on a network, on nodes that are in the swarm.
    public List<Network.Attachment> attachments(Network network) {
        return network.attachments().stream().filter(its -> node(its.node()).isPresent()).toList();
    }

    /// Returns the location of a slot's data by its key.
    public Optional<DataLocation> dataLocation(String key) {
        return indexes.dataLocations.find(key);
    }

    /// Returns the locations of the data of all slots.
    public List<DataLocation> dataLocations() {
        return indexes.dataLocations.values();
    }

    /// Returns the outcome of a client's write; empty if it is unknown or too old.
    public Optional<Outcome> answer(String requestId) {
        return results.find(requestId);
    }

    /// Returns the request ids of the last clients' writes, at most `count`, oldest first.
    public List<String> lastWrites(int count) {
        List<RequestResults.RequestResult> all = results.all();
        return all.subList(Math.max(0, all.size() - count), all.size()).stream()
                .map(RequestResults.RequestResult::requestId).toList();
    }

    /// Returns the kept outcomes of client writes.
    RequestResults answers() {
        return results;
    }

    /// Returns an object by kind and id.
    Optional<? extends StoredObject> find(StoredObject.Kind kind, String key) {
        return switch (kind) {
            case CLUSTER -> indexes.cluster.filter(c -> c.key().equals(key));
            case NODE -> indexes.nodes.find(key);
            case SERVICE -> indexes.services.find(key);
            case TASK -> indexes.tasks.find(key);
            case SECRET, CONFIG -> indexes.dependencies.find(key);
            case NETWORK -> indexes.networks.find(key);
            case DATA_LOCATION -> indexes.dataLocations.find(key);
        };
    }

    /// Whether another object of the same kind has the object's name.
    boolean nameTaken(StoredObject object) {
        return switch (object) {
            case Service service -> serviceNamed(service.spec().name())
                    .filter(other -> !other.id().equals(service.id())).isPresent();
            case Dependency added -> dependencies(added.kind()).stream().anyMatch(other ->
                    other.spec().name().equalsIgnoreCase(added.spec().name())
                    && !other.id().equals(added.id()));
            case Network network -> networks().stream().anyMatch(other ->
                    other.name().equalsIgnoreCase(network.name())
                    && !other.id().equals(network.id()));
            case Cluster _, Node _, Task _, DataLocation _ -> false;
        };
    }

    /// Returns a copy that has this object. An object with the same id must be in the same place
    /// of all indexes, or have been removed.
    View with(StoredObject object) {
        Indexes changed = new Indexes(indexes);
        changed.put(object);
        return new View(index, changed, results);
    }

    View without(StoredObject object) {
        Indexes changed = new Indexes(indexes);
        changed.remove(object);
        return new View(index, changed, results);
    }

    View withAnswers(RequestResults answers) {
        return new View(index, indexes, answers);
    }

    /// Returns the view after an entry that managers can read from the release `since` on.
    View after(long entry, int since) {
        Indexes changed = new Indexes(indexes);
        changed.release = Math.max(indexes.release, since);
        return new View(entry, changed, results);
    }

    /// The indexes while an entry is applied. Each field is replaced by a changed copy; the view
    /// that it came from does not change.
    static final class Indexes {
        /// The swarm; empty until it is created.
        private Optional<Cluster> cluster = Optional.empty();
        /// By id.
        private ImmutableTreeMap<String, Node> nodes = ImmutableTreeMap.empty();
        /// By id. Has the same services as the index by name.
        private ImmutableTreeMap<String, Service> services = ImmutableTreeMap.empty();
        /// By name in lower case.
        private ImmutableTreeMap<String, Service> servicesByName = ImmutableTreeMap.empty();
        /// By id. Has the same tasks as the index by service.
        private ImmutableTreeMap<String, Task> tasks = ImmutableTreeMap.empty();
        /// By service id, a slash and task id.
        private ImmutableTreeMap<String, Task> tasksByService = ImmutableTreeMap.empty();
        /// By node id, a slash and task id. Has only tasks that are assigned to a node.
        private ImmutableTreeMap<String, Task> tasksByNode = ImmutableTreeMap.empty();
        /// Secrets and configs by id.
        private ImmutableTreeMap<String, Dependency> dependencies = ImmutableTreeMap.empty();
        /// By id.
        private ImmutableTreeMap<String, Network> networks = ImmutableTreeMap.empty();
        /// By key.
        private ImmutableTreeMap<String, DataLocation> dataLocations = ImmutableTreeMap.empty();
        /// The highest release that a command so far needs a manager to be of.
        private int release = 1;

        Indexes() { }

        private Indexes(Indexes other) {
            cluster = other.cluster;
            nodes = other.nodes;
            services = other.services;
            servicesByName = other.servicesByName;
            tasks = other.tasks;
            tasksByService = other.tasksByService;
            tasksByNode = other.tasksByNode;
            dependencies = other.dependencies;
            networks = other.networks;
            dataLocations = other.dataLocations;
            release = other.release;
        }

        /// Whether both versions of an object have the same keys in all indexes. If not, the old
        /// one must be removed before the new one is put. A task never changes its service.
        static boolean samePlace(StoredObject before, StoredObject after) {
            return switch (before) {
                case Service s -> nameOf(s).equals(nameOf((Service) after));
                case Task t -> t.nodeId().isEmpty() || t.nodeId().equals(((Task) after).nodeId());
                case Cluster _, Node _, Dependency _, Network _, DataLocation _ -> true;
            };
        }

        /// Stores an object in all indexes.
        void put(StoredObject object) {
            switch (object) {
                case Cluster c -> cluster = Optional.of(c);
                case Node n -> nodes = nodes.with(n.key(), n);
                case Dependency d -> dependencies = dependencies.with(d.key(), d);
                case Network n -> networks = networks.with(n.key(), n);
                case DataLocation d -> dataLocations = dataLocations.with(d.key(), d);
                case Service s -> {
                    services = services.with(s.key(), s);
                    servicesByName = servicesByName.with(nameOf(s), s);
                }
                case Task t -> {
                    tasks = tasks.with(t.key(), t);
                    tasksByService = tasksByService.with(ofService(t), t);
                    if (t.nodeId().isPresent()) {
                        tasksByNode = tasksByNode.with(onNode(t), t);
                    }
                }
            }
        }

        /// Removes an object from all indexes.
        void remove(StoredObject object) {
            switch (object) {
                case Cluster _ -> cluster = Optional.empty();
                case Node n -> nodes = nodes.without(n.key());
                case Dependency d -> dependencies = dependencies.without(d.key());
                case Network n -> networks = networks.without(n.key());
                case DataLocation d -> dataLocations = dataLocations.without(d.key());
                case Service s -> {
                    services = services.without(s.key());
                    servicesByName = servicesByName.without(nameOf(s));
                }
                case Task t -> {
                    tasks = tasks.without(t.key());
                    tasksByService = tasksByService.without(ofService(t));
                    if (t.nodeId().isPresent()) {
                        tasksByNode = tasksByNode.without(onNode(t));
                    }
                }
            }
        }

        private static String nameOf(Service service) {
            return service.spec().name().toLowerCase(Locale.ROOT);
        }

        private static String ofService(Task task) {
            return task.serviceId().text() + SEPARATOR + task.key();
        }

        private static String onNode(Task task) {
            return task.nodeId().orElseThrow().text() + SEPARATOR + task.key();
        }
    }
}
