package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The exit status of `stack deploy --detach=false`, when Docker's client has exited with 0.
class AwaitedDeployTest {
    private static final String DEPLOY = "stack deploy shop --detach=false -c shop.yml";

    private final DeploymentSite site = new DeploymentSite();

    @BeforeEach void runStack() {
        site.create("-l com.docker.stack.namespace=shop --update-failure-action rollback v1");
        site.pass(20_000);
    }

    private String deploy(int status, String image) {
        site.world.docker = () -> {
            site.update("--image " + image);
            site.pass(200);
        };
        return site.expect(status, DEPLOY);
    }

    @Test void rollbackFailsTheDeployment() {
        deploy(0, "v2");
        String shown = deploy(1, "crash");
        assertTrue(shown.contains("service web failed: the update was rolled back"), shown);
    }

    @Test void earlierRollbackDoesNotCount() {
        site.update("--image crash");
        site.pass(60_000);
        // The file lacks the service, and then has the version that runs.
        site.expect(0, DEPLOY);
        deploy(0, "v1");
    }
}
