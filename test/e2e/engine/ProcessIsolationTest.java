package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TempDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.HostSettings;
import swarm.io.engine.FileAccess;
import swarm.io.engine.TmpfsFiles;
import swarm.io.engine.process.ProcessEngine;

/// A call of the process engine affects neither other tasks nor the rest of the daemon.
class ProcessIsolationTest {
    /// The other task cannot be read, so a removal that looks at all tasks fails.
    @Test
    void aRemovalDeletesOwnSecretsAndReadsNoOtherTask() throws IOException {
        Path root = TempDirectory.make("swp");
        try (ProcessEngine engine = ProcessEngine.open(root, System.getenv())) {
            String id = createWithSecret(engine, "one");
            String other = createWithSecret(engine, "one1");
            Path unreadable = Files.createDirectory(root.resolve(other).resolve("pid"));
            EngineAnswer answer = engine.perform(new EngineCall.Remove(id));
            List<Path> left = new TmpfsFiles(root).old(FileAccess.SAME);
            Files.delete(unreadable);
            engine.perform(new EngineCall.Remove(other));
            assertEquals(new EngineAnswer.Done(), answer);
            assertEquals(1, left.size());
            assertTrue(left.getFirst().toString().contains("~one1~"));
        } finally {
            TempDirectory.remove(root);
        }
    }

    /// For each carrier thread, one call reads a named pipe that stays empty.
    @Test
    void callsThatWaitForFilesLetVirtualThreadsRun() throws IOException, InterruptedException {
        Path root = TempDirectory.make("swp");
        List<OutputStream> pipes = new ArrayList<>();
        try (ProcessEngine engine = ProcessEngine.open(root, System.getenv())) {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                String id = ((EngineAnswer.Created) engine.perform(
                        new EngineCall.Create(Specs.request("task" + i, "true")))).containerId();
                Path pid = root.resolve(id).resolve("pid");
                CommandResult.run(Map.of(), List.of("mkfifo", pid.toString())).ok();
                Thread.startVirtualThread(() -> engine.perform(new EngineCall.Inspect(id)));
                pipes.add(Files.newOutputStream(pid));
            }
            assertTrue(Thread.startVirtualThread(() -> { }).join(Duration.ofSeconds(60)));
        } finally {
            for (OutputStream pipe : pipes) {
                pipe.close();
            }
            TempDirectory.remove(root);
        }
    }

    private static String createWithSecret(ProcessEngine engine, String name) {
        EngineCall.ContainerRequest plain = Specs.request(name, "true");
        EngineCall.ContainerFile secret =
                new EngineCall.ContainerFile("/run/secrets/key", "", "", 0, new byte[1]);
        EngineAnswer answer = engine.perform(new EngineCall.Create(new EngineCall.ContainerRequest(
                name, plain.spec(), plain.labels(), Optional.empty(), Optional.empty(), List.of(),
                "", "default", List.of(), List.of(secret), HostSettings.NONE)));
        return ((EngineAnswer.Created) answer).containerId();
    }
}
