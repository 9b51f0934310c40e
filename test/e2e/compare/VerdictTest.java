package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.compare.Observation.Container;
import e2e.compare.Script.Operation;
import e2e.compare.Script.Step;
import e2e.examples.Document;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// From journals to harms, and from the harms of both swarms to failures.
class VerdictTest {
    private static final List<Step> STEPS = List.of(new Step(Operation.DRAIN, "db-host"),
            new Step(Operation.UPDATE, "db"), new Step(Operation.RESERVE_TOO_MUCH, "db"));
    private static final Script SCRIPT = new Script(false, STEPS);
    private static final Observation BEFORE = new Observation(List.of(writer("db", "a", 1)),
            List.of("start db a a", "start job0 j ", "finish job0 j "));

    @Test void dockerExcusesOnlyTheSameHarmInTheSameStep() {
        assertEquals(harms("1 REPEATED job0", "0 SHORT job0", "0 REPEATED job1"),
                Verdict.failures(SCRIPT, harms("0 REPEATED job0", "1 SHORT web"), harms(
                        "0 REPEATED job0", "1 REPEATED job0", "0 SHORT job0", "0 REPEATED job1")));
    }

    @Test void dockerDoesNotExcuseWhatTheManualRulesOut() {
        List<Harm> both =
                harms("1 LOST_ROWS db", "1 TWO_WRITERS db", "2 SHORT db", "0 SHORT queue");
        assertEquals(both, Verdict.failures(SCRIPT, both, both));
    }

    @Test void manualNamesEachDifference() throws IOException {
        String page = Document.read("man/swarm.1.md");
        String section = (Document.section(page, "COMING FROM DOCKER")
                + Document.section(page, "DIFFERENCES FROM DOCKER")).replaceAll("\\s+", " ");
        for (Verdict.Difference difference : Verdict.Difference.values()) {
            assertTrue(section.contains(difference.words), difference.words);
        }
    }

    @Test void drainMayLoseRowsUnlessTheyArePinned() {
        List<Harm> both = harms("0 LOST_ROWS db");
        assertEquals(harms(), Verdict.failures(SCRIPT, both, both));
        assertEquals(both, Verdict.failures(new Script(true, STEPS), both, both));
    }

    @Test void journalShowsLostRowsAndSecondWriters() {
        assertEquals(harms(), observed("a"));
        assertEquals(harms("0 INTERRUPTED db"), observed("b", "start db b a b"));
        assertEquals(harms("0 INTERRUPTED db", "0 LOST_ROWS db"), observed("b", "start db b b"));
        assertEquals(harms("0 INTERRUPTED db", "0 TWO_WRITERS db"),
                observed("b", "start db b a b", "overlap db a "));
    }

    @Test void secondStartRepeatsAJob() {
        assertEquals(harms("0 REPEATED job0"), observed("a", "start job0 k "));
    }

    @Test void missingContainerAndUnfinishedJobAreShort() {
        assertEquals(harms("0 SHORT db", "0 SHORT job1"),
                BEFORE.harmsSince(BEFORE, 0, Map.of("db", 2), List.of("job0", "job1")));
    }

    @Test void twoServicesShareADirectoryOnlyOnOneHost() {
        Observation now = new Observation(
                List.of(writer("db", "a", 1), writer("one", "b", 1), writer("two", "c", 2)),
                BEFORE.journal());
        assertEquals(harms("0 SHARED_DIRECTORY db", "0 SHARED_DIRECTORY one"),
                now.harmsSince(BEFORE, 0, Map.of(), List.of()));
        assertEquals(List.of(0L, 2L, 1L), now.spread());
    }

    private static Container writer(String service, String id, int host) {
        return new Container(service, id, host, List.of("rows"));
    }

    private static List<Harm> observed(String database, String... notes) {
        return new Observation(List.of(writer("db", database, 1)),
                Stream.concat(BEFORE.journal().stream(), Stream.of(notes)).toList())
                .harmsSince(BEFORE, 0, Map.of("db", 1), List.of("job0"));
    }

    private static List<Harm> harms(String... lines) {
        return Stream.of(lines).map(Harm::parse).toList();
    }
}
