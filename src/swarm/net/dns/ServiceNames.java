package swarm.net.dns;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.core.store.SharedMap;

/// The virtual addresses on one network, by the names of those services whose names always resolve.
/// It is immutable.
///
/// @param services the name and the aliases at each address
/// @param byName   the same entries in groups, by each name in lower case; no group is empty
record ServiceNames(SharedMap<String, List<String>> services,
        SharedMap<String, SharedMap<String, List<String>>> byName) {
    static final ServiceNames NONE = new ServiceNames(SharedMap.empty(), SharedMap.empty());

    /// Returns the names of later services. Only the differences are read.
    ServiceNames with(SharedMap<String, List<String>> later) {
        SharedMap<String, SharedMap<String, List<String>>> now = byName;
        for (SharedMap.Difference<String, List<String>> change : later.since(services)) {
            for (String name : inLowerCase(change.before())) {
                now = now.withOptional(name, now.find(name)
                        .map(group -> group.without(change.key()))
                        .filter(group -> !group.isEmpty()));
            }
            for (String name : inLowerCase(change.now())) {
                now = now.with(name, now.find(name).orElseGet(SharedMap::empty)
                        .with(change.key(), change.now().orElseThrow()));
            }
        }
        return new ServiceNames(later, now);
    }

    /// Returns the addresses of the services that have a name in lower case, with all their names.
    SharedMap<String, List<String>> find(String name) {
        return byName.find(name).orElseGet(SharedMap::empty);
    }

    private static List<String> inLowerCase(Optional<List<String>> names) {
        return names.orElse(List.of()).stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    }
}
