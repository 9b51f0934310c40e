package e2e.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import run.Argument;

/// `make compare`: plays the same on Docker's swarm and on ours, and fails where ours does more
/// harm. `NAME` selects one [Trouble], `chores`, `maintenance` or `membership`. The last two are N
/// random scripts from SEED on. So is `builds`, which `chores` plays before its table. The seed
/// reproduces the script, but not the timing of the machine.
///
/// `build/compare` has a log of each play. It also keeps Docker's harms for each script; remove it
/// after changing the engine, or what an operation does.
public final class Compare {
    private static final Path RESULTS = Path.of("build", "compare");
    private static final long SCRIPTS_MAX = 10_000;

    private Compare() { }

    public static void main(String[] words) throws IOException {
        long first = Argument.of("SEED", words, 0).seed();
        long scripts = Argument.of("N", words, 1).number(1, SCRIPTS_MAX, 1);
        List<String> names = new ArrayList<>(
                List.of("builds", "chores", "maintenance", "membership"));
        Stream.of(Trouble.values()).map(Trouble::word).forEach(names::add);
        List<String> chosen = Argument.of("NAME", words, 2).among(names);
        boolean held = !chosen.contains("maintenance") || scriptsHold(first, scripts);
        for (int i = 0; i < scripts && chosen.contains("membership"); i++) {
            held &= membershipHolds(first + i);
        }
        for (Trouble trouble : Trouble.values()) {
            held &= !chosen.contains(trouble.word()) || holds(trouble);
        }
        if (chosen.contains("builds") || chosen.contains("chores")) {
            held &= buildsHold(first, scripts);
        }
        held &= !chosen.contains("chores") || choresHold();
        System.exit(held ? 0 : 1);
    }

    private static boolean buildsHold(long first, long scripts) throws IOException {
        List<List<BuildStep>> sequences =
                LongStream.range(first, first + scripts).mapToObj(BuildStep::sequence).toList();
        List<String> failures = new ArrayList<>();
        for (String engine : Hosts.namedEngineOr(BuildPlayer.BOTH_STORES)) {
            failures.addAll(BuildPlayer.failures(engine, sequences));
        }
        failures.forEach(failure -> System.out.println("FAILED on " + failure));
        System.out.printf("%d sequences of builds break a promise, in make compare NAME=builds "
                + "SEED=%d N=%d%n", failures.size(), first, scripts);
        return failures.isEmpty();
    }

    private static boolean choresHold() throws IOException {
        List<String> failures = ChorePlayer.failures();
        failures.forEach(failure -> System.out.println("FAILED on " + failure));
        System.out.println("the chores lose " + failures.size() + " things that Docker keeps");
        return failures.isEmpty();
    }

    private static boolean holds(Trouble trouble) throws IOException {
        TroublePlayer.Result ours = TroublePlayer.play(trouble, true);
        System.out.println(trouble.word() + " on swarm: " + ours);
        TroublePlayer.Result dockers = TroublePlayer.play(trouble, false);
        System.out.println(trouble.word() + " on docker: " + dockers);
        if (ours.isWorseThan(dockers)) {
            System.out.println("  FAILED; repeat it: make compare NAME=" + trouble.word());
        }
        return !ours.isWorseThan(dockers);
    }

    /// Docker's harms are shown, but excuse none of ours.
    private static boolean membershipHolds(long seed) throws IOException {
        List<MembershipStep> script = MembershipStep.script(seed);
        String files = Files.createDirectories(RESULTS).resolve("membership-" + seed).toString();
        System.out.println("seed " + seed + ": " + script);
        List<String> ours = MembershipPlayer.play(script, true, Path.of(files + "-swarm.log"));
        System.out.println("  harms on swarm: " + ours);
        if (!ours.isEmpty()) {
            System.out.println("  FAILED; repeat it: make compare NAME=membership SEED=" + seed);
        }
        Path kept = Path.of(files + "-docker.txt");
        if (!Files.exists(kept)) {
            Files.write(kept, MembershipPlayer.play(script, false, Path.of(files + "-docker.log")));
        }
        System.out.println("  harms on docker: " + Files.readAllLines(kept));
        return ours.isEmpty();
    }

    private static boolean scriptsHold(long first, long scripts) throws IOException {
        Files.createDirectories(RESULTS);
        int held = 0;
        try (Hosts hosts = new Hosts()) {
            List<List<Harm>> dockers = new ArrayList<>();
            for (int i = 0; i < scripts; i++) {
                dockers.add(dockersHarms(hosts, first + i));
            }
            hosts.startDaemons();
            for (int i = 0; i < scripts; i++) {
                held += holds(hosts, first + i, dockers.get(i)) ? 1 : 0;
            }
        }
        System.out.println(held + " of " + scripts + " scripts hold; the logs are in " + RESULTS);
        return held == scripts;
    }

    private static List<Harm> dockersHarms(Hosts hosts, long seed) throws IOException {
        Path kept = RESULTS.resolve("%d-docker-%s-%08x.txt".formatted(seed,
                hosts.engine(0, "version -f {{.Server.Version}}"),
                (Script.of(seed) + " " + Workload.SERVICES).hashCode()));
        if (!Files.exists(kept)) {
            Files.write(kept, play(hosts, seed, "docker").stream().map(Harm::toString).toList());
        }
        return Files.readAllLines(kept).stream().map(Harm::parse).toList();
    }

    private static boolean holds(Hosts hosts, long seed, List<Harm> dockers) throws IOException {
        Script script = Script.of(seed);
        List<Harm> failures = Verdict.failures(script, dockers, play(hosts, seed, "swarm"));
        for (Harm harm : failures) {
            System.out.printf("  FAILED: step %s, by %s; repeat it: make compare NAME=maintenance "
                    + "SEED=%d%n", harm, script.steps().get(harm.step()), seed);
        }
        return failures.isEmpty();
    }

    private static List<Harm> play(Hosts hosts, long seed, String side) throws IOException {
        Script script = Script.of(seed);
        System.out.println("seed " + seed + " on " + side + ": " + script);
        long begun = System.nanoTime();
        List<Harm> harms = Player.play(hosts, script, RESULTS.resolve(seed + "-" + side + ".log"));
        System.out.println("  " + (System.nanoTime() - begun) / 1_000_000_000 + " s: " + harms);
        return harms;
    }
}
