package bench;

import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.function.ObjLongConsumer;
import swarm.json.Json;

/// The recovery from lost hosts in both products, with real containers. Of three managers and two
/// workers, first a worker is killed. Then the leader is killed or, with `cut`, loses its cable:
/// its kernel then cannot tell the others that the daemon is gone.
record StackRecovery(StackHosts hosts, boolean cut) {
    static final int HOSTS = 5;

    private static final int MANAGERS = 3;
    private static final int WORKER = 4;
    /// Longer than Docker's heartbeat, with which nodes learn of the other managers.
    private static final Duration REST = Duration.ofSeconds(6);

    /// `took` gets the name of each figure when it ends, and its beginning in ns.
    void measure(ObjLongConsumer<String> took) throws IOException {
        hosts.form(MANAGERS);
        hosts.docker(0, "service create -d --no-resolve-image --replicas " + HOSTS
                + " busybox:lab sh -c '" + StackBench.PROGRAM + "'");
        for (int each = 0; each < HOSTS; each++) {
            int host = each;
            StackHosts.await("each host has a task", () -> running(host, host + 1) == 1);
        }
        Lab.pause(REST);
        long begun = System.nanoTime();
        hosts.halt(WORKER, "KILL");
        StackHosts.await("the worker's task has moved", () -> running(0, WORKER) >= HOSTS);
        took.accept("worker lost, tasks moved", begun);

        Lab.pause(REST);
        if (!hosts.docker(0, "node inspect -f {{.ManagerStatus.Leader}} self").equals("true")) {
            throw new IOException("the first manager is no longer the leader");
        }
        begun = System.nanoTime();
        if (cut) {
            hosts.engines.net().isolate(0);
        } else {
            hosts.halt(0, "KILL");
        }
        String loss = cut ? "leader cut off" : "leader killed";
        StackHosts.await("a write is accepted", this::write);
        took.accept(loss + ", write accepted", begun);
        StackHosts.await("the leader's tasks have moved", () -> running(1, WORKER) >= HOSTS);
        took.accept(loss + ", tasks moved", begun);

        // Only an engine that runs removes its containers.
        if (!cut) {
            hosts.engines.restart(0);
        }
        hosts.engines.restart(WORKER);
    }

    /// Returns the number of running containers on the hosts from `first` to before `end`.
    private int running(int first, int end) throws IOException {
        int containers = 0;
        for (int host = first; host < end; host++) {
            containers += StackHosts.list(hosts.engines.host(host), "/containers/json").size();
        }
        return containers;
    }

    private boolean write() {
        try (Containers manager = new Containers(hosts.api(1))) {
            manager.call("POST", "/configs/create",
                    Json.obj().with("Name", "c" + System.nanoTime()).with("Data", "eA=="));
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
