package swarm.core.routes;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import swarm.core.model.NetworkAttachment;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.StackName;

/// For each network, the [StackName]s of all services of the stacks that use it, as committed. A
/// service counts without a task, and also if only other services of its stack are on the network.
final class StackNames {
    /// A service in a stack, with the ids of its networks.
    private record Member(StackName name, List<String> networks) { }

    /// The names in a stack as text, and the number of its services on each network; never 0.
    private record Stack(TreeSet<String> names, TreeMap<String, Integer> networks) { }

    private final TreeMap<ServiceId, Member> members = new TreeMap<>();
    /// No stack is empty.
    private final TreeMap<String, Stack> stacks = new TreeMap<>();
    /// The names as text, by network id. No set is empty.
    private final TreeMap<String, TreeSet<String>> byNetwork = new TreeMap<>();
    /// Called with a network's id and a name, whenever the network gets or loses that name.
    private final BiConsumer<String, String> onChange;

    StackNames(BiConsumer<String, String> onChange) {
        this.onChange = onChange;
    }

    SortedSet<String> on(String network) {
        return byNetwork.getOrDefault(network, new TreeSet<>());
    }

    /// Takes a new or changed service.
    void put(Service service) {
        Optional<Member> now = member(service.spec());
        if (!now.equals(Optional.ofNullable(members.get(service.id())))) {
            remove(service.id());
            now.ifPresent(member -> add(service.id(), member));
        }
    }

    private static Optional<Member> member(ServiceSpec spec) {
        List<String> networks = spec.taskTemplate().networks().stream()
                .map(NetworkAttachment::target).distinct().toList();
        return networks.stream()
                .map(id -> NetworkEndpoints.serviceNames(spec.name(), spec.taskTemplate(), id))
                .flatMap(names -> StackName.of(names).stream()).findFirst()
                .map(name -> new Member(name, networks));
    }

    private void add(ServiceId service, Member member) {
        members.put(service, member);
        Stack stack = stacks.computeIfAbsent(member.name.stack(),
                _ -> new Stack(new TreeSet<>(), new TreeMap<>()));
        for (String network : member.networks) {
            if (stack.networks.merge(network, 1, Integer::sum) == 1) {
                stack.names.forEach(name -> reserve(network, name));
            }
        }
        stack.names.add(member.name.text());
        stack.networks.keySet().forEach(network -> reserve(network, member.name.text()));
    }

    void remove(ServiceId service) {
        if (!members.containsKey(service)) {
            return;
        }
        Member member = members.remove(service);
        Stack stack = stacks.get(member.name.stack());
        stack.names.remove(member.name.text());
        stack.networks.keySet().forEach(network -> release(network, member.name.text()));
        for (String network : member.networks) {
            stack.networks.merge(network, -1, Integer::sum);
            if (stack.networks.remove(network, 0)) {
                stack.names.forEach(name -> release(network, name));
            }
        }
        if (stack.networks.isEmpty()) {
            stacks.remove(member.name.stack());
        }
    }

    private void reserve(String network, String name) {
        byNetwork.computeIfAbsent(network, _ -> new TreeSet<>()).add(name);
        onChange.accept(network, name);
    }

    private void release(String network, String name) {
        if (on(network).remove(name) && on(network).isEmpty()) {
            byNetwork.remove(network);
        }
        onChange.accept(network, name);
    }
}
