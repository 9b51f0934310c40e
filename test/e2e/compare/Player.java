package e2e.compare;

import e2e.Lab;
import e2e.compare.Observation.Container;
import e2e.compare.Script.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Plays one script on a new swarm, with the same commands for Docker's and for ours.
///
/// Invariants: after each step all hosts are active and connected, and no job is held back.
final class Player {
    /// Longer than three of our heartbeats, and shorter than three of Docker's.
    private static final Duration FAULT = Duration.ofSeconds(6);
    /// Longer than a short `swarm.data-wait` and the probation of the moved task together.
    private static final Duration LONG_FAULT = Duration.ofSeconds(45);
    private static final String UPDATES = "--update-monitor 2s --rollback-monitor 1s "
            + "--update-parallelism 2 --rollback-parallelism 2 --update-failure-action rollback ";

    private final Hosts hosts;
    private final Workload workload;
    private final Script script;
    private final List<Harm> harms = new ArrayList<>();
    /// The index of the current step.
    private int step;
    /// The observation at the start of the current step.
    private Observation before;

    private Player(Hosts hosts, Workload workload, Script script) {
        this.hosts = hosts;
        this.workload = workload;
        this.script = script;
    }

    /// Returns the harms of a script. Writes the journal and the tasks after each step to `log`.
    static List<Harm> play(Hosts hosts, Script script, Path log) throws IOException {
        hosts.docker("swarm init --advertise-addr " + hosts.address(0));
        hosts.join("worker");
        try (Workload workload = new Workload(hosts); var out = Files.newBufferedWriter(log)) {
            List<Harm> harms = new Player(hosts, workload, script).play(out);
            hosts.clear();
            return harms;
        }
    }

    private List<Harm> play(Appendable log) throws IOException {
        before = workload.observe();
        for (Step next : script.steps()) {
            long begun = System.nanoTime();
            try {
                perform(next);
                workload.settle();
                noteHarms();
            } finally {
                Observation after = workload.observe();
                log.append("== step %d, %s, %d ms\n%s\n%s\n".formatted(step, next,
                        (System.nanoTime() - begun) / 1_000_000,
                        String.join("\n", after.journal()), hosts.describe()));
                before = after;
            }
            step++;
        }
        return harms.stream().distinct().toList();
    }

    private void noteHarms() throws IOException {
        harms.addAll(workload.harmsSince(before, step));
    }

    private void perform(Step next) throws IOException {
        String target = next.target();
        switch (next.operation()) {
            case DEPLOY -> deploy();
            case UPDATE -> update(target, "--force");
            case ROLLBACK -> {
                update(target, "--env-add VERSION=2");
                workload.settle();
                hosts.docker("service rollback -d " + target);
            }
            case BROKEN_UPDATE -> update(target, "--env-add BROKEN=1 --update-monitor 30s");
            case RESERVE_TOO_MUCH -> reserveTooMuch(target);
            case SCALE -> {
                scale(target, target.equals("db") ? 0 : 4);
                workload.settle();
                scale(target, target.equals("db") ? 1 : 2);
            }
            case RECREATE -> recreate(target);
            case SHARE_VOLUME -> visit("backup" + step, "");
            case COMMON_VOLUME -> deployMembers();
            case RENAME -> replaceDatabase("");
            case CHANGE_MODE -> replaceDatabase("--mode global --constraint node.hostname=="
                    + Hosts.name(host("db-host")));
            case CHANGE_VOLUME -> {
                update("db", "--mount-add src=other,dst=/data");
                workload.settle();
                recreate("db");
            }
            case READ_ONLY -> mountReadOnly();
            case REMOVE_VOLUMES -> removeVolumes();
            case RESTORE -> hosts.restore();
            case LONG_GAP -> {
                update("db", "--label-add swarm.data-wait=2s");
                hosts.disconnect(host(target), LONG_FAULT);
                update("db", "--label-rm swarm.data-wait");
            }
            case KILL -> onContainer("kill", target);
            case KILL_AND_PRUNE -> killAndPrune(target);
            case PAUSE -> {
                onContainer("pause", target);
                Lab.pause(FAULT);
                onContainer("unpause", target);
            }
            case HISTORY_LIMIT -> hosts.docker("swarm update --task-history-limit " + target);
            case DRAIN_ALL -> {
                availability("drain", 0, 1, 2);
                Lab.pause(FAULT.dividedBy(2));
                availability("active", 0, 1, 2);
            }
            case DRAIN -> duringJobs(target, this::drain);
            case GAP -> duringJobs(target, host -> hosts.disconnect(host, FAULT));
            case RESTART_DAEMON -> duringJobs(target, hosts::restartDaemon);
            case RESTART_ENGINE -> duringJobs(target, hosts::restartEngine);
        }
    }

    private void killAndPrune(String service) throws IOException {
        onContainer("kill", service);
        Lab.pause(Duration.ofMillis(500));
        for (int host = 0; host < Hosts.COUNT; host++) {
            hosts.engine(host, "system prune -f");
        }
    }

    private void deploy() throws IOException {
        create("db", 1);
        create("web", 2);
        create("agent", Hosts.COUNT);
        create("queue", 1);
        workload.startJobs(step);
        workload.finishJobs();
    }

    private void create(String service, int containers) throws IOException {
        boolean mayLeave = !script.pinned() && service.equals("db");
        workload.create(service, UPDATES + (mayLeave ? "--label swarm.data=local" : ""));
        workload.expect(service, containers);
    }

    private void update(String service, String flags) throws IOException {
        hosts.docker("service update -d --no-resolve-image " + flags + " " + service);
    }

    private void scale(String service, int replicas) throws IOException {
        hosts.docker("service scale -d " + service + "=" + replicas);
        workload.expect(service, replicas);
    }

    /// Removes a service and creates it at once. The global one is replicated in between.
    private void recreate(String service) throws IOException {
        hosts.docker("service rm " + service);
        if (service.equals("agent")) {
            workload.create(service, "--mode replicated --replicas 3 --replicas-max-per-node 1");
            workload.settle();
            hosts.docker("service rm " + service);
        }
        create(service, service.equals("agent") ? Hosts.COUNT : 1);
    }

    /// Runs another service on the database's volume for a while. It must find the rows.
    private void visit(String service, String flags) throws IOException {
        workload.create(service, flags);
        workload.expect(service, 1);
        workload.settle();
        if (!workload.observe().rows(service).containsAll(before.rows("db"))) {
            harms.add(new Harm(step, Harm.Kind.LOST_ROWS, service));
        }
        hosts.docker("service rm " + service);
        workload.expect(service, 0);
    }

    /// Makes the hosts even, and deploys one service for each, all with the same volume name.
    private void deployMembers() throws IOException {
        List<Long> spread = before.spread();
        List<String> added = new ArrayList<>();
        for (int host = 0; host < Hosts.COUNT; host++) {
            int missing = (int) (Collections.max(spread) - spread.get(host));
            added.add("ballast" + host);
            workload.create(added.getLast(),
                    "--replicas " + missing + " --constraint node.hostname==" + Hosts.name(host));
            workload.expect(added.getLast(), missing);
        }
        for (int number = 0; number < Hosts.COUNT; number++) {
            workload.settle();
            added.add("member" + number);
            create(added.getLast(), 1);
        }
        workload.settle();
        noteHarms();
        if (workload.observe().spread().stream().distinct().count() > 1) {
            harms.add(new Harm(step, Harm.Kind.UNEVEN, "member"));
        }
        hosts.docker("service rm " + String.join(" ", added));
        added.forEach(service -> workload.expect(service, 0));
    }

    /// Gives the database another name for a while.
    private void replaceDatabase(String flags) throws IOException {
        hosts.docker("service rm db");
        workload.expect("db", 0);
        visit("db" + step, flags);
        create("db", 1);
    }

    private void mountReadOnly() throws IOException {
        for (String flags : List.of("--mount-add src=rows,dst=/data,ro", "--force")) {
            update("db", flags);
            workload.settle();
            noteHarms();
        }
        update("db", "--mount-add src=rows,dst=/data");
    }

    private void removeVolumes() throws IOException {
        hosts.docker("service rm agent");
        for (int each = 0; each < Hosts.COUNT; each++) {
            int host = each;
            Lab.await("the volume is unused",
                    () -> hosts.engine(host, "ps -aqf volume=positions").isEmpty());
            hosts.engine(host, "volume rm positions");
        }
        create("agent", Hosts.COUNT);
    }

    /// Reserves more memory than the database's host has free, or than any host has for another
    /// service. Rolls back when the wait for the data is over.
    private void reserveTooMuch(String service) throws IOException {
        long bytes = Long.parseLong(hosts.engine(0, "info -f {{.MemTotal}}")) * 2 / 3;
        workload.create("ballast", "--reserve-memory " + bytes + " --constraint node.hostname=="
                + Hosts.name(host("db-host")));
        workload.settle();
        update(service, "--label-add swarm.data-wait=2s --reserve-memory "
                + (service.equals("db") ? bytes : 2 * bytes));
        Lab.pause(FAULT);
        noteHarms();
        hosts.docker("service rollback -d " + service);
        hosts.docker("service rm ballast");
    }

    private void drain(int host) throws IOException {
        availability("drain", host);
        workload.expect("agent", Hosts.COUNT - 1);
        workload.expect("db", script.pinned() && host == host("db-host") ? 0 : 1);
        workload.settle();
        noteHarms();
        availability("active", host);
        workload.expect("agent", Hosts.COUNT);
        workload.expect("db", 1);
    }

    private interface Fault {
        void hit(int host) throws IOException;
    }

    /// Hits the host with this role while a new job and a new migration run there.
    private void duringJobs(String role, Fault fault) throws IOException {
        int host = host(role);
        int[] others = {(host + 1) % Hosts.COUNT, (host + 2) % Hosts.COUNT};
        availability("pause", others);
        workload.startJobs(step);
        availability("active", others);
        fault.hit(host);
        workload.settle();
        workload.finishJobs();
    }

    private int host(String role) {
        int database = before.of("db").stream().map(Container::host).findFirst().orElse(1);
        return switch (role) {
            case "db-host" -> database;
            case "other-worker" -> database == 1 ? 2 : 1;
            default -> 0;
        };
    }

    private void availability(String value, int... which) throws IOException {
        for (int host : which) {
            hosts.docker("node update --availability " + value + " " + Hosts.name(host));
        }
    }

    /// Applies a command to the service's first container, unless that has ended.
    private void onContainer(String command, String service) throws IOException {
        List<Container> containers = before.of(service);
        if (!containers.isEmpty() && hosts.containers().contains(containers.getFirst())) {
            hosts.engine(containers.getFirst().host(), command + " " + containers.getFirst().id());
        }
    }
}
