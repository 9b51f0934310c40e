package bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.opentest4j.TestAbortedException;
import run.Argument;

/// The benchmarks by name: `make bench` runs them all, `make bench NAME=cli` one.
///
/// The idea: absolute figures from one machine at one time mean little; ratios between variants
/// that run in turn are reliable. So each benchmark also measures the alternative or the limit that
/// it is compared with, and the report begins with a description of the machine.
public final class Bench {
    private static final TreeMap<String, Benchmark> ALL = new TreeMap<>(Map.ofEntries(
            Map.entry("cli", CommandLine::run), Map.entry("failover", Failover::run),
            Map.entry("commands", CommandsBench::run),
            Map.entry("idle", Idle::run), Map.entry("mesh", ForwardingBench::run),
            Map.entry("move", MoveBench::run),
            Map.entry("network", NetworkBench::run), Map.entry("site", SiteBench::run),
            Map.entry("stack", StackBench::run), Map.entry("start", Forming::run)));

    /// Runs the benchmark and returns its results as text.
    private interface Benchmark {
        String run() throws IOException;
    }

    private Bench() {
    }

    public static void main(String[] words) throws IOException {
        Collection<String> chosen = Argument.of("NAME", words, 0).among(ALL.keySet());
        System.out.println(machine() + "\n");
        int status = 0;
        for (String name : chosen) {
            try {
                System.out.println(ALL.get(name).run());
            } catch (TestAbortedException missing) {
                System.err.println("cannot run " + name + ": "
                        + missing.getMessage().replace("Assumption failed: ", ""));
                status = 1;
            }
        }
        System.exit(status);
    }

    private static String machine() throws IOException {
        String processor = Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 2)).findFirst().orElse("unknown");
        return Runtime.getRuntime().availableProcessors() + " x " + processor + ", kernel "
                + System.getProperty("os.version") + ", Java " + Runtime.version() + ", load "
                + Files.readString(Path.of("/proc/loadavg")).split(" ")[0];
    }
}
