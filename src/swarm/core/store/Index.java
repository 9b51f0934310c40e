package swarm.core.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.function.Function;
import swarm.core.model.Cluster;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Dependency;
import swarm.core.model.FileReference;
import swarm.core.model.Network;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.StoredObject;
import swarm.core.model.Subnet;
import swarm.core.model.Task;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskSpec;
import swarm.core.model.Volume;
import swarm.core.model.VolumeUse;
import swarm.core.store.IndexTree.Key;

/// The secondary indexes of the store. Each is defined by a function from an object to its keys;
/// [Tables] keeps them up to date. They are not stored: a snapshot's objects build them again.
///
/// The functions run twice for every change of every object, and must accept all that any release
/// has stored. (swarmkit manager/state/store/memory.go)
enum Index {
    /// Objects by kind and name in lower case. A task is found by the name of its service.
    NAME(Index::name),
    /// Objects by kind and stack.
    STACK(Index::stack),
    MANAGERS(of(Node.class, node -> when(node.manager().isPresent(), ""))),
    DOWN_NODES(of(Node.class, node -> when(node.down(), ""))),
    TASKS_BY_SERVICE(of(Task.class, task -> List.of(Key.of(task.serviceId().text())))),
    TASKS_BY_SLOT(of(Task.class, task -> List.of(slot(Slot.of(task))))),
    /// Tasks that can have data, by the key of their slot's record.
    TASKS_BY_DATA_SLOT(of(Task.class, task ->
            Storage.concerns(task) ? List.of(Key.of(SlotRecord.key(task))) : List.of())),
    TASKS_BY_NODE(of(Task.class, task ->
            task.nodeId().map(node -> List.of(Key.of(node.text()))).orElse(List.of()))),
    TASKS_BY_CONTAINER(of(Task.class, task ->
            when(!task.containerId().isEmpty(), task.containerId()))),
    /// Tasks that have not ended, by network and node.
    TASKS_BY_NETWORK(of(Task.class, task -> task.state().terminal() ? List.of()
            : each(task.networks(), attached -> onNetwork(attached.network().id(),
                    task.nodeId().map(NodeId::text).orElse(""))))),
    SERVICES_BY_NETWORK(of(Service.class, service ->
            each(service.spec().taskTemplate().networks(), attached -> Key.of(attached.target())))),
    SERVICES_BY_DEPENDENCY(of(Service.class, service -> each(service.spec().taskTemplate()
            .containerSpec().map(ContainerSpec::files).orElse(List.of()),
            file -> Key.of(file.id())))),
    /// Services by the networks, secrets and configs of [Service#rollbackTarget].
    SERVICES_BY_ROLLBACK_NEED(of(Service.class, service -> service.rollbackTarget()
            .map(spec -> needs(spec.taskTemplate())).orElse(List.of()))),
    SERVICES_BY_PORT(of(Service.class, service -> each(service.endpoint().ports(),
            port -> new Key(port.protocolOrTcp(), port.publishedPort())))),
    /// Networks by the nodes of their containers that are not tasks.
    NETWORKS_BY_NODE(of(Network.class, network ->
            each(network.attachments(), attachment -> Key.of(attachment.node().text())))),
    SLOTS_BY_HOME(of(SlotRecord.class, slot ->
            slot.home().map(node -> List.of(Key.of(node.text()))).orElse(List.of()))),
    /// Slots whose move is in progress, by their home.
    SLOTS_BY_MOVE(of(SlotRecord.class, slot ->
            when(slot.pendingMove().isPresent(), slot.node().text()))),
    SLOTS_BY_TRANSFER(of(SlotRecord.class, slot ->
            slot.transfer().map(step -> List.of(Key.of(step.order()))).orElse(List.of()))),
    /// Volumes, the homes with them, and their tasks that have not ended: by name, node and kind.
    VOLUME_USERS(Index::volumes),
    /// The services and tasks that refer to a secret or config.
    FILE_USERS(object -> each(FileReference.in(object), file -> Key.of(file.id()))),
    NETWORKS_BY_SUBNET(of(Network.class, network ->
            each(networks(network), found -> subnet(found.subnet())))),
    /// The subnets of networks, and of tasks that hold addresses.
    SUBNETS(object -> each(networks(object), network -> subnet(network.subnet()))),
    /// The tunnel numbers of the same objects.
    VXLAN_IDS(object -> each(networks(object), network -> Key.of(network.vxlanId()))),
    /// The addresses of services, of all tasks, and of the homes of slots.
    ADDRESSES(Index::addresses),
    /// Those of services, and of tasks that have not ended for good.
    HELD_ADDRESSES(Index::heldAddresses);

    /// Precedes the name of superseded content. No name has this character.
    static final String SUPERSEDED = "~";

    private final Function<StoredObject, List<Key>> keys;

    Index(Function<StoredObject, List<Key>> keys) {
        this.keys = keys;
    }

    /// Returns an object's keys in this index; none if the index does not have the object.
    List<Key> keys(StoredObject object) {
        return keys.apply(object);
    }

    /// Returns whether a change of a task leaves all its keys, as most changes of its status do.
    /// It compares all that the indexes read of a task; the large parts only by identity.
    static boolean keepsKeys(Task before, Task after) {
        boolean hasSameState = before.state().terminal() == after.state().terminal()
                && before.occupiesNode() == after.occupiesNode()
                && before.desiredState() == after.desiredState()
                && before.containerId().equals(after.containerId());
        boolean hasSamePlace = before.nodeId().equals(after.nodeId())
                && before.slot() == after.slot() && before.networks() == after.networks()
                && before.kept().equals(after.kept());
        boolean hasSameService = before.serviceId() == after.serviceId()
                && before.serviceName().equals(after.serviceName())
                && before.serviceLabels() == after.serviceLabels() && before.spec() == after.spec();
        return hasSameState && hasSamePlace && hasSameService;
    }

    /// The key of a name, or of the beginning of names.
    static Key name(StoredObject.Kind kind, String name) {
        return Key.of(kind + "/" + name.toLowerCase(Locale.ROOT));
    }

    static Key stack(StoredObject.Kind kind, String stack) {
        return new Key(stack, kind.ordinal());
    }

    /// The keys of one service follow each other, in the order of its slots.
    static Key slot(Slot slot) {
        return slot.node().isEmpty() ? new Key(slot.service().text(), slot.slot())
                : Key.of(slot.service().text() + " " + slot.nodeText());
    }

    static Key onNetwork(String network, String node) {
        return Key.of(network + "/" + node);
    }

    static Key volume(String name, NodeId node, StoredObject.Kind kind) {
        return new Key(volumePrefix(name) + node.text(), kind.ordinal());
    }

    /// The beginning of the keys of a volume on all nodes.
    static String volumePrefix(String name) {
        return name + " ";
    }

    /// The key of a subnet. Neighbours of the same size have consecutive numbers.
    static Key subnet(Subnet subnet) {
        return Key.of((long) subnet.bits() << Integer.SIZE | subnet.first() / subnet.size());
    }

    /// The key of an address of a subnet. Neighbours have consecutive numbers.
    static Key address(Subnet subnet, long offset) {
        return Key.of((long) subnet.bits() << Integer.SIZE | subnet.first() + offset);
    }

    private static List<Key> name(StoredObject object) {
        return switch (object) {
            case Node node -> List.of(name(node.kind(), node.description().hostname()));
            case Service service -> List.of(name(service.kind(), service.spec().name()));
            case Task task -> List.of(name(task.kind(), task.serviceName()));
            case Dependency some -> List.of(name(some.kind(),
                    some.superseded() ? SUPERSEDED + some.spec().name() : some.spec().name()));
            case Network network -> List.of(name(network.kind(), network.name()));
            case Cluster _, SlotRecord _, Volume _ -> List.of();
        };
    }

    private static List<Key> stack(StoredObject object) {
        return switch (object) {
            case Service service -> stack(object, service.spec().labels());
            case Task task -> stack(object, task.serviceLabels());
            case Dependency some -> stack(object, some.spec().labels());
            case Network network -> stack(object, network.spec().labels());
            case Cluster _, Node _, SlotRecord _, Volume _ -> List.of();
        };
    }

    private static List<Key> stack(StoredObject object, SortedMap<String, String> labels) {
        String stack = labels.getOrDefault(Table.STACK_LABEL, "");
        return stack.isEmpty() ? List.of() : List.of(stack(object.kind(), stack));
    }

    private static List<Key> volumes(StoredObject object) {
        return switch (object) {
            case Volume volume -> List.of(volume(volume.name(), volume.node(), volume.kind()));
            case SlotRecord slot ->
                    each(slot.sources(), name -> volume(name, slot.node(), slot.kind()));
            case Task task when task.occupiesNode() -> each(VolumeUse.of(task),
                    use -> volume(use.name(), task.nodeId().orElseThrow(), task.kind()));
            case Cluster _, Node _, Service _, Task _, Dependency _, Network _ -> List.of();
        };
    }

    private static List<Key> needs(TaskSpec spec) {
        List<Key> keys = each(spec.networks(), network -> Key.of(network.target()));
        spec.containerSpec().ifPresent(container ->
                keys.addAll(each(container.files(), file -> Key.of(file.id()))));
        return keys;
    }

    private static List<Network> networks(StoredObject object) {
        return switch (object) {
            case Network network -> network.isOverlay() ? List.of(network) : List.of();
            case Task task when task.holdsAddresses() ->
                    each(task.networks(), TaskNetwork::network);
            case Cluster _, Node _, Service _, Task _, Dependency _, SlotRecord _, Volume _ ->
                    List.of();
        };
    }

    private static List<Key> addresses(StoredObject object) {
        return switch (object) {
            case Service service -> each(service.endpoint().virtualIps(), ip -> address(ip.addr()));
            case Task task -> each(task.networks(), attached ->
                    address(attached.network().subnet(), attached.addresses().getFirst()));
            case SlotRecord slot -> each(slot.addresses(), Index::address);
            case Cluster _, Node _, Network _, Dependency _, Volume _ -> List.of();
        };
    }

    private static List<Key> heldAddresses(StoredObject object) {
        boolean holds = object.kind() == StoredObject.Kind.SERVICE
                || object instanceof Task task && task.holdsAddresses();
        return holds ? addresses(object) : List.of();
    }

    private static Key address(String withPrefixLength) {
        return address(Subnet.parse(withPrefixLength).orElseThrow(), withPrefixLength);
    }

    private static Key address(Subnet subnet, String address) {
        return address(subnet, subnet.offset(address));
    }

    private static <T> Function<StoredObject, List<Key>> of(Class<T> type,
            Function<T, List<Key>> keys) {
        return object -> type.isInstance(object) ? keys.apply(type.cast(object)) : List.of();
    }

    private static List<Key> when(boolean indexed, String text) {
        return indexed ? List.of(Key.of(text)) : List.of();
    }

    /// Maps a list. A stream would cost several times as much for the usual one or two items.
    private static <T, R> List<R> each(List<T> items, Function<T, R> function) {
        List<R> results = new ArrayList<>(items.size());
        items.forEach(item -> results.add(function.apply(item)));
        return results;
    }
}
