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

/// Where the tasks of ordinary stacks run, without and with `--pin-volumes`. Docker's spread fills
/// the hosts in the order a, b, c.
final class OrdinaryStacksTest {
    /// Each entry has a name, the steps, and the two results. A result has the hosts of each
    /// service in the order of their names, or `-` if none runs. Then follows `notice` if
    /// `swarm status` shows something, or `FAILS` if its check fails. See [#perform] for the steps.
    private static final String TABLE = """
            a database whose volume was filled before
            fill c rows; new db rows
            c | c

            a backup job
            on c db rows; new dump JOB rows:ro; new dump2 JOB rows
            c c c | c c c

            two backup jobs of one program at once
            on c db rows; new dump JOB --replicas=2 --max-concurrent=2 rows
            c ca | c cc

            a backup job beside a stray copy
            on c db rows; fill a rows; new dump JOB rows
            c c | c c

            a nightly job after a move
            on c db rows; new dump JOB rows; rm dump; move db.1 b; new dump JOB rows
            b b | b b

            a nightly job that writes to a host path, after a move
            on c db rows; new dump JOB rows:ro /out; rm dump; move db.1 b; \
            new dump JOB rows:ro /out
            b b | b b

            a renamed database
            on c db rows; rm db; new pg rows
            c | c

            a renamed database whose old name still runs
            on c db1 rows; new db2 rows
            c a | c a FAILS

            an old file after a change of the volume
            on c db pg15; update db --mount-add=src=pg16,dst=/pg15; rm db; new db pg15
            c | c

            a web server that reads its application's files
            on c app files; new web --replicas=3 files:ro; rebalance
            c cab | c ccc

            an application with its worker
            new app files; new worker files
            a b | a a notice

            three members of a cluster with one volume name
            new one data; new two data; new three data
            a c b | a a a notice

            the same, each bound to its host
            new one @a data; new two @b data; new three @c data
            a c b | a c b

            the same, each with a filled volume
            fill a data; fill b data; fill c data; new one data; new two data
            a b | - - FAILS

            replicas with one volume name
            new db --replicas=3 rows
            abc | abc

            more replicas than hosts
            new db --replicas=4 rows
            abca | abc FAILS

            replicas that are bound to one host
            new app @c --replicas=2 files
            cc | cc

            a renamed cluster with a volume for each slot
            on c db r{{.Task.Slot}}; scale db=3; rm db; new pg --replicas=3 r{{.Task.Slot}}
            cab | cab

            a service beside the container that it replaces
            compose c rows; new db rows
            a notice | - FAILS

            the same after that container has stopped
            compose c rows; stop c rows; new db rows
            c | c

            a backup job for such a container
            compose c rows; new dump JOB rows
            c | c

            six services with common logs, and their collector
            new all --mode=global logs:ro; new s logs; new t logs; new u logs; new v logs; \
            new w logs; new x logs
            bca a b c a b c | bca a a a a a a notice

            two services on a directory that all hosts have mounted
            bind a files; bind b files; on a app files; new cron @b files
            a b | - b FAILS

            a volume that only its image fills, after a drain
            new web files:ro; drain a; activate a
            b | a

            a database with an empty copy on another host
            fill c rows; fill a rows; new db rows
            a | - FAILS

            a database whose second volume is new on another host
            fill c rows; new upload dumps; new db rows dumps
            c a | - a FAILS

            a backup that writes to a host path, after a drain
            on c db rows; new dump rows:ro /out; drain c; activate c
            b a FAILS | c c

            an external volume of a storage plugin, during a drain
            plugin rows; new db rows; drain a
            b | b

            an external NFS volume on two hosts, during a drain
            nfs a rows; nfs c rows; new db rows; drain a
            c | c
            """;

    @TestFactory Stream<DynamicTest> tasksRunWhereTheTableSays() {
        return Stream.of(TABLE.split("\n\n")).map(entry -> entry.lines().toList())
                .map(lines -> DynamicTest.dynamicTest(lines.getFirst(), () -> assertEquals(
                        lines.get(2), play(lines.get(1), false) + " | " + play(lines.get(1), true),
                        lines.getFirst())));
    }

    private static String play(String steps, boolean pinned) {
        VolumeSite site = new VolumeSite(pinned);
        for (String step : steps.split("; ")) {
            perform(site, List.of(step.split(" ")));
        }
        String hosts = site.leader.view.tasks().stream().filter(Task::wanted).map(Task::serviceName)
                .distinct().sorted().map(site::hosts).map(each -> each.isEmpty() ? "-" : each)
                .collect(Collectors.joining(" "));
        if (!site.attempt("status --check").startsWith("0 ")) {
            return hosts + " FAILS";
        }
        return site.problems().isEmpty() ? hosts : hosts + " notice";
    }

    /// `new` creates a service, and `on` does so while only one host takes tasks. Steps without a
    /// case are subcommands of `swarm service`.
    private static void perform(VolumeSite site, List<String> words) {
        String first = words.size() > 1 ? words.get(1) : "";
        String last = words.getLast();
        switch (words.getFirst()) {
            case "new" -> site.create(first, flags(words.subList(2, words.size())));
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
