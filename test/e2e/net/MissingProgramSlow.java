package e2e.net;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Two hosts that enter a swarm without the program `ip`, and get it while their daemons run.
class MissingProgramSlow {
    private static final String ADVICE = "networks will need the program ip, which is missing";
    /// Hides `ip` from a program, and adds the folder `$0` to its PATH.
    private static final String WITHOUT_IP = """
            mount --bind /dev/null "$(realpath "$(command -v ip)")"
            PATH=$0:$PATH exec "$@"
            """;

    @Test void initAndJoinWarnAndInstallingNeedsNoRestart() throws IOException {
        try (TestNetwork net = TestNetwork.of(2);
                TestEngine first = TestEngine.start(net, 0);
                TestEngine second = TestEngine.start(net, 1);
                Lab manager = startWithoutIp(net, 0, first);
                Lab worker = startWithoutIp(net, 1, second)) {
            assertWarns(manager.swarm("init", "--advertise-addr", net.address(0)));
            assertWarns(worker.swarm("join", "--advertise-addr", net.address(1), "--token",
                    manager.swarm("join-token", "-q", "worker").ok().text(), net.address(0)));
            assertTrue(status(manager).contains(ADVICE), status(manager));
            manager.swarm("status").ok();

            // The manager gets it before the first network, and the worker after its first task.
            installIp(manager);
            Lab.await("the advice ends", () -> !status(manager).contains(ADVICE));
            manager.docker("network", "create", "-d", "overlay", "back").ok();
            createService(manager, "early", "manager");
            createService(manager, "late", "worker");
            Lab.await("the manager names the worker's problem",
                    () -> status(manager).contains("the program ip is missing"));
            installIp(worker);
            Lab.await("the problem ends", () -> !status(manager).contains("program ip"));
            manager.swarm("service", "update", "--quiet", "--force", "late").ok();
            Lab.await("the tasks reach each other by name",
                    () -> reaches(first, "early", "late") && reaches(second, "late", "early"));
        }
    }

    private static Lab startWithoutIp(TestNetwork net, int host, TestEngine engine)
            throws IOException {
        Lab lab = Lab.ofContainers(engine.host());
        List<String> under = new ArrayList<>(net.on(host));
        under.addAll(List.of("unshare", "--mount", "sh", "-ec", WITHOUT_IP, lab.dir().toString()));
        return lab.start(under, "--hostname", "node" + (host + 1));
    }

    private static void installIp(Lab lab) throws IOException {
        lab.shell("cd " + lab.dir() + "; cp \"$(command -v ip)\" ip.new; mv ip.new ip").ok();
    }

    private static void assertWarns(CommandResult entered) {
        assertTrue(entered.ok().err().contains("Warning: " + ADVICE), entered.err());
    }

    /// Returns the text of `status` without its line breaks.
    private static String status(Lab lab) throws IOException {
        return lab.swarm("status").out().replaceAll("\\s+", " ");
    }

    private static void createService(Lab manager, String name, String role) throws IOException {
        manager.swarm("service", "create", "--quiet", "--no-resolve-image", "--name", name,
                "--network", "back", "--constraint", "node.role==" + role, "--stop-signal", "KILL",
                "--update-monitor", "1ms", "busybox:lab", "sleep", "1d").ok();
    }

    private static boolean reaches(TestEngine engine, String from, String to) throws IOException {
        return engine.docker("exec", engine.container(from), "ping", "-c1", "-W1", "tasks." + to)
                .status() == 0;
    }
}
