package e2e.node;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/// A daemon that starts on a disk without room, which a task keeps full.
class FullDiskSlow {
    /// A test of a daemon whose state is on a small disk.
    interface Trial {
        void run(Lab lab) throws IOException;
    }

    static void onSmallDisk(Lab lab, Trial trial) throws IOException {
        try (lab) {
            TestEngine.need("root".equals(System.getProperty("user.name")), "mounting needs root");
            Files.createDirectory(lab.state());
            CommandResult.run("mount", "-t", "tmpfs", "-o", "size=16m,mode=0700", "swarm-test",
                    lab.state().toString()).ok();
            try {
                trial.run(lab.start().init());
            } finally {
                lab.kill();
                CommandResult.run("umount", "-l", lab.state().toString()).ok();
            }
        }
    }

    @Test void daemonStartsAndRemovesTheServiceThatFillsTheDisk() throws IOException {
        onSmallDisk(Lab.ofProcesses(), lab -> {
            lab.swarm("service", "create", "-d", "--name", "filler", "x", "sh", "-c",
                    "sleep 1; while :; do cat /dev/zero; sleep 0.1; done").ok();
            Lab.await("the disk is full", () -> room(lab) == 0);
            for (int start = 0; start < 2; start++) {
                lab.kill();
                lab.start();
            }
            lab.swarm("service", "rm", "filler").ok();
            Lab.await("there is room", () -> room(lab) > 1 << 20);
        });
    }

    static long room(Lab lab) throws IOException {
        return Files.getFileStore(lab.state()).getUsableSpace();
    }
}
