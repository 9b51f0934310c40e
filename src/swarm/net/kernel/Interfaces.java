package swarm.net.kernel;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.IpAddress;

/// The kernel's configuration of this machine's links at one moment, as `ip` shows it. Unlike
/// [swarm.runtime.HostInterface] it has links without an address, their bridges, and their tunnels.
final class Interfaces {
    /// The commands for `ip -d -o` whose output [#parse] reads.
    private static final String SHOW = "link show\naddress show\n";

    /// The bridges that Docker names, and those of the swarm's networks.
    private static final Pattern ENGINE_BRIDGE = Pattern.compile("br-(vx[0-9]+|[0-9a-f]{12})");
    private static final Pattern INWARD =
            Pattern.compile("lo|docker.*|swarm[01]|br-[+]|" + ENGINE_BRIDGE.pattern());

    /// The beginnings of the lines for a link and for an address.
    private static final Pattern LINK = Pattern.compile("[0-9]+: ([^\\s@]+)(@\\S*)?: <");
    private static final Pattern ADDRESS = Pattern.compile("[0-9]+: (\\S+)\\s+inet6? ([^\\s/]+)");
    private static final Pattern WILDCARD = Pattern.compile(" *[0-9]+: 0{8}:([0-9A-F]{4})");

    /// The line of `ip -d -o link` for each interface, by name.
    private final TreeMap<String, String> links = new TreeMap<>();
    /// The name of the interface for each IP address.
    private final TreeMap<String, String> addresses = new TreeMap<>();
    /// Each interface with each of its IP addresses, as in `eth0 10.77.0.1`.
    private final TreeSet<String> assigned = new TreeSet<>();

    /// The interfaces in each bridge, by its name.
    private final TreeMap<String, List<String>> members = new TreeMap<>();

    private Interfaces() { }

    static Interfaces read() throws IOException {
        return parse(Command.run(SHOW, "ip", "-d", "-o", "-batch", "-")
                .orFail("cannot list the interfaces of this machine"));
    }

    static Interfaces parse(String listed) {
        Interfaces all = new Interfaces();
        for (String line : listed.lines().toList()) {
            Matcher words = LINK.matcher(line);
            if (words.lookingAt()) {
                all.links.put(words.group(1), line + " ");
            } else if (words.usePattern(ADDRESS).lookingAt()) {
                all.addresses.put(words.group(2), words.group(1));
                all.assigned.add(words.group(1) + " " + words.group(2));
            }
        }
        all.names().forEach(name -> all.members
                .computeIfAbsent(all.value(name, "master"), _ -> new ArrayList<>()).add(name));
        all.members.remove("");
        return all;
    }

    /// Whether this machine has an interface with such a name. Starts no program.
    static boolean any(Predicate<String> name) {
        try {
            return Files.readAllLines(Path.of("/proc/self/net/dev"), StandardCharsets.ISO_8859_1)
                    .stream().map(line -> line.strip().replaceFirst(":.*", "")).anyMatch(name);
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
        int from = start + key.length() + 2;
        return start < 0 ? "" : link.substring(from, Math.max(from, link.indexOf(' ', from)));
    }

    /// Returns the kernel's number of an interface, which is new if it was created again; 0 if
    /// there is no such interface.
    int index(String name) {
        return links.containsKey(name)
                ? Integer.parseInt(link(name), 0, link(name).indexOf(':'), 10) : 0;
    }

    boolean isUp(String name) {
        return link(name).contains(",UP");
    }

    boolean hasMtu(String name, long mtu) {
        return value(name, "mtu").equals(Long.toString(mtu));
    }

    boolean hasAddress(String name, String address) {
        return assigned.contains(name + " " + address);
    }

    /// Whether an address is one of this machine.
    boolean isOwn(String address) {
        return IpAddress.isLoopback(address) || addresses.containsKey(address);
    }

    /// Returns the interfaces by which other machines reach this one. Link-local addresses do not
    /// count, because every interface has one.
    List<PortPath.Link> outward() {
        TreeMap<String, List<String>> byName = new TreeMap<>();
        addresses.forEach((address, name) -> {
            if (!address.startsWith("fe80:") && isOutward(name) && !bridgesOnlyContainers(name)) {
                byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(address);
            }
        });
        List<PortPath.Link> outward = new ArrayList<>();
        byName.forEach((name, all) -> {
            List<String> ipv4 = all.stream().filter(IpAddress::isV4).toList();
            for (String address : ipv4.isEmpty() ? List.of("") : ipv4) {
                outward.add(new PortPath.Link(name, address, ipv4.size() < all.size()));
            }
        });
        return outward;
    }

    /// The engine's bridges may have any name, and may be empty.
    private boolean bridgesOnlyContainers(String name) {
        return link(name).contains(" bridge forward_delay ")
                && in(name).stream().allMatch(member -> member.startsWith("veth"));
    }

    /// Whether a name is not that of loopback, or of an interface of the engine or the swarm.
    static boolean isOutward(String name) {
        return !INWARD.matcher(name).matches();
    }

    /// Returns the interfaces in the bridges of the swarm's networks.
    List<String> onNetworks() {
        return members.keySet().stream().filter(bridge -> bridge.startsWith("br-vx"))
                .flatMap(bridge -> in(bridge).stream()).toList();
    }

    /// Returns the interfaces in a bridge.
    List<String> in(String bridge) {
        return members.getOrDefault(bridge, List.of());
    }

    /// Returns what the rules for published ports need. A bridge is one of containers if it has the
    /// engine's name for one, or only virtual interfaces in it.
    PortRules.Host host() {
        TreeMap<String, Boolean> bridges = new TreeMap<>();
        members.forEach((bridge, names) ->
                bridges.put(bridge, names.stream().allMatch(name -> name.startsWith("veth"))));
        TreeSet<String> inside = new TreeSet<>(List.of("-i docker0", "-i br-+"));
        List<String> outside = new ArrayList<>();
        for (String name : names()) {
            if (name.startsWith("br-") && !ENGINE_BRIDGE.matcher(name).matches()
                    && !bridges.getOrDefault(name, false)) {
                outside.add("-i " + name);
            } else if (!name.startsWith("br-") && bridges.getOrDefault(name, false)) {
                inside.add("-i " + name);
            }
        }
        boolean proxy = bridges.keySet().stream().noneMatch(Interfaces::routesLoopback);
        return new PortRules.Host(List.copyOf(addresses.keySet()), List.copyOf(inside), outside,
                bound -> proxy && (isOwn(bound.host()) || bound.host().equals("0.0.0.0")),
                proxy ? Interfaces::wildcardUdp : Set::of);
    }

    /// Returns the UDP ports that are bound at 0.0.0.0 now. (proc_net(5))
    private static Set<Long> wildcardUdp() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/net/udp"))) {
            return lines.map(WILDCARD::matcher).filter(Matcher::lookingAt)
                    .map(socket -> Long.valueOf(socket.group(1), 16)).collect(Collectors.toSet());
        } catch (IOException noLinux) {
            return Set.of();
        }
    }

    /// An engine sets this for its bridges if it runs no docker-proxy.
    private static boolean routesLoopback(String bridge) {
        try {
            return Files.readString(setting(bridge, "route_localnet")).startsWith("1");
        } catch (IOException gone) {
            return false;
        }
    }

    /// Turns a setting of an interface on, unless it is. Returns whether it was off.
    static boolean enable(String name, String key) throws IOException {
        boolean wasOff = Files.readString(setting(name, key)).startsWith("0");
        if (wasOff) {
            Files.writeString(setting(name, key), "1");
        }
        return wasOff;
    }

    /// Returns the file of one of an interface's settings for IPv4.
    static Path setting(String name, String key) {
        return Path.of("/proc/sys/net/ipv4/conf", name, key);
    }
}
