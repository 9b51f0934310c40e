package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a kernel lacks. Modules and the limit of connections belong to the whole machine, so the
/// tests use a copy of the kernel's files.
class NetfilterTest {
    @Test void missingBridgeModuleIsNamedOnANodeWithNetworks(@TempDir Path root)
            throws IOException {
        Netfilter kernel = new Netfilter(root);
        assertEquals("", kernel.problem(false));
        assertTrue(kernel.problem(true).contains("`modprobe br_netfilter`"));
        Files.createDirectories(root.resolve("proc/sys/net/bridge"));
        assertEquals("", kernel.problem(true));
    }

    @Test void nearlyFullTableOfConnectionsIsNamed(@TempDir Path root) throws IOException {
        Path settings = Files.createDirectories(root.resolve("proc/sys/net/netfilter"));
        Files.writeString(settings.resolve("nf_conntrack_max"), "4096\n");
        Files.writeString(settings.resolve("nf_conntrack_count"), "3000\n");
        assertEquals("", new Netfilter(root).problem(false));
        Files.writeString(settings.resolve("nf_conntrack_count"), "4000\n");
        assertTrue(new Netfilter(root).problem(false).contains("nf_conntrack_max=8192`"));
    }

    @Test void refusalForAMissingModuleNamesThePackage() {
        assertTrue(Netfilter.withRemedy("Warning: Extension comment revision 0 not supported, "
                + "missing kernel module?").contains("kernel-modules-extra"));
        assertEquals("line 3 failed", Netfilter.withRemedy("line 3 failed"));
    }
}
