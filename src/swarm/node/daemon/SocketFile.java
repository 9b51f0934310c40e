package swarm.node.daemon;

import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;
import java.util.Set;
import swarm.io.disk.Directories;
import swarm.io.engine.Engine;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.SharedSocket;
import swarm.io.engine.docker.SocketAccess;

/// The daemon's listening socket. It is bound in a directory that only the daemon can
/// enter, gets its mode and group there, and is renamed into place. No unauthorized process
/// can therefore connect at any time. A socket on which no process answers was left by a
/// killed daemon and is replaced.
///
/// If the daemon's standard input is a socket that already listens at this path, systemd keeps that
/// socket (systemd.exec(5), `StandardInput=socket`): the daemon uses it and leaves it there.
final class SocketFile implements AutoCloseable {
    /// The longest path in a unix socket's address (unix(7): 108 bytes with the final zero).
    private static final int PATH_BYTES_MAX = 107;
    /// The length of the accept queue. The kernel lowers it to its own maximum
    /// (net.core.somaxconn). If the queue of a unix socket is full, a non-blocking client fails at
    /// once, and Go's clients do not block.
    private static final int BACKLOG = Integer.MAX_VALUE;
    private static final Set<PosixFilePermission> SHARED =
            PosixFilePermissions.fromString("rw-rw----");

    private final Path path;
    private final ServerSocketChannel channel;
    /// Whether the file belongs to this process, which then deletes it.
    private final boolean own;
    /// False until the user, systemd or the engine's socket has determined the group.
    private boolean hasGroup;

    private SocketFile(Path path, ServerSocketChannel channel, boolean own, boolean hasGroup) {
        this.path = path;
        this.channel = channel;
        this.own = own;
        this.hasGroup = hasGroup;
    }

    /// Binds a socket at `path` that its owner and `group` may connect to.
    ///
    /// @throws IOException with a one-sentence message if the path is taken or cannot be used
    static SocketFile bind(Path path, Optional<String> group) throws IOException {
        int bytes = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > PATH_BYTES_MAX) {
            throw new IOException("the socket's path is too long: " + path + " needs " + bytes
                    + " bytes, a socket's address holds " + PATH_BYTES_MAX
                    + "; name a shorter one with --host");
        }
        if (System.inheritedChannel() instanceof ServerSocketChannel given
                && given.getLocalAddress().equals(UnixDomainSocketAddress.of(path))) {
            SharedSocket.renew(path);
            return new SocketFile(path, given, false, true);
        }
        refuseTaken(path);
        try {
            return bound(path, group);
        } catch (FileSystemException | SocketException e) {
            String why = e instanceof FileSystemException denied && denied.getReason() == null
                    ? "no write permission for " + denied.getFile() : e.getMessage();
            throw new IOException("cannot make the socket " + path + ": " + why
                    + "; name another place with --host", e);
        }
    }

    private static SocketFile bound(Path path, Optional<String> group) throws IOException {
        Path parent = path.getParent();
        Directories.createReadable(parent);
        Path aside = Files.createTempDirectory(parent, ".swarm",
                Directories.OWNER_ONLY);
        Path made = aside.resolve("s");
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.bind(UnixDomainSocketAddress.of(made), BACKLOG);
            Files.setPosixFilePermissions(made, SHARED);
            if (group.isPresent()) {
                setGroup(made, group.get());
            }
            Files.move(made, path, StandardCopyOption.ATOMIC_MOVE);
            SharedSocket.renew(path);
            return new SocketFile(path, channel, true, group.isPresent());
        } catch (IOException e) {
            channel.close();
            Files.deleteIfExists(made);
            throw e;
        } finally {
            Files.deleteIfExists(aside);
        }
    }

    /// Gives the socket the group of the engine's, if it has none yet and both have one owner. That
    /// group can already act as the owner through the engine, and tasks expect it on the socket
    /// that they mount. Does nothing while the engine has no socket.
    void adoptGroup(Engine engine) {
        Optional<DockerEngine> docker = DockerEngine.of(engine);
        if (hasGroup || docker.isEmpty()) {
            return;
        }
        Optional<SocketAccess> engines =
                SocketAccess.of(Path.of(docker.get().api().endpoint().path()));
        if (engines.isEmpty() || !engines.get().admitsGroup()) {
            return;
        }
        hasGroup = true;
        try {
            if (Files.getAttribute(path, "unix:uid").equals(engines.get().uid())) {
                Files.setAttribute(path, "unix:gid", engines.get().gid(),
                        LinkOption.NOFOLLOW_LINKS);
            }
        } catch (IOException denied) {
            // The user of a rootless engine is not a member of its socket's group.
        }
    }

    /// Returns the channel that accepts connections.
    ServerSocketChannel channel() {
        return channel;
    }

    @Override public void close() throws IOException {
        channel.close();
        if (own) {
            Files.deleteIfExists(path);
        }
    }

    private static void refuseTaken(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        boolean regular = Files.isRegularFile(path) || Files.isDirectory(path);
        if (regular) {
            throw new IOException(path
                    + " exists and is not a socket; choose another path with --host");
        }
        if (answered(path)) {
            throw new IOException("another daemon answers on unix://" + path
                    + "; stop it, or name another socket with --host");
        }
    }

    private static boolean answered(Path path) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            return probe.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private static void setGroup(Path made, String group) throws IOException {
        try {
            Files.getFileAttributeView(made, PosixFileAttributeView.class).setGroup(
                    made.getFileSystem().getUserPrincipalLookupService()
                    .lookupPrincipalByGroupName(group));
        } catch (UserPrincipalNotFoundException e) {
            throw new IOException("there is no group \"" + group + "\" to give the socket to; name "
                    + "one with --group", e);
        }
    }
}
