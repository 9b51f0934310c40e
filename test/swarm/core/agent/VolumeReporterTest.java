package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.runtime.Deadline.NEVER;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.engine.EngineAnswer;
import swarm.core.model.Problem;

/// Volumes are listed and sent only when they may have changed.
final class VolumeReporterTest {
    private static final EngineAnswer NONE = new EngineAnswer.Volumes(new TreeMap<>());

    private final VolumeReporter reporter = new VolumeReporter();

    @Test void unchangedVolumesAreNeitherListedNorSent() {
        reporter.startCall(0).orElseThrow();
        reporter.onChanged();
        assertEquals(Optional.empty(), reporter.startCall(1), "one list at a time");
        reporter.onAnswer(NONE, 2);
        assertTrue(reporter.takeReport("s").isPresent());
        reporter.startCall(1_000).orElseThrow();
        reporter.onAnswer(NONE, 1_001);
        assertEquals(Optional.empty(), reporter.takeReport("s"));
        assertEquals(NEVER, reporter.deadline());
        reporter.resend();
        assertTrue(reporter.takeReport("t").isPresent());
    }

    @Test void refusedListIsAProblemUntilARetrySucceeds() {
        reporter.startCall(0);
        reporter.onAnswer(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "denied"), 1);
        assertEquals("its engine does not list its volumes: denied",
                Problem.causes(reporter.problems()));
        reporter.startCall(10_000).orElseThrow();
        reporter.onAnswer(NONE, 10_001);
        assertEquals(List.of(), reporter.problems());
    }
}
