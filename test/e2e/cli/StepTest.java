package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// How the output of a recorded session is made comparable, and when a comparison fails.
class StepTest {
    private static Step step(String text) {
        return Step.read(text).getFirst();
    }

    @Test
    void idsAndTimesAreMasked() {
        CommandResult result = new CommandResult(List.of(), 1, """
                ID             NAME         CREATED
                igedpkx35694   web          About a minute ago
                gk2z2xsto96oyt4vph4yo17nr   2026-11-22T20:39:48.958005314Z   10.78.0.11:2377
                """, "no such service\n", 0);
        assertEquals("""
                > ID  NAME  CREATED
                > ID  web  TIME
                > ID  TIME  ADDRESS
                ! no such service
                = 1
                """, Step.printed(result));
    }

    @Test
    void dotsStandForAnyLinesOfOneStream() {
        Step step = step("$ docker x\n> a\n> ...\n> z\n");
        assertTrue(step.matches("> a\n> z\n"));
        assertTrue(step.matches("> a\n> b\n> c\n> z\n"));
        assertFalse(step.matches("> a\n! b\n> z\n"));
        assertFalse(step.matches("> a\n> b\n"));
    }

    @Test
    void blockOfALessonIsComparedWithoutIdsAndTimes() {
        List<Step> steps = Step.shown("""
                $ examples/lab.sh on 1 node ls
                ID             HOSTNAME
                igedpkx35694   node1

                ...
                $ examples/lab.sh kill 1
                """);
        assertEquals(2, steps.size());
        assertTrue(steps.getFirst().looks());
        assertFalse(steps.getLast().looks());
        assertTrue(steps.getFirst().matches("> ID  HOSTNAME\n> ID  node1\n>\n> more\n"));
        assertFalse(steps.getFirst().matches("> ID  HOSTNAME\n> ID  node2\n>\n"));
    }

    @Test
    void onlyListedDifferencesAreAccepted() {
        Step recorded = step("node2$ docker x\n> a\n");
        Step listed = step("node2$ docker x\n> b\n");
        assertEquals("", RecordedSessions.verdict(recorded, recorded, "> a\n"));
        assertEquals("", RecordedSessions.verdict(recorded, listed, "> b\n"));
        assertNotEquals("", RecordedSessions.verdict(recorded, recorded, "> b\n"));
        assertNotEquals("", RecordedSessions.verdict(recorded, listed, "> a\n"));
        assertNotEquals("", RecordedSessions.verdict(recorded, step(recorded.toString()), "> a\n"));
    }

    @Test
    void eachListedDifferenceHasAReasonAndIsOfARecordedStep() throws IOException {
        for (var session : RecordedSessions.differences().entrySet()) {
            List<Step> recorded = RecordedSessions.recorded(session.getKey());
            for (Step listed : session.getValue()) {
                assertFalse(listed.remark().isEmpty(), listed + "has no reason");
                assertTrue(recorded.stream().anyMatch(listed::asks), "nobody asks " + listed);
            }
        }
    }
}
