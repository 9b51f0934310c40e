package swarm.core.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The settings of the engine's resolver for a container on the swarm's `networks`, whose user has
/// asked for the settings `own`. The resolver asks the node, at a gateway's address.
public record ResolverSettings(List<Network> networks, ContainerSpec.DnsConfig own) {
    /// The engine's resolver in a container. As a container's own name server it means that the
    /// container asks the node first, and the engine for the names that the node refuses.
    public static final String ENGINE = "127.0.0.11";
    /// With these a look-up outlasts a restart of the daemon. Any option also keeps the engine from
    /// copying those of the host, which may have `ndots`.
    private static final List<String> PATIENCE = List.of("timeout:10", "attempts:10");
    /// An engine that finds this option does not forward names without a dot.
    private static final String NDOTS = "ndots:";
    private static final String VARIABLE = "RES_OPTIONS=";

    /// Returns the settings for the engine. The gateway is named twice, so that the engine repeats
    /// a query that the node has missed.
    public ContainerSpec.DnsConfig config() {
        String gateway = networks.stream()
                .min(Comparator.comparing(network -> network.spec().internal())).orElseThrow()
                .gateway();
        List<String> servers = new ArrayList<>(List.of(gateway));
        servers.addAll(own.nameservers().stream().anyMatch(server -> isInside(server, networks))
                ? own.nameservers() : List.of(gateway));
        Stream<String> added = PATIENCE.stream().filter(option -> options()
                .noneMatch(own -> own.startsWith(option.replaceFirst(":.*", ":"))));
        return new ContainerSpec.DnsConfig(servers, own.search(), Stream.concat(added,
                options().filter(option -> !option.startsWith(NDOTS))).toList());
    }

    /// Returns whether a name server is on one of the networks. The node may not reach it there, so
    /// the container asks it by itself.
    public static boolean isInside(String server, List<Network> networks) {
        return networks.stream().anyMatch(network -> network.subnet().hasHost(server));
    }

    /// Returns the variable that gives `ndots` to the C library; none if the user has not set that
    /// option, or has the variable in `env`. (resolv.conf(5))
    public List<String> environment(List<String> env) {
        return options().filter(option -> option.startsWith(NDOTS)
                && env.stream().noneMatch(variable -> variable.startsWith(VARIABLE)))
                .map(option -> VARIABLE + option).limit(1).toList();
    }

    private Stream<String> options() {
        return own.options().stream().flatMap(option -> Stream.of(option.strip().split("\\s+")));
    }
}
