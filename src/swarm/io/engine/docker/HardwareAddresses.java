package swarm.io.engine.docker;

import java.io.IOException;
import java.util.Map;
import swarm.core.model.TaskNetwork;
import swarm.json.Json;
import swarm.runtime.Cache;
import swarm.runtime.Subprocess;

/// Gives running containers the hardware addresses that the other nodes derive from their IP
/// addresses. Engine 28 ignores the hardware address in a request to connect a container, and
/// chooses a random one then and at each start.
final class HardwareAddresses {
    /// Changes the interface that has the address `$1` to `$2`, and announces that by ARP.
    private static final String CHANGE = """
            PATH=$PATH:/usr/sbin:/sbin
            name=$(ip -o link | sed -n "s|^[0-9]*: \\([^@:]*\\).* link/ether $1 .*|\\1|p")
            [ -n "$name" ] || exit 0
            echo 1 >"/proc/sys/net/ipv4/conf/$name/arp_notify"
            ip link set dev "$name" address "$2"
            """;
    private static final long TIMEOUT_S = 10;
    /// More endpoints than the containers of one node have.
    private static final int SETTLED_MAX = 10_000;

    private final DockerApi api;
    private final NetworkIds networks;
    /// The endpoints that need no change although the engine shows another address, by its id.
    private final Cache<String, Boolean> settled = new Cache<>(SETTLED_MAX);

    HardwareAddresses(DockerApi api, NetworkIds networks) {
        this.api = api;
        this.networks = networks;
    }

    /// Corrects the interfaces of a container, as listed or inspected, on overlay networks. The
    /// next call repeats a change that has failed.
    void correct(Json.Obj container) throws IOException {
        for (Map.Entry<String, Json> network : container.obj("NetworkSettings").obj("Networks")
                .members().entrySet()) {
            Json.Obj endpoint = network.getValue().asObj();
            String address = endpoint.str("IPAddress");
            if (api.endpoint.unix() && !address.isEmpty()
                    && !endpoint.str("MacAddress").equals(TaskNetwork.macAddress(address))
                    && settled.find(endpoint.str("EndpointID")).isEmpty()
                    && (networks.of(network).gateway().isEmpty()
                            || change(container.str("Id"), endpoint))) {
                settled.put(endpoint.str("EndpointID"), true);
            }
        }
    }

    private boolean change(String container, Json.Obj endpoint) throws IOException {
        Json.Obj found = api.ask("/containers/" + container + "/json").found().asObj();
        long pid = found.obj("State").num("Pid");
        try {
            return pid > 0 && Subprocess.run("", TIMEOUT_S, "nsenter",
                    "--net=/proc/" + pid + "/ns/net", "sh", "-c", CHANGE, "sh",
                    endpoint.str("MacAddress"), TaskNetwork.macAddress(endpoint.str("IPAddress")))
                    .succeeded();
        } catch (IOException missingOrHanging) {
            return false;
        }
    }
}
