package e2e.compare;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.compare.Observation.Container;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import swarm.runtime.Time;

/// Plays the table of chores, and prints what each loses. After each chore a task crashes, and the
/// stack is deployed again. Requests are sent during the chore and the deployment.
final class ChorePlayer {
    private static final long REQUEST_PAUSE_MS = 100;
    private static final List<String> BOTH_STORES = List.of("installed", "trixie+containerd");
    /// The same loss on Docker does not excuse this one.
    private static final String NO_RECOVERY = "no recovery";

    private final Hosts hosts;
    private final ChoreSite site;

    private ChorePlayer(Hosts hosts, Path dir) {
        this.hosts = hosts;
        this.site = new ChoreSite(hosts, dir);
    }

    /// Returns what our swarm loses and Docker's keeps. The engine is the first that
    /// `SWARM_TEST_DOCKERD` names, or else one with each image store in turn.
    static List<String> failures() throws IOException {
        List<String> failures = new ArrayList<>();
        for (String engine : Hosts.namedEngineOr(BOTH_STORES)) {
            List<String> ours = play(engine, true);
            List<String> dockers = play(engine, false);
            ours.removeIf(loss -> dockers.contains(loss) && !loss.contains(NO_RECOVERY));
            ours.forEach(loss -> failures.add(engine + ": " + loss));
        }
        return failures;
    }

    private static List<String> play(String engine, boolean ours) throws IOException {
        System.out.println("losses of " + (ours ? "swarm" : "docker") + " on engine " + engine);
        List<String> all = new ArrayList<>();
        Path dir = TempDirectory.make("swc");
        try (Hosts hosts = new Hosts(ChoreSite.HOSTS, engine)) {
            if (ours) {
                hosts.startDaemons();
            }
            ChorePlayer player = new ChorePlayer(hosts, dir);
            player.site.start();
            for (Chore chore : Chore.TABLE) {
                List<String> losses = player.play(chore);
                System.out.printf("  %-36s%s%n", chore.name(),
                        losses.isEmpty() ? "-" : String.join(", ", losses));
                losses.forEach(loss -> all.add(chore.name() + ": " + loss));
            }
        } finally {
            TempDirectory.remove(dir);
        }
        return all;
    }

    private List<String> play(Chore chore) throws IOException {
        List<String> losses = watch(chore.work());
        site.missingTags().forEach(tag -> losses.add("tag " + tag));
        if (site.discardCopyWithSecret()) {
            losses.add("the secret");
        }
        site.crash();
        if (!recovers(site::isSettled)) {
            losses.add(NO_RECOVERY + " from the crash");
        }
        if (site.hasChangeToDeploy()) {
            site.deploy();
            if (!recovers(site::runsLastBuild)) {
                losses.add(NO_RECOVERY + " from the update");
            }
        } else {
            watch(ChoreSite::deploy)
                    .forEach(loss -> losses.add(loss + " at the deployment"));
        }
        return losses;
    }

    /// Does some work under requests, and returns what is lost until the stack has recovered.
    private List<String> watch(Chore.Work work) throws IOException {
        List<String> losses = new ArrayList<>();
        List<Container> ended = hosts.containers();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Boolean> served = CompletableFuture.supplyAsync(() -> servesUntil(done));
        try {
            work.on(site);
            if (!recovers(site::isSettled)) {
                losses.add(NO_RECOVERY);
            }
        } finally {
            done.set(true);
        }
        if (!served.join()) {
            losses.add("requests");
        }
        ended.removeAll(hosts.containers());
        ended.stream().map(lost -> lost.service() + " on " + Hosts.name(lost.host())).sorted()
                .forEach(losses::add);
        return losses;
    }

    private boolean servesUntil(AtomicBoolean done) {
        while (site.serves()) {
            if (done.get()) {
                return true;
            }
            Time.pause(REQUEST_PAUSE_MS);
        }
        return false;
    }

    /// Waits for the page and the tasks. Several pages are needed, since a port has two tasks.
    private boolean recovers(Lab.Condition tasks) throws IOException {
        try {
            Lab.await("the stack serves", () -> site.serves()
                    && CommandResult.run("docker", "-H", hosts.api(0), "node", "ls").status() == 0
                    && tasks.holds() && site.serves() && site.serves());
            return true;
        } catch (AssertionError late) {
            if (hosts.runsOurs()) {
                System.err.println(late.getMessage() + "\n" + hosts.describe());
            }
            return false;
        }
    }
}
