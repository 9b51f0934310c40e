package run;

import e2e.CommandResult;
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
import sim.Simulate;

/// Lists the items of the soak's three parts, each in the order in which they begin.
final class SoakItems {
    private static final Path TESTS = TestPaths.dir();
    private static final String INSTALLATION = "e2e.install.";
    /// The classes that need the whole machine. The applications have deadlines of their own.
    static final List<String> ALONE = List.of("bench.ApplicationsSoak");
    private static final String NEWEST = "SWARM_TEST_DOCKERD=sid+containerd sid installed";
    /// What a source says that starts an engine or changes a firewall.
    private static final String ENGINE =
            "TestEngine\\.(start\\w*|address)|onEngines|engine\\.sh|iptables|nft";
    /// The harnesses that have an engine only if their user says one of these words.
    private static final List<String> GENERAL = List.of("TestEngine", "TestCluster", "TestNetwork");
    /// Several times what the longest item takes on two busy cores.
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    /// The size of a random item: a few minutes.
    private static final int SEEDS = 10;
    private static final String KILLS = "20";
    private static final String CHAOS_ROUNDS = "3";
    private static final List<String> RANDOM_KINDS =
            Stream.concat(Simulate.WORLDS.stream(), Stream.of("crashes", "chaos")).toList();

    /// The commands that start a JVM for tests, and one for the simulator.
    private final List<String> brief;
    private final List<String> simulator;

    SoakItems(List<String> brief, List<String> simulator) {
        this.brief = brief;
        this.simulator = simulator;
    }

    /// Returns the first part: the `Soak` classes without those of the installation.
    List<Item> classes() throws IOException {
        List<String> names = new ArrayList<>(ClassQueue.longestFirst(Run.classes("Soak", "")));
        names.removeIf(name -> name.startsWith(INSTALLATION));
        return Stream.concat(names.stream().filter(ALONE::contains),
                names.stream().filter(name -> !ALONE.contains(name))).map(this::ofClass).toList();
    }

    /// Returns the second part: the items that these changes affect, and those for a new engine.
    List<Item> changed(SoakChanges changes) throws IOException {
        List<Item> items = new ArrayList<>();
        for (String name : ClassQueue.longestFirst(Run.classes("Soak", ""))) {
            if (name.startsWith(INSTALLATION) && changes.affectInstallation(name)) {
                items.add(ofClass(name));
            }
        }
        if (changes.affectSearches()) {
            Explore.names().forEach(name ->
                    items.add(item("explore " + name, simulator, "explore.Explore", name)));
        }
        items.addAll(onEngine(newestEngine()));
        // Most bugs are caught before the simulator's optimizing compiler would have paid off.
        Mutants.all(TESTS).stream().filter(changes::affect).forEach(bug ->
                items.add(item("bug " + bug.name(), brief, "sim.Mutants", bug.name())));
        return items;
    }

    /// Returns the items for this version of the newest engine; none if a release has passed on it.
    List<Item> onEngine(String version) throws IOException {
        if (Files.readAllLines(TESTS.resolve("run/newest.txt")).contains(version)) {
            return List.of();
        }
        List<String> java = Stream.concat(Stream.of(NEWEST), brief.stream()).toList();
        return ClassQueue.longestFirst(engineClasses()).stream()
                .map(name -> item("newest " + version + " " + name, java, "run.Run", name))
                .toList();
    }

    /// Returns the version of Debian unstable's engine. Without that engine its items must fail.
    private static String newestEngine() throws IOException {
        String text = CommandResult.run("sh", "-c",
                "\"${XDG_CACHE_HOME:-$HOME/.cache}/swarm/engines/sid/dockerd\" --version").text();
        return Pattern.compile("\\d+(\\.\\d+)+").matcher(text).results().findFirst()
                .map(version -> version.group()).orElse("absent");
    }

    /// Returns the third part, which has no end: each world and campaign in turn, with new seeds.
    Stream<Item> random(long first) {
        return Stream.iterate(first, number -> number + 1).map(number -> ofSeed(
                RANDOM_KINDS.get(Math.floorMod(number, RANDOM_KINDS.size())) + " from "
                + number * SEEDS));
    }

    /// Returns the random item with this name, such as `raft from 170`.
    Item ofSeed(String name) {
        String kind = name.split(" from ")[0];
        String seed = name.split(" from ")[1];
        return switch (kind) {
            case "crashes" -> item(name, brief, "e2e.campaign.CrashCampaign", seed, KILLS);
            case "chaos" -> item(name, brief, "e2e.campaign.ChaosCampaign", seed, CHAOS_ROUNDS);
            default -> item(name, simulator, "sim.Simulate", seed, "" + SEEDS, kind);
        };
    }

    private Item ofClass(String name) {
        return new Item("class " + name, ALONE.contains(name), DEADLINE,
                inWorld(brief, "run.Run", name));
    }

    private static Item item(String name, List<String> java, String... args) {
        return new Item(name, false, DEADLINE, inWorld(java, args));
    }

    /// Returns a command that runs in a world of its own, which ends with its starting thread.
    private static List<String> inWorld(List<String> java, String... args) {
        List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", "sh",
                TESTS + "/run/world.sh", "env", "MAKEFLAGS=", "SWARM_TEST_REQUIRED=1"));
        command.addAll(java);
        command.addAll(List.of(args));
        return command;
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
