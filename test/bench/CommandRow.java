package bench;

import java.util.ArrayList;
import java.util.List;

/// One operation of [CommandsBench], as scripts with the functions of `commands.sh`. Each run of
/// a script has its own number in `$k`.
///
/// @param before runs first, and is not timed
/// @param ours   is timed on our swarm, and `docker` on Docker's
/// @param runs   how often it is timed in a round; some operations cannot be repeated
record CommandRow(Group group, String name, String before, String ours, String docker, int runs) {
    private static final int RUNS = 5;
    /// The operations that are timed at the leader and with our client too.
    private static final List<String> VARIED = List.of("node ls", "service ps", "logs, 100 lines",
            "node update", "stack deploy, unchanged");
    /// The operations that are timed at the stub too.
    private static final List<String> STUBBED = List.of("node ls", "service ls", "service ps",
            "service inspect", "logs, 100 lines", "stack deploy, unchanged");
    /// The operations that are too long to be repeated, or would fill the swarm.
    private static final List<String> ONLY_COLD = List.of("logs, 200,000 lines", "cp, 100 MB",
            "network create", "stack deploy, 40 idle services");
    private static final int REPETITIONS = 30;

    /// Where a command is given, and with which client. Docker's swarm has only Docker's client.
    enum Group {
        FOLLOWER("Docker's client at a follower"),
        WARM("the same, warm"),
        LEADER("Docker's client at the leader"),
        OWN_CLIENT("our client at a follower"),
        FLOOR("the floor: Docker's client at a stub of our follower, and at Docker's follower");

        final String title;

        Group(String title) {
            this.title = title;
        }
    }

    /// Returns the rows in the order of their runs. Those that change the tasks come last.
    static List<CommandRow> all() {
        List<CommandRow> rows = new ArrayList<>(shortOnes());
        for (Group group : List.of(Group.LEADER, Group.OWN_CLIENT)) {
            shortOnes().stream().filter(row -> VARIED.contains(row.name)).forEach(row -> rows.add(
                    new CommandRow(group, row.name, row.before, row.ours, row.docker, row.runs)));
        }
        // The stub learns its answers from a run that is not timed.
        shortOnes().stream().filter(row -> STUBBED.contains(row.name)).forEach(row -> rows.add(
                new CommandRow(Group.FLOOR, row.name, row.ours, row.ours, row.docker, row.runs)));
        rows.addAll(ownOnes());
        shortOnes().stream().filter(row -> !ONLY_COLD.contains(row.name))
                .forEach(row -> rows.add(row.warm()));
        rows.addAll(longOnes());
        return rows;
    }

    private static List<CommandRow> shortOnes() {
        return List.of(often("node ls", "client node ls"),
                often("service ls", "client service ls"),
                often("service ps", "client service ps web"),
                often("service inspect", "client service inspect web"),
                often("info", "client info"),
                often("ps", "client ps"),
                often("network ls", "client network ls"),
                often("logs, 100 lines", "client service logs few"),
                often("logs, 200,000 lines", "client service logs many"),
                often("logs, the last 10 of those", "client service logs -n 10 many"),
                often("secret create, a word", "echo word | client secret create word$k -"),
                often("secret create, 400 kB", "client secret create file$k secret")
                        .after("random 400000 secret"),
                often("node update", "client node update --label-add run=$k $FIRST_NODE"),
                often("network create", "client network create -d overlay net$k"),
                often("exec", "at_third exec $(few) true"),
                often("cp, 100 MB", "at_third cp large $(few):/tmp").after("random 100M large"),
                once("stack deploy, 40 idle services", "deploy"),
                often("stack deploy, unchanged", "deploy").after("deployed"),
                often("stack services", "client stack services idle").after("deployed"));
    }

    /// Docker lacks these commands. Its rows do the same with the task's node and container known,
    /// or with several commands. Both copy on the task's host.
    private static List<CommandRow> ownOnes() {
        String found = "few >container";
        String container = "read -r id <container; at_third ";
        return List.of(own("service run", "client service run --no-resolve-image web true", "job"),
                own("logs of two services", "client service logs -n 10 few many",
                        "client service logs -n 10 few; client service logs -n 10 many"),
                own("top", "client top few", container + "top $id").after(found),
                own("stats", "client stats --no-stream few", container + "stats --no-stream $id")
                        .after(found),
                own("cp, 100 MB", "client -H $THIRD_API cp large few:/tmp",
                        container + "cp large $id:/tmp").after(found + "; random 100M large"));
    }

    private static CommandRow own(String name, String ours, String docker) {
        return new CommandRow(Group.OWN_CLIENT, name, ":", ours, docker, RUNS);
    }

    private static List<CommandRow> longOnes() {
        return List.of(once("stack rm", "client stack rm idle").after("deployed"),
                once("scale 1 to 12", "scale"),
                once("5,000 look-ups", "look_up 5000").after("scaled; sleep 3"),
                once("a killed task is replaced", "kill_one").after("scaled"),
                once("update of 12, three at a time", "update").after("scaled"),
                once("drain", "drain").after("scaled"),
                once("service rm", "remove").after("scaled"));
    }

    private static CommandRow often(String name, String script) {
        return new CommandRow(Group.FOLLOWER, name, ":", script, script, RUNS);
    }

    private static CommandRow once(String name, String script) {
        return new CommandRow(Group.FOLLOWER, name, ":", script, script, 1);
    }

    /// Returns the row of the same operation, after it has been repeated.
    CommandRow warm() {
        String repeated = "%s; for k in $(seq -f warm%%g %d); do %s; done"
                .formatted(before, REPETITIONS, ours);
        return new CommandRow(Group.WARM, name, repeated, ours, docker, runs);
    }

    private CommandRow after(String script) {
        return new CommandRow(group, name, script, ours, docker, runs);
    }
}
