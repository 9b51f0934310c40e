package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestNetwork;
import e2e.examples.ReadmeReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Tries every path of the README's stack, because one replica that answers hides the others.
///
/// @param addresses those of the hosts
/// @param client    the prefix that runs a command on a machine outside the swarm
record ExampleStack(ReadmeReader.Hosts hosts, List<String> addresses, List<String> client,
        Duration patience) {
    private static final String LIST = "docker ps -qf name=demo_ | xargs -r docker inspect -f "
            + "'{{.Config.Hostname}} {{.Name}} {{.NetworkSettings.Networks.demo_back.IPAddress}}'";
    /// Defines `shows ADDRESS PAGE`, which asks until the replica with that page has its turn.
    private static final String SHOWS = """
            shows() {
                for turn in $(seq 20); do
                    page=$(timeout 10 busybox wget -Y off -qO- $1) || break
                    [ "$page" != $2 ] || return 0
                done
                echo "no page of $2 at $1"; exit 1
            }
            """;

    /// The page of a web server is the id of its container.
    record Task(int host, String container, boolean isWeb, String address) { }

    /// Waits until each host has some of this many tasks, and all paths work.
    void awaitEveryPair(int count) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        List<String> failures = failures(count);
        while (!failures.isEmpty() && System.nanoTime() - deadline < 0) {
            Lab.pause(patience.dividedBy(60));
            failures = failures(count);
        }
        assertEquals(List.of(), failures);
    }

    List<Task> tasks() throws IOException {
        List<Task> tasks = new ArrayList<>();
        for (int host = 0; host < addresses.size(); host++) {
            for (String line : hosts.run(host, LIST).text().strip().lines().toList()) {
                String[] words = (line + " none").split(" ");
                tasks.add(new Task(host, words[0], line.contains("_web."), words[2]));
            }
        }
        return tasks;
    }

    private List<String> failures(int count) throws IOException {
        List<Task> tasks = tasks();
        boolean onAllHosts = tasks.stream().map(Task::host).distinct().count() == addresses.size();
        if (tasks.size() != count || !onAllHosts) {
            return List.of("the tasks are " + tasks);
        }
        List<CommandResult> results = new ArrayList<>();
        String pings = tasks.stream().map(to -> "ping -q -c 1 -W 5 -s 2000 " + to.address() + "\n")
                .collect(Collectors.joining());
        for (Task from : tasks) {
            results.add(hosts.run(from.host(), "docker exec " + from.container()
                    + " sh -ec 'echo from $(hostname -i)\n" + pings + pages("web", tasks) + "'"));
        }
        for (String address : addresses) {
            results.add(TestNetwork.sh(client, pages(address + ":8080", tasks)));
        }
        return results.stream().filter(result -> result.status() != 0)
                .map(result -> result.out() + result.err()).toList();
    }

    /// Returns the script that gets the page of each replica from an address.
    private static String pages(String address, List<Task> tasks) {
        return SHOWS + tasks.stream().filter(Task::isWeb)
                .map(web -> "shows " + address + " " + web.container() + "\n")
                .collect(Collectors.joining());
    }
}
