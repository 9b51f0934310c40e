package e2e.campaign;

import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.util.TreeMap;
import java.util.TreeSet;
import run.Argument;
import swarm.json.Json;

/// `make agents N=1000`: N agents, simulated except for their links, lose the manager that all of
/// them are connected to. Before that, they have time to open their standby links. All must have a
/// session with the next leader before any of them is declared down.
public final class AgentsCampaign {
    private static final long AGENTS = 1_000;
    private static final long AGENTS_MAX = 5_000;
    private static final int MANAGERS = 3;

    private AgentsCampaign() {
    }

    public static void main(String[] words) throws Exception {
        int agents = (int) Argument.of("N", words, 0).number(1, AGENTS_MAX, AGENTS);
        System.out.println(agents + " agents");
        try {
            System.out.println(run(agents, "1s", agents));
        } catch (AssertionError wrong) {
            wrong.printStackTrace(System.out);
            System.exit(1);
        }
        System.exit(0);
    }

    /// Returns the measured times in one line. A node that misses three heartbeats is down. The
    /// leader is killed once at least `reserves` agents have their standby links.
    static String run(int agents, String heartbeat, int standby) throws Exception {
        try (TestCluster cluster = TestCluster.of(MANAGERS, 0)) {
            cluster.heartbeat(heartbeat);
            int leader = cluster.leader(0).orElseThrow();
            long begun = System.nanoTime();
            try (SimulatedAgents crowd =
                    SimulatedAgents.join(agents, 1, cluster.address(leader),
                    cluster.token("worker"))) {
                return agents + " agents, " + stopLeader(cluster, leader, crowd, begun, standby);
            }
        }
    }

    private static String stopLeader(TestCluster cluster, int leader, SimulatedAgents crowd,
            long begun,
            int standby)
            throws IOException {
        int other = (leader + 1) % MANAGERS;
        int agents = crowd.ids().size();
        await("all are in sessions and ready", crowd, () -> crowd.inSessionSince(begun) == agents
                && in(cluster, other, crowd, "ready") == agents);
        long joined = System.nanoTime();
        await("enough have links in reserve", crowd, () -> crowd.withStandbyLinks() >= standby);
        TreeMap<String, Json> rows = versions(cluster, other, crowd);
        cluster.node(leader).kill();
        long lost = System.nanoTime();
        await("all are in sessions again", crowd, () -> crowd.inSessionSince(lost) == agents);
        long[] back = crowd.sessionTimes().map(at -> (at - lost) / 1_000_000).toArray();
        await("all are ready again", crowd, () -> in(cluster, other, crowd, "ready") == agents);
        String found = "joined in " + (joined - begun) / 1_000_000 + " ms; without their leader, "
                + "sessions were granted after " + back[0] + " ms to the first, "
                + back[agents / 2] + " ms to half, " + back[agents - 1] + " ms to all";
        if (!versions(cluster, other, crowd).equals(rows)) {
            throw new AssertionError(found + "; and some were down\n" + cluster.logs());
        }
        return found;
    }

    private static void await(String what, SimulatedAgents agents, Lab.Condition condition)
            throws IOException {
        try {
            Lab.await(what, condition);
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + ": " + agents, late);
        }
    }

    /// The versions of the agents' node records, as one manager shows them. A version changes when
    /// the node goes down and when it is back.
    private static TreeMap<String,
            Json> versions(TestCluster cluster, int asked, SimulatedAgents agents)
            throws IOException {
        TreeMap<String, Json> versions = new TreeMap<>();
        for (Json node : cluster.list(asked, "/nodes")) {
            versions.put(node.asObj().str("ID"), node.asObj().obj("Version"));
        }
        versions.keySet().retainAll(agents.ids());
        return versions;
    }

    /// The number of the agents' nodes that a manager shows in a state.
    private static long in(TestCluster cluster, int asked, SimulatedAgents agents, String state)
            throws IOException {
        TreeSet<String> wanted = new TreeSet<>(agents.ids());
        return cluster.states(asked).entrySet().stream().filter(row -> wanted.contains(row.getKey())
                && row.getValue().equals(state)).count();
    }
}
