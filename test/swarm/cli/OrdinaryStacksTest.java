package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import swarm.core.model.Task;

/// Where the tasks of ordinary stacks run. Docker's spread fills the hosts in the order a, b, c.
final class OrdinaryStacksTest {
    /// Each entry has a name, the steps, and the result. That has the hosts of each service in the
    /// order of their names, or `-` if none runs. Then follows `FAILS` if the check of
    /// `swarm status` fails, `notice` if it has advice, or `shared` if it shows services on one
    /// volume. See [#perform] for the steps.
    private static final String TABLE = """
            a database whose volume was filled before
            fill c rows; new db rows
            c

            a backup job
            on c db rows; new dump JOB rows:ro; new dump2 JOB rows
            c c c

            two backup jobs of one program at once
            on c db rows; new dump JOB --replicas=2 --max-concurrent=2 rows
            c cc

            a backup job beside a stray copy
            on c db rows; fill a rows; new dump JOB rows
            c c

            a backup job beside the copy of a replica that was scaled away
            new db --replicas=2 rows; scale -d db=1; new dump JOB rows:ro
            a a

            a nightly job after a move
            on c db rows; new dump JOB rows; rm dump; move db.1 b; new dump JOB rows
            b b

            a nightly job that writes to a host path, after a move
            on c db rows; new dump JOB rows:ro /out; rm dump; move db.1 b; \
            new dump JOB rows:ro /out
            b b

            a renamed database
            on c db rows; rm db; new pg rows
            c

            a renamed database whose old name still runs
            on c db1 rows; later; new db2 rows
            c - FAILS

            the same on its only host
            new db1 @c rows; later; new db2 @c rows
            c - FAILS

            the same with an option, where the image had the command
            run db rows = postgres; later; run pg rows = postgres postgres -c x=1
            a - FAILS

            the same with another argument, at once
            run db rows = redis run a; run pg rows = redis run a b
            a a shared

            the same with another image
            new mysql rows; later; new mariadb rows
            - a FAILS

            the same once the old name is removed
            on c db1 rows; later; new db2 rows; rm db1
            c

            an old file after a change of the volume
            on c db pg15; update db --mount-add=src=pg16,dst=/pg15; rm db; new db pg15
            c

            a web server that reads its application's files
            on c app files; new web --replicas=3 files:ro; rebalance
            c ccc shared

            an application with its worker
            new app files; new worker files
            a a shared

            the same from one image
            run app files = shop; run worker files = shop celery worker
            a a shared

            a worker and its scheduler, whose options come first
            run worker files = shop celery -A shop worker; run beat files = shop celery -A shop beat
            a a shared

            a worker from that image that is added later
            run app files = shop; later; run worker files = shop celery worker
            a a shared

            the same on their only host
            run app @c files = shop; later; run worker @c files = shop celery worker
            c c shared

            a worker that differs only in a variable
            run app -e=ROLE=web files = shop; run worker -e=ROLE=queue files = shop
            a a shared

            a worker whose second replica would not see the files
            new app files; new worker --replicas=2 files
            a a FAILS

            numbered workers of which the second would not see the files
            new app files; run w1 files = shop work; run w2 files = shop work
            a a - FAILS

            a worker that the user has let join on their only host, with more replicas
            new app1 @c files; later; new app2 @c files; move app2.1 c; scale -d app2=3
            c ccc shared

            an application and its worker that may leave their data, during a drain
            new app -l=swarm.data=local files; new worker -l=swarm.data=local files; drain a
            b b FAILS

            three members of a cluster with one volume name
            run m1 data = etcd --name=x; run m2 data = etcd --name=y; run m3 data = etcd --name=z
            a - - FAILS

            the same after a choice for each
            run m1 data = etcd --name=x; run m2 data = etcd --name=y; move --no-copy m2.1 b
            a b

            members that are numbered in their variables
            run one -e=ID=1 data = kafka; run two -e=ID=2 data = kafka
            a - FAILS

            members that are numbered in the names of their files
            run r1 data = redis serve 1.conf; run r2 data = redis serve 2.conf
            a - FAILS

            members whose scripts differ in more than a number
            run db-a data = pg sh -c primary; run db-b data = pg sh -c standby
            a a shared

            members that are each bound to their host
            new one @a data; new two @b data; new three @c data
            a c b

            the same, each with a filled volume
            fill a data; fill b data; fill c data; new one data; new two data
            - - FAILS

            replicas with one volume name
            new db --replicas=3 rows
            abc

            more replicas than hosts
            new db --replicas=4 rows
            abc FAILS

            replicas that are bound to one host
            new app @c --replicas=2 files
            cc

            a renamed cluster with a volume for each slot
            on c db r{{.Task.Slot}}; scale db=3; rm db; new pg --replicas=3 r{{.Task.Slot}}
            cab

            a service beside the container that it replaces
            compose c rows; new db rows
            - FAILS

            the same after that container has stopped
            compose c rows; stop c rows; new db rows
            c

            a backup job for such a container
            compose c rows; new dump JOB rows
            c

            six services with common logs, and their collector
            new all --mode=global logs:ro; new s logs; new t logs; new u logs; new v logs; \
            new w logs; new x logs
            bca a a a a a a shared

            two services on a directory that all hosts have mounted
            bind a files; bind b files; on a app files; new cron @b files
            - b FAILS

            a volume that only its image fills, after a drain
            new web files:ro; drain a; activate a
            a

            a database whose volume was filled before a collector came
            fill c rows; new all --mode=global rows:ro; new db rows
            bca c shared

            a reader that may not run on the host of its volume
            on c app files; new web @a files:ro
            c - FAILS

            the same on a host that has a copy
            on c app files; fill a files; new web @a files:ro
            c a

            a renamed database that may not run on the host of its volume
            on c db rows; rm db; new pg @a rows
            - FAILS

            a renamed service with a path
            on c app /srv; rm app; new shop /srv
            c

            the same with two services
            on c app /srv; on c cron /srv; rm app cron; new shop /srv; new tick /srv
            c c

            the same while its host is drained
            on c app /srv; rm app; drain c; new shop /srv
            - FAILS

            two renamed services that also have a path in common
            on c films /films /media; on b music /music /media; rm films music; \
            new f /films /media; new m /music /media
            c b

            two renamed dumps of volumes on different hosts, with one path
            on c db rows; on b kv keys; new d1 rows:ro /out; new k1 keys:ro /out; rm d1 k1; \
            new dump rows:ro /out; new save keys:ro /out
            c c b b shared

            a path that another slot has left
            on c first /out; on c second own; move first.1 b; \
            update second --mount-add=type=bind,src=/out,dst=/o --force; scale second=0; \
            scale -d second=1
            b c

            two running services with one path
            on c app /srv; new cron /srv
            c a

            a database with an empty copy on another host
            fill c rows; fill a rows; new db rows
            - FAILS

            a database whose second volume is new on another host
            fill c rows; new upload dumps; new db rows dumps
            - a FAILS

            a backup that writes to a host path, after a drain
            on c db rows; new dump rows:ro /out; drain c; activate c
            c c shared

            an external volume of a storage plugin, during a drain
            plugin rows; new db rows; drain a
            b

            an external NFS volume on two hosts, during a drain
            nfs a rows; nfs c rows; new db rows; drain a
            c
            """;

    @TestFactory Stream<DynamicTest> tasksRunWhereTheTableSays() {
        return Stream.of(TABLE.split("\n\n")).map(entry -> entry.lines().toList())
                .map(lines -> DynamicTest.dynamicTest(lines.getFirst(), () -> assertEquals(
                        lines.get(2), play(lines.get(1)), lines.getFirst())));
    }

    private static String play(String steps) {
        VolumeSite site = new VolumeSite();
        for (String step : steps.split("; ")) {
            perform(site, List.of(step.split(" ")));
        }
        String hosts = site.leader.view.tasks().stream().filter(Task::wanted).map(Task::serviceName)
                .distinct().sorted().map(site::hosts).map(each -> each.isEmpty() ? "-" : each)
                .collect(Collectors.joining(" "));
        if (!site.attempt("status --check").startsWith("0 ")) {
            return hosts + " FAILS";
        }
        if (!site.problems().isEmpty()) {
            return hosts + " notice";
        }
        return site.type("status").contains("shares a volume") ? hosts + " shared" : hosts;
    }

    /// `new` creates a service, and `on` does so while only one host takes tasks. `run` names its
    /// image and command after `=`. Steps without a case are subcommands of `swarm service`.
    private static void perform(VolumeSite site, List<String> words) {
        String first = words.size() > 1 ? words.get(1) : "";
        String last = words.getLast();
        switch (words.getFirst()) {
            case "new" -> site.create(first, flags(words.subList(2, words.size())));
            case "run" -> site.run(first, flags(words.subList(2, words.indexOf("="))) + " "
                    + String.join(" ", words.subList(words.indexOf("=") + 1, words.size())));
            case "later" -> site.pass(120);
            case "on" -> site.createOn(first, words.get(2), flags(words.subList(3, words.size())));
            case "fill" -> site.createVolume(first, last, Map.of());
            case "bind" -> site.createVolume(first, last, Map.of("o", "bind", "device", "/mnt"));
            case "nfs" -> site.createVolume(first, last, Map.of("type", "nfs"));
            case "plugin" -> site.createPluginVolume(last);
            case "compose" -> site.compose(first, last, true);
            case "stop" -> site.compose(first, last, false);
            case "drain" -> site.type("node update --availability drain " + last);
            case "activate" -> site.type("node update --availability active " + last);
            default -> site.type("service " + String.join(" ", words));
        }
    }

    /// A word is a flag, a constraint to a host, a path of the host, or a volume.
    private static String flags(List<String> words) {
        List<String> flags = new ArrayList<>();
        for (String word : words) {
            String volume = word.replace(":ro", "");
            flags.add(switch (word.charAt(0)) {
                case '-' -> word;
                case 'J' -> "--mode=replicated-job";
                case '@' -> "--constraint=node.hostname==" + word.substring(1);
                case '/' -> "--mount=type=bind,src=" + word + ",dst=" + word;
                default -> "--mount=src=" + volume + ",dst=/" + volume.replaceAll("\\W", "")
                        + (volume.equals(word) ? "" : ",ro");
            });
        }
        return String.join(" ", flags);
    }
}
