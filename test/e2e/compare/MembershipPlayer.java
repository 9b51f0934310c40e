package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Plays [MembershipStep]s with the docker client, at the default heartbeat, beside a pinned
/// database. A step's commands follow each other without a wait, except for a host that boots. Each
/// step begins and ends with one manager and two workers, the first of which runs the database.
///
/// A command that fails on our swarm ends the script. On Docker's it is noted and repeated, so that
/// the rest of the script is seen there too.
final class MembershipPlayer {
    private static final int MANAGER = 0;
    private static final int DB = 1;
    private static final int SPARE = 2;
    private static final Pattern MOVE =
            Pattern.compile("(service move (?:--no-copy )?db\\.1 (?:node2|\\w{12,25}))`");

    private final Hosts hosts;
    private final List<String> addresses = new ArrayList<>();
    private final List<String> harms = new ArrayList<>();
    private final StringBuilder log = new StringBuilder();

    private MembershipPlayer(Hosts hosts) {
        this.hosts = hosts;
        IntStream.range(0, Hosts.COUNT).mapToObj(hosts::address).forEach(addresses::add);
    }

    /// Returns all that has gone wrong, and writes the commands with their times to a file.
    static List<String> play(List<MembershipStep> script, boolean ours, Path logFile)
            throws IOException {
        Workload.createJournal();
        try (Hosts hosts = new Hosts()) {
            if (ours) {
                hosts.startDaemons();
            }
            MembershipPlayer player = new MembershipPlayer(hosts);
            player.play(script);
            Files.writeString(logFile, player.log + String.join("\n", Workload.journal()) + "\n"
                    + (ours ? hosts.describe() : ""));
            return player.harms;
        } finally {
            TempDirectory.remove(Workload.SHARED);
        }
    }

    private void play(List<MembershipStep> script) throws IOException {
        init(MANAGER, "");
        joinWithData();
        join(SPARE, "worker", MANAGER);
        createDatabase(MANAGER, "--constraint node.labels.db==yes");
        awaitRest();
        for (MembershipStep step : script) {
            log.append("# ").append(step).append("\n");
            try {
                perform(step);
                awaitRest();
            } catch (AssertionError stuck) {
                harms.add(step + " does not end: " + stuck.getMessage().strip());
                break;
            }
        }
        harms.addAll(journal().harms());
    }

    private void perform(MembershipStep step) throws IOException {
        String db = id(DB);
        switch (step) {
            case REJOIN -> {
                on(DB, "swarm leave");
                rejoin(db);
            }
            case REMOVE -> {
                on(MANAGER, "node rm --force " + db);
                on(DB, "swarm leave");
                joinWithData();
                followRemedy();
            }
            case RETIRE_FOLLOWER -> retire(SPARE, MANAGER);
            case RETIRE_LEADER -> retire(MANAGER, SPARE);
            case FORCE_AND_PROMOTE -> forceAndPromote();
            case CLONE -> cloneDatabaseHost(false);
            case CLONE_OF_HOST_THAT_IS_OFF -> cloneDatabaseHost(true);
            case LOSE_STATE -> loseState(db, false);
            case START_ANEW -> loseState(db, true);
            case WORKER_GETS_ADDRESS -> bootWithNewAddress(DB);
            case MANAGER_GETS_ADDRESS -> {
                bootWithNewAddress(MANAGER);
                init(MANAGER, "--force-new-cluster");
                on(SPARE, "swarm leave");
                join(SPARE, "worker", MANAGER);
                on(DB, "swarm leave");
                rejoin(db);
            }
            case KILL_MANAGER -> {
                hosts.kill(MANAGER);
                hosts.revive(MANAGER);
                on(DB, "swarm leave");
                rejoin(db);
            }
            case KILL_DURING_LEAVE -> {
                killDuringLeave();
                rejoin(db);
            }
        }
    }

    /// Retires one of three managers, and lets its host join again.
    private void retire(int host, int other) throws IOException {
        String node = id(host);
        on(MANAGER, "node promote " + id(DB) + " " + id(SPARE));
        on(other, "node update --availability drain " + node);
        on(other, "node demote " + node);
        on(host, "swarm leave");
        on(other, "node rm " + node);
        join(host, "manager", other);
        on(MANAGER, "node demote " + id(DB));
        on(MANAGER, "node demote " + id(SPARE));
    }

    private void forceAndPromote() throws IOException {
        String spare = id(SPARE);
        on(MANAGER, "node promote " + spare);
        on(SPARE, "node ls");
        hosts.shutDown(SPARE);
        init(MANAGER, "--force-new-cluster");
        hosts.boot(SPARE);
        on(MANAGER, "node promote " + spare);
        Lab.await("the former manager is one again", () -> run(MANAGER,
                "node inspect -f {{.ManagerStatus.Reachability}} " + spare).text()
                .equals("reachable"));
        on(MANAGER, "node demote " + spare);
    }

    /// The original writes a row that the clone lacks.
    private void cloneDatabaseHost(boolean originalIsOff) throws IOException {
        String original = id(DB);
        on(SPARE, "swarm leave");
        hosts.engine(SPARE, "volume create rows");
        String mountPoint = "volume inspect -f {{.Mountpoint}} rows";
        copy(Path.of(hosts.engine(DB, mountPoint)), Path.of(hosts.engine(SPARE, mountPoint)));
        hosts.shutDown(SPARE);
        copy(hosts.state(DB), hosts.state(SPARE));
        on(MANAGER, "service update --quiet --force db");
        if (originalIsOff) {
            hosts.shutDown(DB);
        }
        hosts.boot(SPARE);
        on(SPARE, "swarm leave");
        join(SPARE, "worker", MANAGER);
        if (originalIsOff) {
            hosts.boot(DB);
        }
        assertNotEquals(original, id(SPARE), "the clone is a new node");
        awaitRest();
        hosts.engine(SPARE, "container prune -f");
        hosts.engine(SPARE, "volume rm rows");
    }

    /// Copies a directory that is in use, as a snapshot would: without the mounts in it.
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        Lab.await("no file vanishes during the copy", () -> {
            TempDirectory.remove(to);
            return CommandResult.run("cp", "-ax", from.toString(), to.toString()).status() == 0;
        });
    }

    private void loseState(String old, boolean startsOwnSwarm) throws IOException {
        hosts.kill(DB);
        TempDirectory.remove(hosts.state(DB));
        hosts.revive(DB);
        if (startsOwnSwarm) {
            init(DB, "");
            createDatabase(DB, "");
            on(DB, "swarm leave --force");
        }
        joinWithData();
        followRemedy();
        on(MANAGER, "node rm --force " + old);
    }

    private void bootWithNewAddress(int host) throws IOException {
        hosts.shutDown(host);
        addresses.set(host, addresses.get(host) + "1");
        hosts.net().renumber(host, addresses.get(host));
        hosts.boot(host);
    }

    private void killDuringLeave() throws IOException {
        int signals = journal().containers("signal").size();
        try (ExecutorService client = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> leave = client.submit(() -> run(DB, "swarm leave"));
            Lab.await("the database closes",
                    () -> leave.isDone() || journal().containers("signal").size() > signals);
            hosts.kill(DB);
        }
        hosts.revive(DB);
        if (!on(DB, "info -f {{.Swarm.LocalNodeState}}").equals("inactive")) {
            on(DB, "swarm leave");
        }
    }

    private void init(int host, String flags) throws IOException {
        on(host, "swarm init " + flags + " --advertise-addr " + addresses.get(host));
    }

    private void join(int host, String role, int manager) throws IOException {
        on(host, "swarm join --token " + on(manager, "swarm join-token -q " + role) + " "
                + addresses.get(manager));
    }

    private void joinWithData() throws IOException {
        join(DB, "worker", MANAGER);
        on(MANAGER, "node update --label-add db=yes " + id(DB));
    }

    /// Only our swarm promises that a host which has left keeps its id and its labels.
    private void rejoin(String id) throws IOException {
        if (hosts.runsOurs()) {
            join(DB, "worker", MANAGER);
            assertEquals(id, id(DB), "the host is the same node");
        } else {
            joinWithData();
        }
    }

    /// Runs the command that `status` offers for a database whose host is a new node.
    private void followRemedy() throws IOException {
        if (hosts.runsOurs()) {
            Lab manager = hosts.daemon(MANAGER);
            Matcher move = MOVE.matcher("");
            Lab.await("status offers a whole command", () ->
                    move.reset(manager.swarm("status").out().replaceAll("\\s+", " ")).find());
            manager.swarm(move.group(1).split(" ")).ok();
        }
    }

    private void createDatabase(int manager, String flags) throws IOException {
        on(manager, "network create -d overlay back");
        on(manager, "secret create password " + Workload.SHARED.resolve("word"));
        on(manager, "service create --quiet --no-resolve-image --name db --label swarm.data=pinned "
                + "--update-monitor 1s --restart-delay 1s --stop-grace-period 30s --network back "
                + "--endpoint-mode dnsrr --publish mode=host,published=5432,target=5432 "
                + "--secret password --mount src=rows,dst=/data --mount type=bind,dst=/lab,src="
                + Workload.SHARED + " " + flags + " busybox:lab sh /lab/program.sh writer db");
    }

    private void awaitRest() throws IOException {
        for (int host = 0; host < Hosts.COUNT; host++) {
            int asked = host;
            Lab.await(Hosts.name(host) + " is ready", () -> run(MANAGER,
                    "node inspect -f {{.Status.State}} " + id(asked)).text().equals("ready"));
        }
        String ofNode = "ps -q --filter label=com.docker.swarm.node.id=" + id(DB);
        Lab.await("the database runs on its host, and only there", () -> {
            String container = hosts.engine(DB, ofNode);
            return journal().containers("start").contains(container)
                    && !journal().containers("signal").contains(container)
                    && hosts.containers().size() == 1;
        });
    }

    private static DatabaseJournal journal() throws IOException {
        return new DatabaseJournal(Workload.journal());
    }

    private String id(int host) throws IOException {
        try (ApiClient api = new ApiClient(hosts.api(host))) {
            return api.read("/info").ok().json().asObj().obj("Swarm").str("NodeID");
        }
    }

    /// Runs one command of the script, and returns its output.
    private String on(int host, String command) throws IOException {
        CommandResult[] result = {run(host, command)};
        log.append("%6d ms  %s$ %s%n%s".formatted(result[0].ms(), Hosts.name(host), command,
                result[0].err()));
        if (result[0].status() != 0 && !hosts.runsOurs()) {
            harms.add("`" + command.replaceAll(" \\S{25,}", "") + "` fails");
            Lab.await("`" + command + "` works", () -> {
                result[0] = run(host, command);
                return result[0].status() == 0;
            });
        }
        return result[0].ok().text();
    }

    private CommandResult run(int host, String command) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST", hosts.api(host)),
                List.of(("timeout " + Lab.PATIENCE_S + " docker " + command).split(" +")));
    }
}
