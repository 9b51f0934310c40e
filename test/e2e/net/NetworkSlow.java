package e2e.net;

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
import run.TestPaths;

/// Networks of the swarm in a real engine, used with Docker's own client.
class NetworkSlow {
    private static final Path EXAMPLE = TestPaths.dir().resolveSibling("examples/stack.yml");
    private static final String BRIDGES = "label=com.docker.swarm.network";

    @Test
    void servicesOfAStackFindEachOtherByNameAndLeaveNothing() throws IOException {
        String engine = TestEngine.address();
        try (Lab lab = Lab.ofContainers(engine)) {
            lab.start(withSlowFirewall(lab.dir())).init();
            Path stack = lab.dir().resolve("stack.yml");
            Files.writeString(stack, Files.readString(EXAMPLE)
                    .replace("8080:80", Lab.freePort() + ":80"));
            deploy(lab, stack);
            awaitClient(lab);
            String client = lab.docker("ps", "-q", "--filter", "name=demo_client").ok().text();
            Lab.await("both web servers have a name", () ->
                    addresses(lab, client, "tasks.demo_web") == 2);
            String web = lab.docker("ps", "--filter", "name=demo_web.1", "--format", "{{.Names}}")
                    .ok().text();
            assertEquals(1, addresses(lab, client, web));
            // An engine fills in each option that is missing from its `default-network-opts`.
            String options = CommandResult.run("docker", "-H", engine, "network", "inspect", "-f",
                    "{{.Options}}", "demo_back").ok().text();
            for (String option : List.of("enable_ipv6:false", "enable_ip_masquerade:true",
                    "host_binding_ipv4:0.0.0.0", "enable_icc:true")) {
                assertTrue(options.contains(option), options);
            }

            // Once more while the containers of the first stack still stop.
            lab.docker("stack", "rm", "demo").ok();
            deploy(lab, stack);
            Lab.await("the services run again", () -> lab.docker("service", "ls", "--format",
                    "{{.Replicas}}").ok().text().equals("1/1\n2/2"));
            lab.docker("stack", "rm", "demo").ok();
            assertEquals("ingress", lab.docker("network", "ls", "--format", "{{.Name}}",
                    "--filter", "scope=swarm").ok().text());
            Lab.await("the engine keeps no network", () -> CommandResult.run("docker", "-H", engine,
                    "network", "ls", "-q", "--filter", BRIDGES).ok().text().isEmpty());
        }
    }

    /// Returns the prefix for a daemon whose rules take seconds to be written, as on a busy host. A
    /// client that finds a service's name in that time must still reach the service.
    private static List<String> withSlowFirewall(Path dir) throws IOException {
        String path = System.getenv("PATH");
        Path program = Files.writeString(dir.resolve("iptables-restore"),
                "#!/bin/sh\nsleep 3\nPATH='" + path + "' exec iptables-restore \"$@\"\n");
        assertTrue(program.toFile().setExecutable(true));
        return List.of("env", "PATH=" + dir + ":" + path);
    }

    private static void awaitClient(Lab lab) throws IOException {
        try {
            Lab.await("the client reaches the web servers by name", () ->
                    lab.docker("service", "logs", "--raw", "demo_client").ok().out().lines()
                    .anyMatch(line -> line.matches("[0-9a-f]{12}")));
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + "\n"
                    + lab.docker("stack", "ps", "--no-trunc", "demo").out()
                    + lab.docker("service", "logs", "--tail", "5", "demo_client")
                    + lab.logTail(), late);
        }
    }

    private static void deploy(Lab lab, Path stack) throws IOException {
        CommandResult deployed = lab.docker("stack", "deploy", "--resolve-image", "never", "-c",
                stack.toString(), "demo").ok();
        assertTrue(deployed.out().contains("Creating network demo_back"), deployed.out());
    }

    /// How many addresses a name has for a container.
    private static long addresses(Lab lab, String container, String name) throws IOException {
        return lab.docker("exec", container, "nslookup", name).out().lines()
                .dropWhile(line -> !line.startsWith("Name:"))
                .filter(line -> line.startsWith("Address")).count();
    }
}
