package swarm;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Starts the program again if this JVM cannot run it, for one of two reasons.
///
/// `java -jar swarm.jar` uses the first `java` on the path, which may be too old. An old Java would
/// fail with a stack trace on newer class files. This class is compiled for Java 8, and runs the
/// program with a newer Java from one of the usual places, or reports that there is none.
///
/// Without a locale, as under cron, a JVM loses all characters outside ASCII in arguments,
/// variables and the names of files. It decides that when it starts. So a program that is given
/// such characters starts again in a UTF-8 locale.
///
/// Invariants: uses no other class of this program.
/// Source: a JDK's `release` file (`JAVA_VERSION="25.0.3"`), read without starting that JDK.
final class Relaunch {
    private static final int NEEDED = 25;
    private static final String UTF8_LOCALE = "C.UTF-8";
    /// Runs its arguments, followed by the words in `$0`. This JVM would garble them if it passed
    /// them on as they are.
    private static final String DECODE = "eval 'exec \"$@\"' \"$(printf %b \"$0\")\"";

    private Relaunch() {
    }

    /// Returns only if this JVM can run the program. Otherwise ends the process: with the status of
    /// the program in another JVM, or with an error if there is none.
    static void ifNeeded(String[] args) throws IOException, InterruptedException {
        int found = feature(System.getProperty("java.specification.version"));
        boolean garbles = garbles();
        if (found >= NEEDED && !garbles) {
            return;
        }
        String java = found >= NEEDED ? System.getProperty("java.home") + "/bin/java" : newest();
        if (!java.isEmpty()) {
            Runtime.getRuntime().halt(run(java, found >= NEEDED, args.length, garbles));
        }
        System.err.println("swarm needs Java " + NEEDED + " or newer; this is Java " + found
                + ", and none newer was found in JAVA_HOME, /usr/lib/jvm, /opt or ~/.sdkman; "
                + "install one (on Debian 13: apt-get install openjdk-25-jre-headless).");
        System.exit(1);
    }

    /// Returns whether this JVM reads only ASCII and was given other characters. If the locale is
    /// already the one that would be chosen, it is not installed, and another start would not help.
    private static boolean garbles() throws IOException {
        if (!"ANSI_X3.4-1968".equals(System.getProperty("sun.jnu.encoding"))
                || UTF8_LOCALE.equals(System.getenv("LC_ALL"))) {
            return false;
        }
        for (char c : (given("cmdline") + given("environ") + System.getProperty("user.dir"))
                .toCharArray()) {
            if (c > Byte.MAX_VALUE) {
                return true;
            }
        }
        return false;
    }

    /// Returns a list of this process (proc(5)), with one character for each byte.
    private static String given(String list) throws IOException {
        return new String(Files.readAllBytes(Paths.get("/proc/self", list)),
                StandardCharsets.ISO_8859_1);
    }

    /// Runs the program in another JVM, which uses the same streams and is stopped with this one.
    /// It gets the last `count` words of this JVM's command line, or `all` of them.
    private static int run(String java, boolean all, int count, boolean utf8)
            throws IOException, InterruptedException {
        List<String> given = Arrays.asList(given("cmdline").split("\0", -1));
        int end = given.size() - 1;
        List<String> command = new ArrayList<>(Arrays.asList("/bin/sh", "-c", DECODE,
                encoded(given.subList(all ? 1 : Math.max(1, end - count), end)), java));
        if (!all) {
            command.addAll(Arrays.asList("-jar", System.getProperty("java.class.path")));
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        if (utf8) {
            builder.environment().put("LC_ALL", UTF8_LOCALE);
        }
        Process program = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(program)));
        return program.waitFor();
    }

    /// Returns words as a shell reads them, with octal escapes for `DECODE`. The file of a shell's
    /// `<(command)` is opened through this process, because a child does not inherit it.
    private static String encoded(List<String> words) {
        StringBuilder out = new StringBuilder();
        for (String word : words) {
            String quoted = word.replace("'", "'\\''")
                    .replaceFirst("/(?:dev|proc/self)/fd/(\\d\\d+)$", "/proc/'\\$PPID'/fd/$1");
            for (char c : (" '" + quoted + "'").toCharArray()) {
                out.append(c > Byte.MAX_VALUE || c == '\\' ? "\\0" + Integer.toOctalString(c)
                        : String.valueOf(c));
            }
        }
        return out.toString();
    }

    /// Stops the other JVM, and ends with its exit status.
    private static void stop(Process program) {
        program.destroy();
        try {
            Runtime.getRuntime().halt(program.waitFor());
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the newest suitable `java` in the usual places, or an empty string.
    private static String newest() {
        String best = "";
        int bestFeature = NEEDED - 1;
        for (File home : homes()) {
            File java = new File(home, "bin/java");
            int feature = java.canExecute() ? release(new File(home, "release")) : 0;
            if (feature > bestFeature) {
                best = java.getPath();
                bestFeature = feature;
            }
        }
        return best;
    }

    private static List<File> homes() {
        List<File> homes = new ArrayList<>();
        String set = System.getenv("JAVA_HOME");
        if (set != null) {
            homes.add(new File(set));
        }
        String user = System.getProperty("user.home");
        for (String place : new String[] {"/usr/lib/jvm", "/opt",
                user + "/.sdkman/candidates/java"}) {
            File[] children = new File(place).listFiles();
            if (children != null) {
                for (File child : children) {
                    homes.add(child);
                }
            }
        }
        return homes;
    }

    /// Returns the feature number in a `release` file. 0 if the file cannot be read.
    private static int release(File file) {
        String key = "JAVA_VERSION=\"";
        try {
            for (String line : Files.readAllLines(file.toPath(), StandardCharsets.UTF_8)) {
                if (line.startsWith(key)) {
                    return feature(line.substring(key.length(), line.length() - 1));
                }
            }
            return 0;
        } catch (IOException unreadable) {
            return 0;
        }
    }

    /// Returns the feature number of a version: "1.8.0_402" is 8, "17.0.15" is 17, "25-ea" is 25.
    private static int feature(String version) {
        String text = version.startsWith("1.") ? version.substring(2) : version;
        int feature = 0;
        for (int i = 0; i < text.length() && Character.isDigit(text.charAt(i)); i++) {
            feature = feature * 10 + (text.charAt(i) - '0');
        }
        return feature;
    }
}
