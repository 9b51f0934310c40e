package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.DockerSwarm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.cli.FieldWalk;
import swarm.core.api.ApiResponse;

/// Docker's real swarm keeps each field of a service, or the import names it. No task runs.
class MovedFieldsSoak {
    @Test void everyFieldArrivesOrIsNamed() throws IOException {
        try (DockerSwarm docker = DockerSwarm.of(0);
                ApiClient client = new ApiClient(docker.host(0))) {
            CommandResult.run("docker", "-H", docker.host(0), "node", "update", "--availability",
                    "drain", client.list("/nodes").getFirst().str("ID")).ok();
            assertEquals(List.of(), new FieldWalk().faults((method, target, body) -> {
                try {
                    ApiClient.Response answer = client.ask(method, target, body);
                    return ApiResponse.text(answer.status(), answer.text());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }, true));
        }
    }
}
