package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import swarm.core.model.TaskNetwork;
import swarm.json.Json;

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
    /// The engine's ids of the endpoints that need no change, although it shows another address.
    /// Emptied when it is full.
    private final Set<String> settled = ConcurrentHashMap.newKeySet();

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
                    && !settled.contains(endpoint.str("EndpointID"))
                    && (networks.of(network).gateway().isEmpty()
                            || change(container.str("Id"), endpoint))) {
                if (settled.size() >= SETTLED_MAX) {
                    settled.clear();
                }
                settled.add(endpoint.str("EndpointID"));
            }
        }
    }

    private boolean change(String container, Json.Obj endpoint) throws IOException {
        Json.Obj found = api.ask("/containers/" + container + "/json").found().asObj();
        long pid = found.obj("State").num("Pid");
        return pid > 0 && run(List.of("nsenter", "--net=/proc/" + pid + "/ns/net", "sh", "-c",
                CHANGE, "sh", endpoint.str("MacAddress"),
                TaskNetwork.macAddress(endpoint.str("IPAddress"))));
    }

    private static boolean run(List<String> command) throws InterruptedIOException {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(Redirect.DISCARD).start();
            process.waitFor(TIMEOUT_S, TimeUnit.SECONDS);
            return process.destroyForcibly().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        } catch (InterruptedException e) {
            throw new InterruptedIOException("interrupted while an interface was changed");
        }
    }
}
