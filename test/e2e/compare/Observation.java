package e2e.compare;

import e2e.compare.Harm.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The containers that the engines run, and the journal of `program.sh`, at one moment. Neither
/// depends on what a swarm reports about itself.
record Observation(List<Container> running, List<String> journal) {
    /// `written` are the named volumes that the container can write to.
    record Container(String service, String id, int host, List<String> written) {
        private boolean sharesDirectoryWith(Container other) {
            return host == other.host && !service.equals(other.service)
                    && written.stream().anyMatch(other.written::contains);
        }
    }

    /// Returns the number of containers on each host.
    List<Long> spread() {
        return IntStream.range(0, Hosts.COUNT).mapToObj(host ->
                running.stream().filter(each -> each.host() == host).count()).toList();
    }

    List<Container> of(String service) {
        return running.stream().filter(each -> each.service().equals(service)).toList();
    }

    /// Returns the lines of the journal with this event of a service.
    List<String> notes(String event, String service) {
        return journal.stream().filter(line -> line.startsWith(event + " " + service + " "))
                .toList();
    }

    /// Returns the harms since an earlier observation. `replicas` has the number of containers
    /// that each service needs, and `jobs` the services that should have run once.
    List<Harm> harmsSince(Observation before, int step, Map<String, Integer> replicas,
            List<String> jobs) {
        List<Harm> harms = new ArrayList<>();
        replicas.forEach((service, wanted) -> {
            if (of(service).size() < wanted) {
                harms.add(new Harm(step, Kind.SHORT, service));
            }
        });
        for (String job : jobs) {
            int earlier = before.notes("start", job).size();
            if (notes("start", job).size() > Math.max(1, earlier)) {
                harms.add(new Harm(step, Kind.REPEATED, job));
            }
            if (earlier == 0 && of(job).isEmpty() && notes("finish", job).isEmpty()) {
                harms.add(new Harm(step, Kind.SHORT, job));
            }
        }
        for (String writer : List.of("db", "agent")) {
            if (!running.containsAll(before.of(writer))) {
                harms.add(new Harm(step, Kind.INTERRUPTED, writer));
            }
            if (notes("overlap", writer).size() > before.notes("overlap", writer).size()) {
                harms.add(new Harm(step, Kind.TWO_WRITERS, writer));
            }
        }
        for (Container container : running) {
            if (running.stream().anyMatch(container::sharesDirectoryWith)) {
                harms.add(new Harm(step, Kind.SHARED_DIRECTORY, container.service()));
            }
        }
        if (!of("db").isEmpty() && !rows("db").containsAll(before.rows("db"))) {
            harms.add(new Harm(step, Kind.LOST_ROWS, "db"));
        }
        return harms;
    }

    /// Returns the rows that the running container of a service had at its start.
    List<String> rows(String service) {
        return of(service).stream()
                .flatMap(one -> notes("start", service + " " + one.id()).stream())
                .flatMap(line -> List.of(line.split(" ")).stream().skip(3)).toList();
    }
}
