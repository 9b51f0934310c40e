package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The unit starts the daemon only with the state that it has used last. The disk is a bind mount
/// that no fstab has, as with ZFS. `JarInstallSoak` has a disk of fstab, under systemd.
class AwaitMountSlow {
    /// `boot` prints the guard's decision, without its patience. `tick` lets the clock of files
    /// advance.
    private static final String HOST = """
            set -eu
            mount -t tmpfs none /var/lib
            cd /var/lib
            mkdir bin disk swarm
            ln -s /bin/true bin/sleep
            tick() { touch then now; until [ -n "$(find now -newer then)" ]; do touch now; done; }
            boot() {
                if PATH=/var/lib/bin:$PATH sh "$0"; then echo starts; else echo waits; fi
                tick
            }
            """;

    private static String boots(String script) throws IOException {
        TestEngine.need("root".equals(System.getProperty("user.name")), "mounting needs root");
        return CommandResult.run("unshare", "--mount", "sh", "-c", HOST + script,
                InstallSlow.ROOT + "/src/install/await-mount.sh").ok().text().replace('\n', ' ');
    }

    @Test void oldCopyBelowALateDiskIsNotUsed() throws IOException {
        assertEquals("starts starts waits starts", boots("""
                touch swarm/node.json; boot
                cp -a swarm/node.json disk; mount --bind disk swarm; boot
                umount swarm; boot
                mount --bind disk swarm; boot
                """));
    }

    @Test void stateThatWasMovedOffARetiredDiskIsUsed() throws IOException {
        assertEquals("starts waits starts starts", boots("""
                touch disk/node.json; mount --bind disk swarm; boot
                umount swarm; boot
                cp -a disk/node.json swarm; boot
                boot
                """));
    }

    /// Without `-d`, the `sync` of uutils waits for all disks, whichever files it is given.
    @Test void scriptsSyncOnlyTheirOwnFiles() throws IOException {
        assertEquals("", CommandResult.run("grep", "-rnP", "^[^#]*\\bsync\\b(?! -d )",
                InstallSlow.ROOT + "/src/install").out());
    }

    @Test void sameDirectoryNeedsNoMount() throws IOException {
        assertEquals("starts starts", boots("""
                export SWARM_DATA_DIR=/var/lib/disk/swarm; mkdir $SWARM_DATA_DIR
                echo /var/lib/disk > swarm-mount
                mount --bind disk disk; boot
                umount disk; boot
                """));
    }

    @Test void copyOfAHostWithASeparateVarNeedsNone() throws IOException {
        assertEquals("starts", boots("""
                echo /var > swarm-mount
                export SWARM_DATA_DIR=/var/none/swarm; boot
                """));
    }
}
