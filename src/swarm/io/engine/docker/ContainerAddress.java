package swarm.io.engine.docker;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import swarm.json.Json;

/// Finds the address to which the engine forwards a container's published ports: the one on the
/// network of its default route. Engines choose that network by rules that differ between versions,
/// so the container's routing table is read.
final class ContainerAddress {
    private ContainerAddress() { }

    /// Returns the address for the result of an inspection; empty if the container has none.
    static String of(Json.Obj inspected) {
        List<Json.Obj> networks = new TreeMap<>(inspected.obj("NetworkSettings").obj("Networks")
                .members()).values().stream().map(Json::asObj)
                .filter(network -> !network.str("IPAddress").isEmpty()).toList();
        String gateway = networks.size() > 1 ? gateway(inspected.obj("State").num("Pid")) : "";
        return networks.stream().filter(network -> !gateway.isEmpty()
                        && network.str("Gateway").equals(gateway))
                .findFirst().or(() -> networks.stream().findFirst())
                .map(network -> network.str("IPAddress")).orElse("");
    }

    /// Returns the default gateway of a process; empty if it has none, or has ended. The kernel
    /// prints the four bytes of an address as one number of this processor. (proc_net(5))
    private static String gateway(long pid) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/net/route"))) {
                String[] fields = line.split("\\s+");
                if (fields[1].equals("00000000")) {
                    return InetAddress.getByAddress(ByteBuffer.allocate(Integer.BYTES)
                            .order(ByteOrder.nativeOrder())
                            .putInt(Integer.parseUnsignedInt(fields[2], 16)).array())
                            .getHostAddress();
                }
            }
            return "";
        } catch (IOException ended) {
            return "";
        }
    }
}
