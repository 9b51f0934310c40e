package swarm.net.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import swarm.core.model.IpAddress;

/// The kernel's configuration of this machine's links at one moment, as `ip` shows it. Unlike
/// [swarm.runtime.HostInterface] it has links without an address, their bridges, and their tunnels.
final class Interfaces {
    /// The bridges that Docker names, and those of the swarm's networks.
    private static final String ENGINE_BRIDGE = "br-(vx[0-9]+|[0-9a-f]{12})";

    /// The line of `ip -d -o link` for each interface, by name.
    private final TreeMap<String, String> links = new TreeMap<>();
    /// The name of the interface for each IP address.
    private final TreeMap<String, String> addresses = new TreeMap<>();

    private Interfaces() { }

    static Interfaces read() throws IOException {
        Interfaces all = new Interfaces();
        for (String line : Command.run("link show\naddress show\n", "ip", "-d", "-o", "-batch", "-")
                .orFail("cannot list the interfaces of this machine").lines().toList()) {
            String[] words = line.split("\\s+");
            if (line.matches("[0-9]+: \\S+: <.*")) {
                all.links.put(words[1].replaceFirst("(@.*)?:$", ""), line + " ");
            } else if (line.matches("[0-9]+: \\S+\\s+inet6? .*")) {
                all.addresses.put(words[3].replaceFirst("/.*", ""), words[1]);
            }
        }
        return all;
    }

    /// Whether this machine has an interface with such a name. Starts no program.
    static boolean any(Predicate<String> name) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/net/dev"))) {
            return lines.map(line -> line.strip().replaceFirst(":.*", "")).anyMatch(name);
        } catch (IOException noLinux) {
            return false;
        }
    }

    Set<String> names() {
        return links.keySet();
    }

    /// Returns the description of an interface; empty if there is no such interface.
    String link(String name) {
        return links.getOrDefault(name, "");
    }

    /// Returns the word after `key` in the description of an interface; empty if it has none.
    String value(String name, String key) {
        String link = link(name);
        int start = link.indexOf(" " + key + " ");
        return start < 0 ? "" : link.substring(start + key.length() + 2).split(" ", 2)[0];
    }

    /// Returns the kernel's number of an interface, which is new if it was created again; 0 if
    /// there is no such interface.
    int index(String name) {
        return links.containsKey(name) ? Integer.parseInt(link(name).split(":", 2)[0]) : 0;
    }

    /// Whether an address is one of this machine.
    boolean isOwn(String address) {
        return IpAddress.isLoopback(address) || addresses.containsKey(address);
    }

    /// Returns the interfaces in the bridges of the swarm's networks.
    List<String> onNetworks() {
        return names().stream().filter(name -> value(name, "master").startsWith("br-vx")).toList();
    }

    /// Returns what the rules for published ports need. A bridge is one of containers if it has the
    /// engine's name for one, or only virtual interfaces in it.
    PortRules.Host host() {
        TreeMap<String, Boolean> bridges = new TreeMap<>();
        names().forEach(name -> bridges.merge(value(name, "master"), name.startsWith("veth"),
                Boolean::logicalAnd));
        bridges.remove("");
        TreeSet<String> inside = new TreeSet<>(List.of("-i docker0", "-i br-+"));
        List<String> outside = new ArrayList<>();
        for (String name : names()) {
            if (name.startsWith("br-") && !name.matches(ENGINE_BRIDGE)
                    && !bridges.getOrDefault(name, false)) {
                outside.add("-i " + name);
            } else if (!name.startsWith("br-") && bridges.getOrDefault(name, false)) {
                inside.add("-i " + name);
            }
        }
        boolean proxy = bridges.keySet().stream().noneMatch(Interfaces::routesLoopback);
        return new PortRules.Host(List.copyOf(addresses.keySet()), List.copyOf(inside), outside,
                bound -> proxy && (isOwn(bound.host()) || bound.host().equals("0.0.0.0")));
    }

    /// An engine sets this for its bridges if it runs no docker-proxy.
    private static boolean routesLoopback(String bridge) {
        try {
            return Files.readString(setting(bridge, "route_localnet")).startsWith("1");
        } catch (IOException gone) {
            return false;
        }
    }

    /// Returns the file of one of an interface's settings for IPv4.
    static Path setting(String name, String key) {
        return Path.of("/proc/sys/net/ipv4/conf", name, key);
    }
}
