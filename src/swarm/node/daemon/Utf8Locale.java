package swarm.node.daemon;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import swarm.runtime.CLibrary;

/// Gives the daemon a UTF-8 locale. The paths in specs are UTF-8, but a JVM encodes the names of
/// files for the locale that it was started in, which is ASCII if there is none or it is not
/// installed. The daemon replaces its own program, so it keeps its process id for a supervisor.
///
/// Leaves to others: a process that was given characters outside ASCII (`Relaunch`).
/// Source: execve(2), fcntl(2), proc_pid_cmdline(5).
final class Utf8Locale {
    private static final String LOCALE = "C.UTF-8";
    private static final int STDERR = 2;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    private Utf8Locale() { }

    /// Starts this process again in the locale. Returns if that is needless or would not help.
    static void ensure() {
        boolean wasTried = LOCALE.equals(System.getenv("LC_ALL"));
        if (wasTried || "UTF-8".equals(System.getProperty("sun.jnu.encoding"))) {
            return;
        }
        try {
            restart(Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1));
        } catch (IOException noProc) {
            // The daemon needs /proc for other things too, and reports that itself.
        }
    }

    /// `line` has the words of this process, each followed by a zero byte.
    private static void restart(String line) throws IOException {
        String java = System.getProperty("java.home") + "/bin/java";
        TreeMap<String, String> variables = new TreeMap<>(System.getenv());
        variables.put("LC_ALL", LOCALE);
        // Other characters are in the encoding of the present locale, and would change.
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(java + line + variables)) {
            closeSocketsOnExec();
            execute(java, List.of(line.substring(0, line.length() - 1).split("\0", -1)),
                    variables.entrySet().stream()
                    .map(each -> each.getKey() + "=" + each.getValue()).toList());
        }
    }

    /// The JVM may already listen for JMX or a debugger, and the next one needs the same port.
    private static void closeSocketsOnExec() throws IOException {
        MethodHandle fcntl = CLibrary.function("fcntl",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        for (File open : new File("/proc/self/fd").listFiles()) {
            int descriptor = Integer.parseInt(open.getName());
            if (descriptor > STDERR && open.exists()
                    && Files.readSymbolicLink(open.toPath()).toString().startsWith("socket:")) {
                CLibrary.call(() -> (int) fcntl.invokeExact(descriptor, F_SETFD, FD_CLOEXEC));
            }
        }
    }

    private static void execute(String program, List<String> words, List<String> variables) {
        MethodHandle execve = CLibrary.function("execve",
                FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS));
        try (Arena arena = Arena.ofConfined()) {
            CLibrary.call(() -> (int) execve.invokeExact(arena.allocateFrom(program),
                    array(arena, words), array(arena, variables)));
        }
    }

    /// Returns an array of strings that ends with a null pointer.
    private static MemorySegment array(Arena arena, List<String> texts) {
        MemorySegment array = arena.allocate(ADDRESS, texts.size() + 1);
        for (int i = 0; i < texts.size(); i++) {
            array.setAtIndex(ADDRESS, i, arena.allocateFrom(texts.get(i)));
        }
        return array;
    }
}
