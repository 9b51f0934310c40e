package swarm.net.kernel;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.runtime.Subprocess;

/// Changes the MTU of the interfaces on a network when the smallest MTU of the nodes is no longer
/// the one that the network was created with. Containers keep running and keep their connections.
///
/// Reaching the containers needs the programs `lsns` and `nsenter`.
final class Mtu {
    /// The index of the container's end of a link, and the number of its network namespace.
    private static final Pattern PEER = Pattern.compile("@if([0-9]+):.* link-netnsid ([0-9]+)");

    private Mtu() { }

    /// Sets the MTU of the containers' interfaces in a bridge. Both ends of a link are changed,
    /// that on the host last, because it shows that the work is done.
    static void set(Interfaces interfaces, String bridge, long mtu) throws IOException {
        List<String> others = interfaces.in(bridge).stream()
                .filter(name -> !Tunnel.isDevice(name) && !interfaces.hasMtu(name, mtu)).toList();
        if (others.isEmpty()) {
            return;
        }
        TreeMap<String, String> processes = new TreeMap<>();
        // Since util-linux 2.42, a namespace whose process has ended is listed without a PID.
        Command.output("lsns", "-n", "-t", "net", "-o", "NETNSID,PID").lines()
                .map(line -> line.strip().split(" +")).filter(words -> words.length == 2)
                .forEach(words -> processes.put(words[0], words[1]));
        StringBuilder commands = new StringBuilder();
        for (String name : others) {
            Matcher peer = PEER.matcher(interfaces.link(name));
            if (peer.find() && processes.containsKey(peer.group(2))
                    && setInside(processes.get(peer.group(2)), peer.group(1), mtu)) {
                commands.append("link set " + name + " mtu " + mtu + "\n");
            }
        }
        Command.batch("ip", commands.toString());
    }

    /// Returns false if the container has ended meanwhile.
    private static boolean setInside(String pid, String index, long mtu) throws IOException {
        return Command.run("", "nsenter", "--target", pid, "--net",
                Subprocess.find("ip").orElseThrow().toString(), "link", "set", "dev", "if" + index,
                "mtu", Long.toString(mtu)).succeeded();
    }
}
