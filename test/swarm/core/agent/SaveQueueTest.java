package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.engine.EngineCall;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;

/// Which outputs of an agent wait for its disk.
class SaveQueueTest {
    private static final AgentOutput START = new AgentOutput.Call(1, new EngineCall.Start("c"));
    private static final AgentOutput ACK =
            new AgentOutput.ToManager(new AgentMessage.AssignmentsAck("s", 1));

    private final List<List<AgentOutput>> written = new ArrayList<>();
    private final List<AgentOutput> performed = new ArrayList<>();
    private final SaveQueue queue = new SaveQueue(written::add, performed::add);

    private static AgentOutput save() {
        return new AgentOutput.Save(new byte[1]);
    }

    private static AgentOutput report(TaskState state) {
        return new AgentOutput.ToManager(new AgentMessage.UpdateTaskStatus("s", 1,
                List.of(new AgentMessage.StatusReport(new TaskId("t"),
                        TaskStatus.of(Instant.EPOCH, state, "")))));
    }

    @Test void reportOfAStopWaitsAndIsSentOnce() {
        queue.addAll(List.of(save(), report(TaskState.SHUTDOWN), report(TaskState.SHUTDOWN)));
        assertEquals(List.of(), performed);
        queue.onSaved();
        assertEquals(List.of(report(TaskState.SHUTDOWN)), performed);
    }

    @Test void heartbeatsAndNewsOfACrashPassASave() {
        List<AgentOutput> passing = List.of(new AgentOutput.Call(2, new EngineCall.Describe()),
                new AgentOutput.ToManager(TestMessages.heartbeat("s")),
                new AgentOutput.Call(3, new EngineCall.Inspect("c", false)),
                report(TaskState.FAILED),
                new AgentOutput.Redial("why", Optional.empty()));
        queue.addAll(List.of(save(), ACK, START));
        queue.addAll(passing);
        assertEquals(passing, performed);
    }

    @Test void actionWaitsForAllEarlierSavesOfWhichTheNewestIsWritten() {
        AgentOutput first = save();
        AgentOutput last = save();
        queue.addAll(List.of(first));
        queue.addAll(List.of(ACK, save(), START));
        queue.addAll(List.of(last));
        assertEquals(List.of(), performed);
        queue.onSaved();
        assertEquals(List.of(ACK), performed);
        queue.onSaved();
        assertEquals(List.of(ACK, START), performed);
        assertEquals(List.of(List.of(first), List.of(last)), written);
    }

    @Test void lateAcknowledgementOfARepeatedReportCounts() {
        StatusReporter reporter = new StatusReporter();
        reporter.put(new TaskId("t"), TestObjects.task("t", "n").status());
        reporter.tick("s", 0, performed);
        reporter.tick("s", 5_000, performed);
        assertEquals(2, performed.size());
        reporter.stored(1);
        assertTrue(reporter.idle());
    }
}
