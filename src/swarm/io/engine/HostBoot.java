package swarm.io.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The random id that the kernel draws at each boot. (random(4), boot_id)
public final class HostBoot {
    private HostBoot() { }

    public static String id() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    }
}
