package swarm.io.engine.docker;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/// Replaces a mounted file in a running container, which no engine can do. It needs root and
/// Linux 5.2. A thread takes a mount of the file along into the container's namespace, and ends
/// there.
///
/// Source: open_tree(2), move_mount(2), setns(2).
final class ContainerMount {
    /// The numbers of the system calls, for which older C libraries have no functions.
    private static final int OPEN_TREE = 428;
    private static final int MOVE_MOUNT = 429;
    private static final int AT_FDCWD = -100;
    private static final int O_CLOEXEC = 0x80000;
    private static final int OPEN_TREE_CLONE = 1;
    private static final int MOVE_MOUNT_F_EMPTY_PATH = 4;
    private static final int CLONE_FS = 0x200;
    private static final int CLONE_NEWNS = 0x20000;
    private static final int MNT_DETACH_NOFOLLOW = 0xa;
    private static final int MS_REMOUNT_BIND_RDONLY = 0x1021;

    /// All are linked before the thread leaves the files of the JDK behind.
    private static final MethodHandle SYSCALL =
            libc("syscall", 6, Linker.Option.firstVariadicArg(1));
    private static final MethodHandle OPEN = libc("open", 2, Linker.Option.firstVariadicArg(2));
    private static final MethodHandle UNSHARE = libc("unshare", 1);
    private static final MethodHandle SETNS = libc("setns", 2);
    private static final MethodHandle UMOUNT = libc("umount2", 2);
    private static final MethodHandle MOUNT = libc("mount", 5);
    private static final MethodHandle CLOSE = libc("close", 1);

    private ContainerMount() { }

    /// Mounts a file read-only instead of the mount at `place` in the container of a process.
    /// Returns whether the kernel has allowed it.
    static boolean replace(long pid, String place, Path file) {
        return CompletableFuture.supplyAsync(() -> enterAndReplace(pid, place, file),
                work -> Thread.ofPlatform().daemon().name("mount").start(work)).join();
    }

    private static boolean enterAndReplace(long pid, String place, Path file) {
        try (Arena arena = Arena.ofConfined()) {
            long source = arena.allocateFrom(file.toString()).address();
            long target = arena.allocateFrom(place).address();
            long empty = arena.allocateFrom("").address();
            int tree =
                    call(SYSCALL, OPEN_TREE, AT_FDCWD, source, OPEN_TREE_CLONE | O_CLOEXEC, 0, 0);
            int namespace =
                    call(OPEN, arena.allocateFrom("/proc/" + pid + "/ns/mnt").address(), O_CLOEXEC);
            boolean done = tree >= 0 && call(UNSHARE, CLONE_FS) == 0
                    && call(SETNS, namespace, CLONE_NEWNS) == 0
                    && call(UMOUNT, target, MNT_DETACH_NOFOLLOW) == 0
                    && call(SYSCALL, MOVE_MOUNT, tree, empty, AT_FDCWD, target,
                            MOVE_MOUNT_F_EMPTY_PATH) == 0
                    && call(MOUNT, 0, target, 0, MS_REMOUNT_BIND_RDONLY, 0) == 0;
            call(CLOSE, namespace);
            call(CLOSE, tree);
            return done;
        }
    }

    /// Returns a function that takes its integers and addresses as an array.
    @SuppressWarnings("restricted")
    private static MethodHandle libc(String name, int arguments, Linker.Option... how) {
        Linker linker = Linker.nativeLinker();
        MemoryLayout word = linker.canonicalLayouts().get("long");
        MethodHandle function = linker.downcallHandle(linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(word,
                        Collections.nCopies(arguments, word).toArray(MemoryLayout[]::new)), how);
        return MethodHandles.explicitCastArguments(function,
                MethodType.methodType(int.class, Collections.nCopies(arguments, long.class)))
                .asSpreader(long[].class, arguments);
    }

    private static int call(MethodHandle function, long... arguments) {
        try {
            return (int) function.invokeExact(arguments);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a call of the C library has the wrong type", e);
        }
    }
}
