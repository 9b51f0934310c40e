package run;

import bench.Bench;
import explore.Explore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import run.SoakQueue.Item;
import sim.Mutants;

/// `make soak`: lists what is too long for the gate, and gives it to a `SoakQueue`. Each result is
/// kept under its key from `SoakKeys`. The product's code chooses the seeds, so a seed that has
/// failed runs again after its oracle was changed.
public final class SoakItems {
    private static final Path TESTS = TestPaths.dir();
    private static final String NEWEST = "SWARM_TEST_DOCKERD=sid+containerd sid installed";
    /// What a source says that starts an engine or changes a firewall.
    private static final String ENGINE =
            "TestEngine\\.(start\\w*|address)|onEngines|engine\\.sh|iptables|nft";
    /// The harnesses that have an engine only if their user says one of these words.
    private static final List<String> GENERAL = List.of("TestEngine", "TestCluster", "TestNetwork");
    /// Several times what the longest item takes on two busy cores.
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    private static final int BATCHES = 10;
    private static final int SEEDS = 10;
    private static final long MINUTES_MAX = 99_999;

    private final List<Item> items = new ArrayList<>();
    private final SoakKeys keys;

    private SoakItems() throws IOException {
        keys = new SoakKeys(TESTS.getParent());
    }

    /// Takes the minutes (no limit if empty), a pattern for a part of the items' names, and the
    /// commands that start a JVM for tests and one for the simulator.
    public static void main(String[] args) throws IOException, InterruptedException {
        long minutes = Argument.of("MINUTES", args, 0).number(1, MINUTES_MAX, MINUTES_MAX);
        Argument only = Argument.of("ONLY", args, 1);
        SoakItems soak = new SoakItems();
        List<String> brief = List.of(args[2].split("\\s+"));
        List<String> simulator = List.of(args[3].split("\\s+"));
        soak.addTests(brief);
        soak.addSearches(simulator);
        soak.addBugs(brief);
        soak.addSeeds(simulator, Long.parseLong(soak.keys.ofProduct(), 16));
        soak.items.removeIf(item -> !Pattern.compile(only.word()).matcher(item.name()).find());
        if (soak.items.isEmpty()) {
            only.refuse("a part of an item's name");
        }
        new SoakQueue(soak.items, Path.of("build/soak")).run(
                Math.min(8, Runtime.getRuntime().availableProcessors() + 1),
                Duration.ofMinutes(minutes));
    }

    private void addTests(List<String> java) throws IOException {
        for (String name : Run.classes("Soak", "")) {
            add("class " + name, keys.ofRun(name), java, "run.Run", name);
        }
        List<String> onNewest = Stream.concat(Stream.of(NEWEST), java.stream()).toList();
        for (String name : engineClasses()) {
            add("newest " + name, keys.ofRun(name), onNewest, "run.Run", name);
        }
        String round = BenchRound.class.getName();
        for (String name : Bench.names()) {
            add("bench " + name, keys.ofRun(round), java, round, name);
        }
    }

    private void addSearches(List<String> java) {
        String search = Explore.class.getName();
        for (String name : Explore.names()) {
            add("explore " + name, keys.ofRun(search), java, search, name);
        }
    }

    /// Most bugs are caught before the simulator's optimizing compiler would have paid off.
    private void addBugs(List<String> java) throws IOException {
        for (Mutants.Mutant bug : Mutants.all(TESTS)) {
            add("bug " + bug.name(), keys.ofBug(bug), java, "sim.Mutants", bug.name());
        }
    }

    private void addSeeds(List<String> java, long firstSeed) {
        String key = keys.ofRun("sim.Simulate");
        for (int batch = 0; batch < BATCHES; batch++) {
            String seed = "" + (firstSeed + batch * SEEDS);
            add("seeds from " + seed, key, java, "sim.Simulate", seed, "" + SEEDS);
        }
    }

    /// Adds an item that runs in a world of its own, which ends with this process.
    private void add(String name, String key, List<String> java, String... args) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", "sh",
                TESTS + "/run/world.sh", "env", "MAKEFLAGS=", "SWARM_TEST_REQUIRED=1"));
        command.addAll(java);
        command.addAll(List.of(args));
        items.add(new Item(name, key, DEADLINE, command));
    }

    /// Returns the test classes that touch an engine or a firewall, also through other classes. The
    /// tests of the installation are left out: their hosts start the engine of their own packages.
    static List<String> engineClasses() throws IOException {
        TreeMap<String, String> sources = new TreeMap<>();
        try (Stream<Path> files = Files.walk(TESTS.resolve("e2e"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                sources.merge(file.getFileName().toString().replace(".java", ""),
                        Files.readString(file).replaceAll(" ///.*|\n///.*", ""), String::concat);
            }
        }
        GENERAL.forEach(sources::remove);
        TreeSet<String> users = new TreeSet<>();
        for (List<String> found = List.of(ENGINE); !found.isEmpty(); users.addAll(found)) {
            Pattern use = Pattern.compile("\\b(" + String.join("|", found) + ")\\b");
            found = sources.keySet().stream().filter(name -> !users.contains(name)
                    && use.matcher(sources.get(name)).find()).toList();
        }
        return Run.classes("",
                "^e2e\\.(?!install\\.).*\\b(" + String.join("|", users) + ")(?<!Test)$");
    }
}
