package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import swarm.core.model.ContainerSpec;

/// Who may connect to a unix socket: that needs the permission to write its file (unix(7)).
public record SocketAccess(int uid, int gid, int mode) {
    private static final int TYPE = 0170000;
    private static final int SOCKET = 0140000;
    private static final int GROUP_WRITE = 0020;
    private static final int OTHERS_WRITE = 0002;

    /// Returns empty if there is no socket at the path.
    public static Optional<SocketAccess> of(Path socket) {
        try {
            Map<String, Object> file = Files.readAttributes(socket, "unix:uid,gid,mode");
            int mode = (int) file.get("mode");
            if ((mode & TYPE) != SOCKET) {
                return Optional.empty();
            }
            return Optional.of(
                    new SocketAccess((int) file.get("uid"), (int) file.get("gid"), mode));
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    public boolean admitsGroup() {
        return (mode & GROUP_WRITE) != 0;
    }

    /// Whether a container may connect whatever its user id. Only its image knows the number of a
    /// group that is given by name.
    boolean admits(ContainerSpec spec) {
        boolean member = spec.user().endsWith(":" + gid) || spec.groups().contains("" + gid);
        return member && admitsGroup() || (mode & OTHERS_WRITE) != 0;
    }
}
