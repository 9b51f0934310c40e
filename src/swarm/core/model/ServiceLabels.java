package swarm.core.model;

import java.util.Collection;
import java.util.List;

/// The labels by which a service sets what Docker's API has no field for.
public final class ServiceLabels {
    private static final List<String> ALL = List.of(HostSettings.DEVICES, HostSettings.PRIVILEGED,
            HostSettings.SHM_SIZE, HostSettings.PUBLISH_ADDR, NameResolution.LABEL, Storage.LABEL,
            DataWait.LABEL);

    private ServiceLabels() { }

    /// Returns those that only the containers of a service have, where they have no effect.
    public static List<String> misplaced(Collection<String> ofService,
            Collection<String> ofContainers) {
        return ALL.stream().filter(name -> ofContainers.contains(name) && !ofService.contains(name))
                .toList();
    }
}
