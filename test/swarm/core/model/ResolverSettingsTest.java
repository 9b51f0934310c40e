package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.TestObjects;

/// The resolver of a container on an internal network, 10.0.2.0/24, and another, 10.0.1.0/24.
final class ResolverSettingsTest {
    private static ResolverSettings settings(List<String> servers, String... options) {
        return new ResolverSettings(List.of(TestObjects.network("back", 2, true),
                TestObjects.network("front", 1, false)),
                new ContainerSpec.DnsConfig(servers, List.of(), List.of(options)));
    }

    @Test void engineAsksOnlyTheNodeUnlessAServerIsOnTheNetworks() {
        assertEquals(List.of("10.0.1.1", "10.0.1.1"),
                settings(List.of("192.0.2.53")).config().nameservers());
        assertEquals(List.of("10.0.1.1", "10.0.2.9", "192.0.2.53"),
                settings(List.of("10.0.2.9", "192.0.2.53")).config().nameservers());
    }

    @Test void ndotsGoesPastTheEngineAndOtherOptionsStay() {
        ResolverSettings settings = settings(List.of(), "ndots:2 edns0", "timeout:1");
        assertEquals(List.of("attempts:10", "edns0", "timeout:1"), settings.config().options());
        assertEquals(List.of("RES_OPTIONS=ndots:2"), settings.environment(List.of()));
        assertEquals(List.of(), settings.environment(List.of("RES_OPTIONS=rotate")));
    }
}
