package swarm.io.engine.docker;

import java.io.IOException;
import java.util.Optional;
import swarm.json.Json;

/// The default bridge of an engine that writes firewall rules.
///
/// @param device   its interface
/// @param nftables true if the engine writes its rules with nftables and not with iptables
public record EngineBridge(String device, boolean nftables) {
    private static final String OPTION = "com.docker.network.bridge.";

    /// Returns the bridge; empty if the engine has none, or leaves the firewall to the operator. An
    /// engine with `--iptables=false` shows that only by not masquerading. `FirewallBackend` exists
    /// since version 1.49 of the API.
    public static Optional<EngineBridge> of(DockerApi api) throws IOException {
        Json.Obj options = api.ask("/networks/bridge").found().asObj().obj("Options");
        return !options.str(OPTION + "enable_ip_masquerade").equals("true") ? Optional.empty()
                : Optional.of(new EngineBridge(options.str(OPTION + "name"),
                        api.get("/info").found().asObj().obj("FirewallBackend").str("Driver")
                                .startsWith("nftables")));
    }
}
