package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Types the guide's recipe for hosts that all have new addresses, at the default heartbeat.
class NewAddressesSoak {
    static final String TITLE = "NEW ADDRESSES";
    private static final List<String> ROLES = List.of("manager", "manager", "manager", "worker");
    /// The hosts with a database: a manager that leaves and joins, and the worker.
    private static final List<Integer> HOMES = List.of(2, 4);

    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<Lab> nodes = new ArrayList<>();
    private final List<TestEngine> engines = new ArrayList<>();
    private TestNetwork net;
    /// The join token that was printed last.
    private String token = "";

    @AfterEach void close() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test void recipeKeepsIdentitiesAndPinnedVolumes() throws IOException {
        startSite();
        String identities = identities();
        bootWithNewAddresses();
        for (int number = 1; number <= nodes.size(); number++) {
            int asked = number;
            Lab.await("node" + asked + " names the loss first", () -> swarm(asked, "status --check")
                    .out().matches("(?s)[^!]*! this host has lost the address 10.77.0..,.*"));
        }
        for (Recipe.Command command : Recipe.of(TITLE).commands()) {
            for (int number : command.hosts()) {
                type(number, command);
            }
        }
        assertEquals(identities, identities());
        for (int home : HOMES) {
            Lab.await("the database of node" + home + " has its row", () ->
                    swarm(1, "exec db" + home + ".1 ls /data").text().equals("row"));
        }
        Lab.await("no problem is left", () -> swarm(1, "status --check").status() == 0);
    }

    private void startSite() throws IOException {
        net = TestNetwork.of(ROLES.size());
        open.add(net);
        for (int host = 0; host < ROLES.size(); host++) {
            engines.add(TestEngine.start(net.name(host)));
            open.add(engines.getLast());
            nodes.add(Lab.ofContainers(engines.getLast().host()));
            open.add(nodes.getLast());
            start(host);
            swarm(host + 1, host == 0 ? "init --advertise-addr eth0"
                    : "join 10.77.0.1 --token "
                    + swarm(1, "join-token -q " + ROLES.get(host)).text()).ok();
        }
        for (int home : HOMES) {
            String name = "db" + home;
            swarm(1, "service create --name " + name + " --stop-grace-period 1s --mount src=" + name
                    + ",dst=/data busybox:lab sleep 1d").ok();
            swarm(1, "service move " + name + ".1 node" + home).ok();
            swarm(1, "exec " + name + ".1 touch /data/row").ok();
        }
    }

    private void bootWithNewAddresses() throws IOException {
        for (Lab node : nodes) {
            node.kill();
        }
        for (int host = 0; host < nodes.size(); host++) {
            for (String container : engines.get(host).docker("ps", "-q").ok().lines()) {
                engines.get(host).docker("kill", container).ok();
            }
            net.renumber(host, "10.77.0.2" + host);
            start(host);
        }
    }

    private void start(int host) throws IOException {
        nodes.get(host).start(net.on(host), "--hostname", "node" + (host + 1));
    }

    private void type(int number, Recipe.Command command) throws IOException {
        String words = command.text().replace("swarm ", "").replace("TOKEN", token)
                .replace("192.168.1.", "10.77.0.");
        if (command.onlyReads()) {
            try {
                Lab.await(words, () -> command.agreesWith(swarm(number, words).out()));
            } catch (AssertionError late) {
                throw new AssertionError(swarm(number, words).out(), late);
            }
            return;
        }
        CommandResult result = swarm(number, words).ok();
        assertTrue(command.agreesWith(result.out()), result.out());
        token = result.out().startsWith("SWMTKN") ? result.text() : token;
    }

    private String identities() throws IOException {
        return swarm(1, "node ls --format {{.Hostname}}={{.ID}}").ok().out();
    }

    private CommandResult swarm(int number, String words) throws IOException {
        return nodes.get(number - 1).swarm(words.split(" "));
    }
}
