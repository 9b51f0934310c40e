package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a kernel lacks. Modules and the limit of connections belong to the whole machine, so the
/// tests use a copy of the kernel's files.
class NetfilterTest {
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

    @Test void refusalForAMissingModuleNamesThePackage() {
        assertTrue(Netfilter.withRemedy("Warning: Extension comment revision 0 not supported, "
                + "missing kernel module?").remedy().contains("kernel-modules-extra"));
        assertEquals("line 3 failed", Netfilter.withRemedy("line 3 failed").text());
    }
}
