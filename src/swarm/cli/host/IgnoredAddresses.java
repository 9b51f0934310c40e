package swarm.cli.host;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import swarm.cli.command.CommandException;
import swarm.core.model.HostSettings;
import swarm.core.model.IpAddress;
import swarm.core.model.Subnet;

/// Refuses a stack file that gives a port an address, as in `127.0.0.1:8081:80`. Docker's client
/// drops the address with a warning, so the daemon would open the port at all addresses. A service
/// whose label `swarm.publish-addr` has the address may keep it, for Compose.
final class IgnoredAddresses {
    /// (docker/cli opts/swarmopts/port.go, `ConvertPortToPortConfig`)
    private static final Pattern WARNING = Pattern.compile("ignoring IP-address \\((?<port>\\[?"
            + "(?<address>[0-9a-fA-F.:]+)]?:(?<published>[0-9-]*):(?<target>\\d+)"
            + "(?:/(?<protocol>\\w+))?)\\)");
    /// In the output of `docker stack config`, whose indentation and order are fixed.
    private static final Pattern SERVICE = Pattern.compile("(?m)^(?= {0,2}\\S)");
    private static final Pattern LABEL = Pattern.compile(
            "(?m)^ {8}" + Pattern.quote(HostSettings.PUBLISH_ADDR) + ": ['\"]?([^'\"\n]*)");
    private static final Pattern ANY_PORT = Pattern.compile("(?m) target: \\d+$");

    private IgnoredAddresses() { }

    /// `config` is all that `docker stack config` prints. A client that lacks this command gives
    /// only the warnings.
    static void check(String config) throws CommandException {
        for (MatchResult warning : WARNING.matcher(config).results().toList()) {
            String address = warning.group("address");
            // Clients before 23 also warn about the address that stands for all.
            if (!address.equals("::") && !isLabelled(warning, config)) {
                throw CommandException.of("cannot deploy: port " + warning.group("port")
                        + " would be open at all addresses, because Docker's client drops the "
                        + "address; " + remedy(warning, config));
            }
        }
    }

    /// The label applies to all ports of a service, so it is offered only if all have the address.
    private static String remedy(MatchResult warning, String config) {
        String value = labelValue(warning.group("address"));
        String services = String.join("", servicesWith(warning, config));
        String otherPorts = services;
        for (MatchResult other : WARNING.matcher(config).results().toList()) {
            if (labelValue(other.group("address")).equals(value)) {
                otherPorts = port(other).matcher(otherPorts).replaceAll("");
            }
        }
        String withoutLabel = "remove that port, or only its address if all may reach it";
        if (services.isEmpty()) {
            return withoutLabel + ". If all ports of the service have that address, see the label "
                    + HostSettings.PUBLISH_ADDR + " in `man swarm-net`";
        }
        if (ANY_PORT.matcher(otherPorts).find()) {
            return withoutLabel;
        }
        return "remove it, and give the service the label " + HostSettings.PUBLISH_ADDR + "="
                + value + " under deploy.labels";
    }

    private static String labelValue(String address) {
        if (IpAddress.isLoopback(address)) {
            return "loopback";
        }
        return IpAddress.isV4(address) ? address : "IPV4-SUBNET";
    }

    /// The warning names no service, so all that have such a port need the label.
    private static boolean isLabelled(MatchResult warning, String config) {
        List<String> services = servicesWith(warning, config);
        return !services.isEmpty() && services.stream().allMatch(service -> subnet(service)
                .filter(subnet -> covers(subnet, warning.group("address"))).isPresent());
    }

    private static List<String> servicesWith(MatchResult warning, String config) {
        return SERVICE.splitAsStream(config).filter(port(warning).asPredicate()).toList();
    }

    private static Pattern port(MatchResult warning) {
        String published = warning.group("published").split("-")[0];
        return Pattern.compile(" target: " + warning.group("target") + "\n"
                + (published.matches("0?") ? "" : " +published: \"?" + published + "\"?\n")
                + " +protocol: " + Optional.ofNullable(warning.group("protocol")).orElse(""));
    }

    private static Optional<Subnet> subnet(String service) {
        TreeMap<String, String> labels = new TreeMap<>();
        LABEL.matcher(service).results()
                .forEach(label -> labels.put(HostSettings.PUBLISH_ADDR, label.group(1)));
        return HostSettings.of(labels).publishSubnet();
    }

    private static boolean covers(Subnet subnet, String address) {
        if (IpAddress.isLoopback(address)) {
            return IpAddress.isLoopback(subnet.address(0));
        }
        return Subnet.parse(address + "/32").filter(subnet::overlaps).isPresent();
    }
}
