package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.HostProbe;
import swarm.core.model.ImageVolume;
import swarm.core.model.KeptVolumes;
import swarm.core.model.Node;
import swarm.core.model.Task;
import swarm.core.store.Change;

/// What `status` offers, and what `move --no-copy --from` does, after the loss of the host `c`. It
/// has a database, and the uploads of an application, its worker and a web server that reads them.
final class LostHostTest {
    private static final String UPLOADS = "--mount src=uploads,dst=/u";

    private final VolumeSite site = new VolumeSite();

    LostHostTest() {
        site.createOn("c", "db", "--mount src=rows,dst=/d");
        site.createOn("c", "app", UPLOADS);
        site.create("worker", UPLOADS);
        site.create("web", UPLOADS + ",ro");
    }

    private void lose(boolean isRemoved) {
        site.leader.setStatus(site.swarm.id("c"), Node.State.DOWN);
        site.type(isRemoved ? "node rm c" : "node ls");
    }

    private String hosts() {
        return Stream.of("db", "app", "worker", "web").map(site::hosts)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest @ValueSource(booleans = {true, false})
    void statusNamesTheRestoreOnceAndOffersNoEmptyVolume(boolean isRemoved) {
        lose(isRemoved);
        String screen = site.type("status");
        String words = screen.replaceAll("\\s+", " ");
        assertTrue(words.contains("! app, db, web, worker wait for their data on c."), screen);
        assertTrue(words.matches("[^=]*restore a backup of the data: see LOST HOST.*"), screen);
        assertFalse(words.contains("service move") || words.contains("=shared"), screen);
        assertTrue(screen.lines().count() <= 24, screen);
    }

    @ParameterizedTest @ValueSource(booleans = {true, false})
    void oneCommandGivesAllServicesANewHomeAndStartsNoneThatIsScaledDown(boolean isRemoved) {
        lose(isRemoved);
        site.type("service scale app=0 worker=0 web=0");
        assertEquals("app.1\ndb.1\nworker.1\n", site.type("service move --no-copy --from c b"));
        assertEquals("b   ", hosts());
        site.type("service scale app=1 worker=1 web=1");
        assertEquals("b b b b", hosts());
        assertFalse(site.problems().toString().contains("data"), site.problems().toString());
    }

    @Test void workerIsOfferedTheVolumeThatWasRestoredForItsApplication() {
        lose(true);
        site.createVolume("b", "uploads", Map.of());
        site.type("service move app.1 b");
        assertTrue(site.problems().getLast().endsWith("restored backup. To use the data on b, "
                + "run `swarm service move worker.1 b`."), site.problems().toString());
    }

    @Test void oldCopyDoesNotTakeThePlaceOfTheRestore() {
        site.type("service move db.1 a");
        site.leader.setStatus(site.swarm.id("a"), Node.State.DOWN);
        assertTrue(site.problems().getLast().contains("restore a backup"),
                site.problems().toString());
    }

    @Test void newHostWithTheNameOfTheLostOneTakesItsServices() {
        lose(true);
        site.join("new", "c");
        site.type("service move --no-copy --from c c");
        assertEquals("c c c c", hosts());
    }

    @Test void repeatedCommandBringsTheWorkerToTheVolumeOfItsApplication() {
        lose(false);
        site.type("service update -d --constraint-add node.hostname==c worker");
        assertTrue(site.attempt("service move --no-copy --from c b").startsWith("1 "));
        site.type("service update -d --constraint-rm node.hostname==c worker");
        site.type("service move --no-copy --from c b");
        assertEquals("b b b b", hosts());
    }

    @Test void serviceWithOnlyTheVolumeOfItsImageIsOfferedTheLabelByName() {
        site.leader.imageVolumes = List.of(ImageVolume.KEPT);
        site.createOn("c", "cache", "--mount type=bind,src=/etc/cache,dst=/etc/cache,ro");
        Task task = site.leader.view.tasksOf(site.leader.view.serviceNamed("cache").get().id())
                .getFirst();
        site.createVolume("c", KeptVolumes.prefix(task) + "sum.cluster", Map.of());
        site.type("node ls");
        lose(false);
        String words = site.type("status").replaceAll("\\s+", " ");
        assertTrue(words.contains("swarm.data=none cache`"), words);
        assertTrue(words.contains("! app, db, web, worker wait for their data on c."), words);
    }

    @Test void moveSaysOnceWhyItWaitsForAHostThatStillAnswers() {
        lose(false);
        site.leader.write(new Change.Update(
                HostProbe.ANSWERS.storedIn(site.leader.view.node(site.swarm.id("c")).get())));
        site.world.pausesMax = 20;
        assertThrows(ScriptedEnvironment.Interrupted.class,
                () -> site.attempt("service move --no-copy db.1 b"));
        String said = site.world.err.toString();
        assertEquals(1, said.lines().filter(line -> line.startsWith("db.1 is waiting")
                && line.endsWith("or the node is drained or removed")).count(), said);
    }

    @Test void hostThatIsUpKeepsItsServices() {
        assertTrue(site.attempt("service move --no-copy --from c b")
                .contains("no service has its home on a lost node of that name"));
        assertEquals("c c c c", hosts());
    }

    @Test void memberOfAClusterIsNotPutOnTheFilesOfAnother() {
        site.create("kv", "--replicas 3 --mount src=keys,dst=/k");
        lose(false);
        String result = site.attempt("service move --no-copy --from c b");
        assertTrue(result.matches("(?s)1 cannot move kv.\\d to b: kv.\\d has its volume there.*"),
                result);
        assertEquals("b b b b", hosts());
        assertEquals("b", site.hosts("kv").replaceAll("[ac]", ""));
    }
}
