package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.model.Problem;

/// What a kernel lacks. Modules and the limit of connections belong to the whole machine, so the
/// tests use a copy of the kernel's files.
class NetfilterTest {
    /// The first lines of iptables 1.8.4 and of later ones, for the match and for the target.
    private static final List<String> WITHOUT_CONNMARK = List.of(
            "iptables v1.8.4 (legacy): Couldn't load match `connmark':No such file or directory",
            "Warning: Extension connmark revision 0 not supported, missing kernel module?",
            "Warning: Extension CONNMARK revision 0 not supported, missing kernel module?");

    private static String remedy(Path root, boolean hasNetworks) {
        return new Netfilter(root)
                .problem(hasNetworks, List.of("swarm0"), List.of("eth0", "eth0.7")).remedy();
    }

    private static void setForwarding(Path root, String device, int value) throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("proc/sys/net/ipv4/conf", device))
                .resolve("forwarding"), value + "\n");
    }

    @Test void forwardingIsNamedOnlyWhereTrafficNeedsIt(@TempDir Path root) throws IOException {
        setForwarding(root, "swarm0", 1);
        setForwarding(root, "eth0", 1);
        setForwarding(root, "eth0.7", 0);
        Path all = Files.writeString(root.resolve("proc/sys/net/ipv4/ip_forward"), "0\n");
        assertEquals("", remedy(root, false));
        setForwarding(root, "swarm0", 0);
        assertTrue(remedy(root, false).contains("`sysctl -w net.ipv4.ip_forward=1`"));
        Files.writeString(all, "1\n");
        setForwarding(root, "swarm0", 1);
        setForwarding(root, "eth0", 0);
        assertTrue(remedy(root, false).contains(
                "`sysctl -w net.ipv4.conf.eth0.forwarding=1 net/ipv4/conf/eth0.7/forwarding=1`"));
    }

    @Test void missingBridgeModuleIsNamedOnANodeWithNetworks(@TempDir Path root)
            throws IOException {
        assertEquals("", remedy(root, false));
        assertTrue(remedy(root, true).contains("`modprobe br_netfilter`"));
        Files.createDirectories(root.resolve("proc/sys/net/bridge"));
        assertEquals("", remedy(root, true));
    }

    @Test void nearlyFullTableOfConnectionsIsNamed(@TempDir Path root) throws IOException {
        Path settings = Files.createDirectories(root.resolve("proc/sys/net/netfilter"));
        Files.writeString(settings.resolve("nf_conntrack_max"), "4096\n");
        Files.writeString(settings.resolve("nf_conntrack_count"), "3000\n");
        assertEquals("", remedy(root, false));
        Files.writeString(settings.resolve("nf_conntrack_count"), "4000\n");
        assertTrue(remedy(root, false).contains("nf_conntrack_max=8192`"));
    }

    @Test void refusalForAMissingModuleNamesItAndThePackage(@TempDir Path root) {
        Netfilter kernel = new Netfilter(root);
        for (String refusal : WITHOUT_CONNMARK) {
            Problem problem = kernel.explain("cannot write the firewall rules: " + refusal);
            assertEquals("the kernel lacks the extension connmark of iptables: cannot write the "
                    + "firewall rules: " + refusal, problem.cause());
            assertTrue(problem.remedy().contains("kernel-modules-extra"), problem::text);
        }
        assertEquals("line 3 failed", kernel.explain("line 3 failed").text());
    }

    @Test void oldKernelOfWslIsToBeUpdatedForAnyModule(@TempDir Path root) throws IOException {
        Path release =
                Files.createDirectories(root.resolve("proc/sys/kernel")).resolve("osrelease");
        Netfilter kernel = new Netfilter(root);
        Supplier<Stream<String>> remedies = () -> Stream.of(remedy(root, true),
                kernel.explain(WITHOUT_CONNMARK.getFirst()).remedy(),
                kernel.explain("Error: Unknown device type.").remedy());
        for (String other : List.of("5.10.0-35-amd64", "6.6.87.2-microsoft-standard-WSL2")) {
            Files.writeString(release, other + "\n");
            remedies.get().forEach(text -> assertFalse(text.contains("wsl"), text));
        }
        Files.writeString(release, "5.15.133.1-microsoft-standard-WSL2\n");
        remedies.get().forEach(text -> assertTrue(
                text.contains("`wsl --update`") && !text.contains("package"), text));
    }
}
