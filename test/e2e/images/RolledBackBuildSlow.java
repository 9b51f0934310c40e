package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A forced update after a rollback, for an image that no registry has.
class RolledBackBuildSlow {
    private static final String NAME = "127.0.0.1:1/rolled:1";

    private static String build(String version) throws IOException {
        return CommandResult.run("sh", "-euc", "printf 'FROM busybox:lab\\nLABEL v=" + version
                + "' | DOCKER_BUILDKIT=0 docker -H " + TestEngine.address() + " build -q -t "
                + NAME + " -").ok().text();
    }

    /// Runs a command of `service`, and returns the service's digest after it.
    private static String service(Lab lab, String words) throws IOException {
        lab.docker(("service " + words).split(" ")).ok();
        return inspect(lab, ".Spec.TaskTemplate.ContainerSpec.Image").replace(NAME + "@", "");
    }

    private static String inspect(Lab lab, String field) throws IOException {
        return lab.docker("service", "inspect", "-f", "{{" + field + "}}", "app").text();
    }

    /// The first task stays, and is older than the bad build. No task of that build is kept.
    @Test void forcedUpdateTakesARolledBackBuildOnlyIfItIsTaggedAgain() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            lab.start().init();
            String good = build("good");
            service(lab, "create -d --name app --stop-signal KILL --update-order start-first "
                    + "--rollback-monitor 1ms " + NAME + " sleep 1d");
            Lab.await("it runs", () -> lab.docker("service", "ls").out().contains("1/1"));
            String bad = build("bad");
            lab.docker("swarm", "update", "--task-history-limit", "1").ok();
            assertEquals(bad, service(lab, "update -d --force --constraint-add node.id==none app"));
            Lab.await("the new task waits",
                    () -> lab.docker("service", "ps", "app").out().contains("Pending"));
            assertEquals(good, service(lab, "rollback -d app"));
            Lab.await("only the first task is left",
                    () -> inspect(lab, ".UpdateStatus.State").equals("rollback_completed")
                            && lab.docker("service", "ps", "-q", "app").lines().size() == 1);
            assertEquals(good, service(lab, "update -d --label-add any=thing app"));
            assertEquals(good, service(lab, "update -d --force app"));
            lab.docker("rmi", NAME).ok();
            assertEquals(build("bad"), service(lab, "update -d --force app"));
        }
    }
}
