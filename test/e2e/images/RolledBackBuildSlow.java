package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Updates and rollbacks between builds of one manager, which no registry has.
public class RolledBackBuildSlow {
    private static final String NAME = "127.0.0.1:1/rolled:1";

    private static String build(String version) throws IOException {
        return CommandResult.run("sh", "-euc", "printf 'FROM busybox:lab\\nLABEL v=" + version
                + "' | " + TestEngine.BUILDKIT + " -H " + TestEngine.address() + " build -q -t "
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

    @Test void forcedUpdateTakesANewBuildButNoneThatWasRolledBack() throws IOException {
        updateAndRollBack(List.of());
    }

    @Test void stackTakesTheNextBuildAfterItsImageWasRemoved() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            lab.start().init();
            Path file = Files.writeString(lab.dir().resolve("stack.yml"), """
                    version: "3.8"
                    services: {app: {image: "%s", deploy: {replicas: 0}}}
                    """.formatted(NAME));
            for (String version : List.of("first", "second")) {
                String id = build(version);
                lab.docker("stack", "deploy", "-c", file.toString(), "s").ok();
                assertTrue(lab.docker("service", "inspect", "--pretty", "s_app").ok().out()
                        .contains(id), version);
                lab.docker("rmi", "-f", id).ok();
            }
        }
    }

    /// No container protects these builds.
    @Test void buildThatLosesItsTagIsHeldByTheNextUpdateOrWithoutOne() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            lab.start().init();
            String first = build("replaced");
            service(lab, "create -d --name app --replicas 0 " + NAME);
            String second = build("deployed");
            service(lab, "update -d --image " + NAME + " app");
            assertTrue(isHeld(lab, first));
            build("draft");
            Lab.await("the second build is held", () -> isHeld(lab, second));
        }
    }

    private static boolean isHeld(Lab lab, String id) throws IOException {
        return lab.docker("image", "inspect", "-f", "{{.RepoTags}}", id).ok().out()
                .contains("swarm-held");
    }

    /// The daemon runs `under` another program, if any. No task of the bad build is kept.
    public static void updateAndRollBack(List<String> under) throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            lab.start(under).init();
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
            Lab.await("the rollback is complete",
                    () -> inspect(lab, ".UpdateStatus.State").equals("rollback_completed"));
            assertEquals(good, service(lab, "update -d --label-add any=thing app"));
            assertEquals(good, service(lab, "update -d --force app"));
            Lab.await("no history is left",
                    () -> lab.docker("service", "ps", "-q", "app").lines().size() == 1);
            assertEquals(good, service(lab, "update -d --force app"));
            assertEquals(bad, service(lab, "update -d --image " + NAME + " app"));
            assertEquals(build("mended"), service(lab, "update -d --force app"));
        }
    }
}
