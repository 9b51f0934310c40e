package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import swarm.core.model.ContainerSpec;
import swarm.core.model.Mount;
import swarm.io.disk.Directories;
import swarm.runtime.BlockingCalls;
import swarm.runtime.Subprocess;

/// The daemon's socket in containers. Many public stacks mount the engine's socket,
/// `/var/run/docker.sock`, and expect the API of a swarm node there. Their tasks get the daemon's
/// socket instead.
///
/// A mounted file stays the one that it was, and each start of the daemon makes another socket.
/// Therefore the container mounts a directory with a hard link to the socket, and has a symbolic
/// link to that at the place that it asked for.
public final class SharedSocket {
    /// Longer than a call keeps its place in the agent's lane, so that other calls get their turn.
    private static final long SEARCH_MS = 10_000;
    /// Prints a letter for each argument: `y` if it is a socket.
    private static final String SOCKET_TEST =
            "for path; do if [ -S \"$path\" ]; then printf y; else printf n; fi; done";
    private static final String NAME = "docker.sock";
    private static final List<String> STANDARD =
            List.of("/var/run/docker.sock", "/run/docker.sock");

    /// The places at which a container has the engine's socket: `mounted` by itself, or in mounted
    /// directories.
    record Places(List<String> mounted, List<String> inDirectories) { }

    /// All mounts of a container, and its further groups.
    record Access(List<Mount> mounts, List<String> groups) {
        Access with(List<Mount> further) {
            return new Access(Stream.concat(mounts.stream(), further.stream()).toList(), groups);
        }
    }

    private final Path socket;
    /// The path of the engine's socket.
    private final String engine;
    private final BlockingCalls<List<Mount>, Places> searches = new BlockingCalls<>("bind-sources");

    SharedSocket(Path socket, String engine) {
        this.socket = socket;
        this.engine = engine;
    }

    /// Links a new socket into the directory, if some container has used it.
    public static void renew(Path socket) throws IOException {
        if (Files.isDirectory(directory(socket)) && Directories.isTrusted(directory(socket))) {
            link(socket);
        }
    }

    private static Path directory(Path socket) {
        return Path.of(socket + ".d");
    }

    private static synchronized void link(Path socket) throws IOException {
        // Whatever the umask: the socket's own mode decides who may connect.
        Files.setPosixFilePermissions(directory(socket), Directories.ALL_READ);
        Path aside = directory(socket).resolve("." + NAME);
        Files.deleteIfExists(aside);
        Files.createLink(aside, socket);
        Files.move(aside, directory(socket).resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns whether a socket of the host is the engine's or the daemon's, by any path.
    private boolean isKnown(Path file) {
        return Stream.concat(STANDARD.stream(), Stream.of(engine, socket.toString()))
                .anyMatch(known -> isSame(file, Path.of(known)));
    }

    /// Returns whether an absolute path and another one name the same file; false if one is absent.
    public static boolean isSame(Path one, Path other) {
        try {
            return one.isAbsolute() && Files.isSameFile(one, other);
        } catch (IOException absent) {
            return false;
        }
    }

    /// Returns whether a mount is a bind mount, and has paths as its source and target.
    private static boolean isBind(Mount mount) {
        return mount.type().orElse(Mount.Type.BIND) == Mount.Type.BIND
                && !(mount.source() + mount.target()).contains("\0");
    }

    /// Returns the bind mounts of a container, which may have the socket.
    static List<Mount> binds(ContainerSpec spec) {
        return spec.mounts().stream().filter(SharedSocket::isBind).toList();
    }

    /// Finds the socket in bind mounts. Returns empty if that takes longer than [#SEARCH_MS],
    /// because a source is on a file share that hangs.
    Optional<Places> find(List<Mount> binds) throws IOException {
        if (binds.isEmpty()) {
            return Optional.of(new Places(List.of(), List.of()));
        }
        return searches.await(binds, SEARCH_MS, () -> search(binds));
    }

    private Places search(List<Mount> binds) throws IOException {
        List<Path> sockets = socketsAmong(binds.stream().map(bind -> Path.of(bind.source()))
                .flatMap(source -> Stream.of(source, source.resolve(NAME))).toList());
        Places found = new Places(new ArrayList<>(), new ArrayList<>());
        for (Mount bind : binds) {
            Path source = Path.of(bind.source());
            Path inside = source.resolve(NAME);
            if (STANDARD.contains(source.normalize().toString())
                    || sockets.contains(source) && isKnown(source)) {
                found.mounted().add(bind.target());
            }
            if (sockets.contains(inside) && isKnown(inside) && !isSame(inside, socket)) {
                found.inDirectories().add(Path.of(bind.target(), NAME).toString());
            }
        }
        return found;
    }

    /// Returns the paths that lead to sockets, however long that takes. Another process follows
    /// them, because a thread that waits for a share may be unkillable. It would keep the daemon
    /// from ending, with its lock and its ports.
    private static List<Path> socketsAmong(List<Path> paths) throws IOException {
        String[] arguments = Stream.concat(Stream.of("-c", SOCKET_TEST, "sh"),
                paths.stream().map(Path::toString)).toArray(String[]::new);
        String answers = Subprocess.run("", Long.MAX_VALUE, "/bin/sh", arguments)
                .orFail("cannot read the sources of bind mounts");
        return IntStream.range(0, paths.size()).filter(i -> answers.startsWith("y", i))
                .mapToObj(paths::get).toList();
    }

    /// Returns the places that get the symbolic link. A read-only root cannot have one, and another
    /// mount would hide it.
    static List<String> links(ContainerSpec spec, Places found) {
        return found.mounted().stream().filter(place -> !spec.readOnly()
                && place.getBytes(StandardCharsets.UTF_8).length < TarHeader.NAME_BYTES
                && spec.mounts().stream().map(Mount::target).noneMatch(other ->
                        !other.equals(place) && inImage(place).startsWith(inImage(other) + "/")))
                .toList();
    }

    /// In most images `/var/run` is a link to `/run`.
    private static String inImage(String place) {
        return place.replaceAll("/(\\.?/)+", "/").replaceFirst("^/var/run(/|$)", "/run/")
                .replaceFirst("/$", "");
    }

    /// Returns a container's mounts and groups with the daemon's socket in place of the
    /// engine's. A place without a link gets the socket itself, which [SocketMounts]
    /// renews. All these mounts are read-only: a task can connect, but not change who may.
    Access grant(ContainerSpec spec, Places found) throws IOException {
        List<String> wanted = found.mounted();
        List<String> places = Stream.concat(wanted.stream(), found.inDirectories().stream()
                .filter(place -> wanted.stream().map(SharedSocket::inImage)
                        .noneMatch(inImage(place)::equals))).toList();
        if (places.isEmpty()) {
            return new Access(spec.mounts(), spec.groups());
        }
        List<String> links = links(spec, found);
        List<Mount> mounts = new ArrayList<>(spec.mounts());
        mounts.removeIf(mount -> wanted.contains(mount.target()));
        places.stream().filter(place -> !links.contains(place))
                .forEach(place -> mounts.add(Mount.readOnlyBind(socket.toString(), place)));
        if (!links.isEmpty()) {
            Files.createDirectories(directory(socket));
            Directories.requireTrusted(directory(socket));
            link(socket);
            String shared = directory(socket).toString();
            mounts.add(Mount.readOnlyBind(shared, shared));
        }
        return new Access(mounts, groups(spec));
    }

    /// Returns the container's further groups. It gets the group of the daemon's socket if only
    /// the engine's socket would admit it.
    private List<String> groups(ContainerSpec spec) {
        List<String> groups = new ArrayList<>(spec.groups());
        if (admits(Path.of(engine), spec) && !admits(socket, spec)) {
            groups.add("" + gid());
        }
        return groups;
    }

    private static boolean admits(Path file, ContainerSpec spec) {
        return SocketAccess.of(file).filter(access -> access.admits(spec)).isPresent();
    }

    /// Returns the group of the daemon's socket as containers see it. A rootless engine maps its
    /// user's group to 0.
    private int gid() {
        boolean rootless = SocketAccess.of(Path.of(engine)).map(SocketAccess::uid).orElse(0) != 0;
        return rootless ? 0 : SocketAccess.of(socket).map(SocketAccess::gid).orElse(0);
    }

    /// Returns an archive with the symbolic link at a place in the container. The link has the
    /// socket's group, because many entrypoints read that with `stat -c %g`.
    byte[] archive(String target) {
        return Arrays.copyOf(TarHeader.link(
                Path.of("/", target).normalize().toString().substring(1),
                directory(socket).resolve(NAME).toString(), gid()), 3 * TarHeader.BLOCK_BYTES);
    }
}
