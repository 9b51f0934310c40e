package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The kernel's table tells which paths are on a share, and where on its server.
final class NetworkMountsTest {
    private static final String TABLE = """
            20 1 0:20 / / rw shared:1 - nfs4 boot:/roots/a rw
            21 20 0:21 / /proc/sys/fs/binfmt_misc rw shared:2 - autofs systemd-1 rw,direct
            22 20 8:1 / /srv rw shared:3 - ext4 /dev/sda1 rw
            23 20 0:23 / /mnt/idle rw shared:4 - autofs systemd-1 rw,direct
            24 20 0:24 / /mnt/nas rw shared:5 - autofs systemd-1 rw,direct
            25 24 0:25 / /mnt/nas rw shared:6 master:2 - nfs4 [fd00::1]:/files rw
            26 25 0:26 / /mnt/nas/tmp rw - tmpfs tmpfs rw
            27 20 0:27 / /mnt/usb rw - autofs systemd-1 rw,direct
            28 27 8:17 / /mnt/usb rw - ext4 /dev/sdb1 rw
            29 20 0:29 / /mnt/my\\040files rw - cifs //nas/my\\040files rw
            30 20 0:30 /app /mnt/gluster rw - fuse.glusterfs localhost:vol rw
            31 20 0:31 / /mnt/ceph rw - ceph 10.0.0.1:6789,10.0.0.2:6789:/ rw
            32 20 147:0 / /mnt/ocfs rw - ocfs2 /dev/drbd0 rw
            33 20 0:33 / /var/lib/docker/volumes/v/_data rw - nfs :/export rw
            """;

    @ParameterizedTest @CsvSource({"/etc/app, local", "/srv/app, local", "/mnt/nasty, local",
            "/proc/sys/fs/binfmt_misc, local", "/mnt/idle/app, AUTOMOUNT",
            "/mnt/nas, MOUNTED /files", "/mnt//nas/app/, MOUNTED /files/app",
            "/mnt/nas/../app, local", "/mnt/nas/tmp/app, local", "/mnt/usb/app, local",
            "/mnt/my files/a, MOUNTED /my files/a", "/mnt/gluster/a, MOUNTED /vol/app/a",
            "/mnt/ceph/a, MOUNTED /a", "/mnt/ocfs/a, MOUNTED",
            "/var/lib/docker/volumes/v/_data, local"})
    void pathIsOnItsInnermostMount(String path, String expected) {
        assertEquals(expected, NetworkMounts.parse(TABLE, "/var/lib/docker").shareOf(path)
                .map(share -> (share.state() + " " + share.export()).strip()).orElse("local"));
    }

    @ParameterizedTest @CsvSource(delimiter = '|', value = {
            "nfs4 nas:/files rw,clientaddr=10.0.0.2,addr=10.0.0.9 | 10.0.0.9",
            "nfs nas:/files rw,mountaddr=10.0.0.1,addr=fd00::9    | fd00::9",
            "cifs //nas/files rw,addr=10.0.0.9,soft               | 10.0.0.9",
            "fuse.rclone drive:files rw                           | drive:",
            "fuse.rclone :s3:files rw                             | :s3:",
            "fuse.glusterfs node1:files rw                        | ''"})
    void serverIsTheAddressOrTheRemote(String mount, String server) {
        assertEquals(server, NetworkMounts.parse("30 20 0:30 / /mnt rw - " + mount, "")
                .shareOf("/mnt/app").orElseThrow().server());
    }
}
