package swarm.net.kernel;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import swarm.core.model.Network;
import swarm.core.model.TaskNetwork;

/// The two devices of a network as they should be: the engine's bridge, and our [Tunnel] in it.
///
/// @param from the source address of the tunnel; if it is empty, the kernel chooses one
/// @param port the tunnel's UDP port
record NetworkDevices(Network network, String from, long port, long mtu) {
    /// Returns the commands for `ip` that make the devices as they should be; empty if they are.
    String changes(Interfaces there) {
        if (hasTunnel(there)) {
            return bridgeChanges(there) + tunnelChanges(there);
        }
        String removal = there.index(tunnel()) > 0 ? "link del " + tunnel() + "\n" : "";
        return bridgeChanges(there) + removal + creation();
    }

    /// Whether the tunnel exists with the properties that only its creation sets.
    boolean hasTunnel(Interfaces there) {
        String link = there.link(tunnel());
        return link.contains(" id " + network.vxlanId() + " ") && link.contains(" proxy ")
                && Tunnel.sends(link, from, port);
    }

    private String bridgeChanges(Interfaces there) {
        String bridge = network.bridge();
        String gateway = TaskNetwork.macAddress(network.gateway());
        StringBuilder commands = new StringBuilder();
        boolean isPrepared = there.value(bridge, "link/ether").equals(gateway)
                && there.hasMtu(bridge, mtu)
                && !there.value(bridge, "nf_call_iptables").equals("0");
        if (!isPrepared) {
            commands.append("link set " + bridge + " address " + gateway + " mtu " + mtu
                    + " type bridge nf_call_iptables 1\n");
        }
        // The engine may still be creating a bridge that has no container.
        boolean hasContainer = !there.in(bridge).stream().allMatch(tunnel()::equals);
        if (hasContainer && !there.hasAddress(bridge, network.gateway())) {
            commands.append("address replace " + network.gateway() + "/" + network.subnet().bits()
                    + " broadcast + dev " + bridge + "\n");
        }
        if (hasContainer && !there.isUp(bridge)) {
            commands.append("link set " + bridge + " up\n");
        }
        return commands.toString();
    }

    private String tunnelChanges(Interfaces there) {
        boolean isConnected = there.value(tunnel(), "master").equals(network.bridge())
                && there.isUp(tunnel()) && there.hasMtu(tunnel(), mtu)
                && there.link(tunnel()).contains(" learning off ");
        return isConnected ? "" : "link set " + tunnel() + connection() + "\n" + noLearning();
    }

    /// The tunnel has its bridge from the beginning, or it would look like one that is left over.
    private String creation() {
        return "link add " + tunnel() + " address " + macAddress() + connection()
                + " type vxlan id " + network.vxlanId() + " nolearning proxy dstport " + port
                + (from.isEmpty() ? "" : " local " + from) + "\n" + noLearning();
    }

    private String connection() {
        return " mtu " + mtu + " master " + network.bridge() + " up";
    }

    private String noLearning() {
        return "link set " + tunnel() + " type bridge_slave learning off\n";
    }

    /// Returns a hardware address for the tunnel that no container has. A device that is created
    /// without one gets it from udev a moment later, and the kernel then drops all its neighbours.
    /// Any address works, so a changed one stays.
    private String macAddress() {
        byte[] id = ByteBuffer.allocate(Integer.BYTES).putInt((int) network.vxlanId()).array();
        return "02:53:" + HexFormat.ofDelimiter(":").formatHex(id);
    }

    private String tunnel() {
        return Tunnel.device(network);
    }
}
