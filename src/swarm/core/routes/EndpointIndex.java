package swarm.core.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.TaskId;
import swarm.core.store.SharedMap;

/// The endpoints of a network, in groups by the keys that a function gives for each. It is
/// immutable, and a changed index has the same objects for all groups that have not changed.
/// No group is empty.
public record EndpointIndex(Function<NetworkEndpoint, List<String>> keys,
        SharedMap<String, SharedMap<TaskId, NetworkEndpoint>> groups) {
    /// Creates an empty index.
    public EndpointIndex(Function<NetworkEndpoint, List<String>> keys) {
        this(keys, SharedMap.empty());
    }

    /// Returns the index after these changes.
    public EndpointIndex with(List<SharedMap.Difference<TaskId, NetworkEndpoint>> changes) {
        SharedMap<String, SharedMap<TaskId, NetworkEndpoint>> now = groups;
        for (SharedMap.Difference<TaskId, NetworkEndpoint> change : changes) {
            List<String> present = change.now().map(keys).orElse(List.of());
            for (String key : change.before().map(keys).orElse(List.of())) {
                if (!present.contains(key)) {
                    now = now.withOptional(key, now.find(key)
                            .map(group -> group.without(change.key()))
                            .filter(group -> !group.isEmpty()));
                }
            }
            for (String key : present) {
                now = now.with(key, now.find(key).orElseGet(SharedMap::empty)
                        .with(change.key(), change.now().orElseThrow()));
            }
        }
        return new EndpointIndex(keys, now);
    }

    /// Returns the endpoints with a key, in the order of their tasks.
    public List<NetworkEndpoint> find(String key) {
        return groups.find(key).map(SharedMap::values).orElse(List.of());
    }

    /// Returns one endpoint of each group.
    public List<NetworkEndpoint> samples() {
        List<NetworkEndpoint> samples = new ArrayList<>(groups.size());
        groups.forEach((_, group) -> samples.add(group.first()));
        return samples;
    }

    /// Returns the endpoints that pass a test, which must give one result for all of a group.
    public List<NetworkEndpoint> select(Predicate<NetworkEndpoint> test) {
        List<NetworkEndpoint> selected = new ArrayList<>();
        groups.forEach((_, group) -> {
            if (test.test(group.first())) {
                selected.addAll(group.values());
            }
        });
        return selected;
    }
}
