package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import swarm.core.model.Node;

/// The exit status of `service wait` against the images that the containers run.
class DeploymentTableTest {
    /// A row has a name, the steps, what runs if the last step succeeds, and the exit status. The
    /// first step creates the service, and the others update it, 30 s apart. `+once` is a
    /// container that has exited with 0. After a status of 1 come words of the error. `T` is that
    /// status at the timeout, and any other failure must come before it.
    private static final String TABLE = """
        first             | $2 v1                                    | v1 v1 | 0
        good              | $2 v1; --image v2                        | v2 v2 | 0
        good, start-first | $2 $FIRST v1; --image v2                 | v2 v2 | 0
        good, delayed     | $2 $SLOW v1; --image v2                  | v2 v2 | 0
        unchanged         | $2 v1; --image v1                        | v1 v1 | 0
        scaled up         | v1; --replicas 3                         | v1 v1 v1 | 0
        scaled down       | $2 v1; --replicas 1                      | v1 | 0
        scaled to 0       | $2 v1; --replicas 0                      | | 0
        updated at 0      | --replicas 0 v1; --image absent          | | 0
        given up, then 0  | $NONE crash; --replicas 0                | | 0
        rolled back       | $2 $BACK v1; --image crash               | crash crash | 1 exit (3)
        rolled back early | $2 $BACK $FIRST v1; --image absent       | absent absent | 1 No such
        good file again   | $2 $BACK v1; --image crash; --image v1   | v1 v1 | 0
        bad file again    | $2 $BACK v1; --image crash; --image crash | crash crash | 1 rolled back
        reverted          | $2 v1; --image v2; --rollback            | v1 v1 | 0
        paused            | $2 v1; --image crash                     | crash crash | 1 paused
        paused, only one  | v1; --image crash                        | crash | 1 paused
        paused, first     | $FIRST v1; --image crash                 | crash | 1 paused
        paused in a delay | $SLOW --update-monitor 1s v1; --image crash; pass | crash | 1 paused
        paused, unstarted | $2 v1; --image absent                    | absent absent | 1 No such
        paused, reverted  | $2 v1; --image crash; --rollback         | v1 v1 | 0
        paused, old file  | $2 v1; --image crash; --image v1         | v1 v1 | 0
        mended            | $2 v1; --image crash; --image v2         | v2 v2 | 0
        reverted to bad   | $2 crash; --image v1; --rollback         | crash crash | 1 paused
        tolerated         | $2 $GO_ON v1; --image crash              | crash crash | T
        first crashes     | $2 crash                                 | crash crash | T
        first is absent   | absent                                   | absent | T No such image
        first exits       | once                                     | once | T exited with 0
        first has no node | --constraint node.role==manager v1       | v1 | T no suitable node
        attempts used up  | --restart-max-attempts 1 crash           | crash | 1 no restart attempt
        first mended      | $NONE crash; --image v2                  | v2 | 0
        run once          | $NONE once                               | +once | 0
        run once again    | $NONE once; --image again                | +again +once | 0
        one of two again  | $2 $NONE $SLOW once; --image again | +again +again +once +once | 1 pause
        run once fails    | $NONE once; --image crash                | +crash +once | 1 exit (3)
        server exits      | $RETRY -p 80:80 v1; --image once         | once | 1 paused
        server only exits | v1; --image once                         | once | 1 exited with 0
        migration fails   | $RETRY once; --image crash               | +crash +once | 1 exit (3)
        migration undone  | $NONE $BACK once; --image again | +again | 1 mode: replicated-job
        chore             | $DAILY once                              | +once | 0
        chore unchanged   | $DAILY once; --image once                | +once | 0
        chore again       | $DAILY once; --image again               | +again +once | 0
        chore goes on     | $DAILY $GO_ON once; --image again        | +again +once | 0
        chore fails       | $DAILY crash                             | +crash | T exit (3)
        chore fails later | $DAILY once; --image crash               | +crash +once | 1 exit (3)
        global chore      | $GLOBAL $DAILY once; --image again | +again +again +once +once | 0
        global            | $GLOBAL v1                               | v1 v1 | 0
        global good       | $GLOBAL v1; --image v2                   | v2 v2 | 0
        global unchanged  | $GLOBAL v1; --image v1                   | v1 v1 | 0
        global back       | $GLOBAL $BACK v1; --image crash          | crash crash | 1 rolled back
        global reverted   | $GLOBAL v1; --image v2; --rollback       | v1 v1 | 0
        global paused     | $GLOBAL v1; --image crash                | crash crash | 1 paused
        global mended     | $GLOBAL v1; --image crash; --image v2    | v2 v2 | 0
        global given up   | $GLOBAL $NONE crash                      | crash crash | 1 exit (3)
        global narrowed   | $GLOBAL v1; --constraint-add node.hostname==a | v1 | 0
        global nowhere    | $GLOBAL --constraint node.hostname==c v1 | v1 | T no node
        global drained    | $GLOBAL v1; drain; --image v2            | v2 | 0
        global down       | $GLOBAL v1; down; --image v2             | v1 v2 | 0
        global held       | $GLOBAL v1; pause; --image v2            | v2 v2 | T node b is paused
        global only held  | $GLOBAL $ON_B v1; pause; --image v2      | v2 | T node b is paused
        global all paused | $GLOBAL $ON_B v1; pause; --image v1      | v1 | 0
        global run again  | $GLOBAL $NONE once; --image again | +again +again +once +once | 0
        job               | $JOB $2 --max-concurrent 1 once          | +once +once | 0
        job again         | $JOB once; --image again                 | +again +once | 0
        job reverted      | $JOB $NONE once; --image crash; --rollback | +once +once | 0
        job fails         | $JOB $NONE crash                         | +crash | 1 exit (3)
        job fails later   | $JOB $NONE once; --image crash           | +crash +once | 1 exit (3)
        job mended        | $JOB $NONE crash; --image once           | +once | 0
        job never ends    | $JOB v1                                  | +v1 | T
        global job        | --mode global-job once                   | +once +once | 0
        global job fails  | --mode global-job $NONE crash            | +crash +crash | 1 exit (3)
        global job later  | --mode global-job $NONE once; --image crash | +crash | 1 exit (3)
        """.replace("$2", "--replicas 2").replace("$FIRST", "--update-order start-first")
            .replace("$BACK", "--update-failure-action rollback")
            .replace("$GO_ON", "--update-failure-action continue")
            .replace("$NONE", "--restart-condition none").replace("$GLOBAL", "--mode global")
            .replace("$RETRY", "--restart-condition on-failure")
            .replace("$DAILY", "--restart-delay 24h")
            .replace("$ON_B", "--constraint node.hostname==b")
            .replace("$JOB", "--mode replicated-job").replace("$SLOW", "--update-delay 6s");
    private static final String WAIT = "service wait --timeout 45s web";

    private final DeploymentSite site = new DeploymentSite();

    private record Row(String name, List<String> steps, String images, int status,
            boolean timesOut, String error) {
        static Row of(String line) {
            List<String> cells = Stream.of(line.split("\\|")).map(String::strip).toList();
            return new Row(cells.get(0), List.of(cells.get(1).split("; ")), cells.get(2),
                    cells.get(3).startsWith("0") ? 0 : 1, cells.get(3).startsWith("T"),
                    cells.get(3).substring(1).strip());
        }

        @Override public String toString() {
            return name;
        }
    }

    static Stream<Row> rows() {
        return TABLE.lines().map(Row::of);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void statusIsRightAtOnceAndAnHourLater(Row row) {
        deploy(row);
        check(row);
        site.passAnHour();
        Instant before = site.world.now();
        check(row);
        assertTrue(row.status != 0 || site.world.now().equals(before), "it has waited again");
    }

    @Test void daemonWithoutDeploymentsIsRefused() {
        site.create("good");
        site.lacksDeployments = true;
        String shown = site.expect(1, WAIT);
        assertTrue(shown.contains("cannot follow service web: this daemon is Docker's"), shown);
    }

    private void deploy(Row row) {
        site.create(row.steps.getFirst());
        for (String step : row.steps.subList(1, row.steps.size())) {
            site.pass(30_000);
            switch (step) {
                case "pass" -> { }
                case "down" -> site.leader.setStatus(site.swarm.id("b"), Node.State.DOWN);
                case "drain", "pause" -> site.expect(0, "node update b --availability " + step);
                default -> site.update(step);
            }
        }
    }

    /// A container that is about to crash runs the version too, but has not passed its monitor.
    private void check(Row row) {
        String shown = site.expect(row.status, WAIT);
        if (row.status == 0) {
            assertEquals(row.images, site.images(), shown);
            return;
        }
        String error = site.world.err.toString();
        assertTrue(error.contains("service web") && error.contains(row.error), error);
        assertEquals(row.timesOut, error.contains("timed out"), error);
        boolean staysUp = site.images().equals(row.images);
        for (int second = 0; second < 5; second++) {
            site.pass(1_000);
            staysUp &= site.images().equals(row.images);
        }
        assertFalse(staysUp, shown);
    }
}
