package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.LogOptions;
import swarm.core.model.PortConfig;
import swarm.core.model.ResourceRequirements;
import swarm.io.engine.process.ProcessEngine;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The process engine ignores nothing that a task requests: it refuses every option
/// that it does not support.
class ProcessRefusalTest {
    @TempDir
    private Path dir;
    private ProcessEngine engine;

    @BeforeEach
    void open() throws IOException {
        engine = ProcessEngine.open(dir, System.getenv());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void unsupportedFeaturesAreRefusedByName() throws JsonException {
        for (String field : List.of("\"User\":\"nobody\"", "\"ReadOnly\":true", "\"TTY\":true",
                "\"CapabilityAdd\":[\"ALL\"]", "\"CapabilityDrop\":[\"ALL\"]", "\"Init\":true",
                "\"Ulimits\":[{\"Name\":\"nofile\",\"Hard\":1}]", "\"Groups\":[\"audio\"]",
                "\"Healthcheck\":{\"Test\":[\"CMD\",\"true\"]}", "\"Sysctls\":{\"a\":\"b\"}",
                "\"Mounts\":[{\"Type\":\"tmpfs\",\"Target\":\"/t\"}]")) {
            ContainerSpec spec = RecordCodec.fromJson(ContainerSpec.class, Json.parse(
                    "{\"Image\":\"x\",\"Args\":[\"true\"]," + field + "}"), JsonView.API);
            assertTrue(refusal(Specs.request("one", spec)).startsWith("the process engine does not "
                    + "know " + field.substring(1, field.indexOf(':') - 1) + ": found "), field);
        }
        EngineCall.ContainerRequest plain = Specs.request("one", "true");
        assertTrue(refusal(new EngineCall.ContainerRequest("one", plain.spec(), plain.labels(),
                Optional.of(new ResourceRequirements(
                        Optional.of(new ResourceRequirements.Limit(0, 1 << 22, 0)),
                        Optional.empty(), Optional.empty(), Optional.empty())), Optional.empty(),
                List.of(), "", "default", List.of(), List.of(), HostSettings.NONE))
                .contains("Limits: found {\"MemoryBytes\":4194304}"));
    }

    @Test
    void settingsOfTheHostAreRefusedByTheirLabel() {
        List<PortConfig> ports = List.of(
                new PortConfig("", "tcp", 80, 80, Optional.of(PortConfig.PublishMode.HOST)));
        Map.of("swarm.devices", "/dev/zero", "swarm.privileged", "true", "swarm.shm-size", "1m",
                "swarm.publish-addr", "loopback").forEach((label, value) -> assertTrue(refusal(
                        Specs.labelled(Specs.request("one", "true"), ports, Map.of(label, value)))
                        .contains(label), label));
    }

    @Test
    void logsByTimeAreRefused() {
        String id = assertInstanceOf(EngineAnswer.Created.class, engine.perform(
                new EngineCall.Create(Specs.request("one", "true")))).containerId();
        for (LogOptions asked : List.of(
                new LogOptions(true, true, false, true, "", "", "all", false),
                new LogOptions(true, true, false, false, "1", "", "all", false),
                new LogOptions(true, true, false, false, "", "1", "all", false))) {
            assertTrue(assertThrows(IOException.class, () -> engine.logs(id, asked, _ -> { }))
                    .getMessage().contains("does not note when a line was written"));
        }
    }

    private String refusal(EngineCall.ContainerRequest request) {
        EngineAnswer.Failed failed = assertInstanceOf(EngineAnswer.Failed.class,
                engine.perform(new EngineCall.Create(request)));
        assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
        return failed.message();
    }
}
