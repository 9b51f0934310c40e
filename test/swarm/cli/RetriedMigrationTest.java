package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// What `service wait` says about a service with `on-failure` whose history has failed attempts.
class RetriedMigrationTest {
    private final DeploymentSite site = new DeploymentSite();

    private void start(String image) {
        site.create("--restart-condition on-failure " + image);
        site.pass(20_000);
    }

    private void assertCompleted() {
        String shown = site.expect(0, "service wait web");
        assertTrue(shown.contains("web: completed"), shown);
    }

    @Test void migrationHasCompletedAfterItsAttemptsHaveFilledTheHistory() {
        start("once");
        site.update("--image again");
        for (int attempts = 0; attempts < 5; attempts++) {
            while (!site.images().startsWith("again")) {
                site.pass(200);
            }
            site.crash("again");
        }
        site.pass(30_000);
        assertCompleted();
        assertFalse(site.expect(0, "status").contains("paused"));
    }

    @Test void mendedMigrationHasCompleted() {
        start("crash");
        site.update("--image once");
        assertCompleted();
    }

    @Test void serverThatHasOnlyCrashedIsNotTakenForAMigration() {
        start("v1");
        site.crash("v1");
        assertFalse(site.expect(0, "service wait web").contains("replicated-job"));
    }
}
