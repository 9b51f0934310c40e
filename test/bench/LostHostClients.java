package bench;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.ObjDoubleConsumer;

/// How long clients fail after a host has lost its cable: at a published port, at a virtual
/// address, and by the name of a service without one. Docker's first two need IPVS, so only our
/// swarm is measured. Two further clients keep a connection to a service whose only task is on that
/// host, and have no timeout.
record LostHostClients(StackHosts hosts) {
    private static final Duration WATCHED = Duration.ofSeconds(20);
    /// Asks each address five times a second, and logs when each failed request began.
    private static final String CLIENT = """
            while sleep 0.2; do read now rest </proc/uptime; for to in %s; do
              (timeout 1 wget -qO /dev/null http://$to/hostname 2>/dev/null || echo $to $now) &
            done; done""";
    /// Sends a line five times a second, and connects again after an error. Logs the time of each
    /// connection's first answer.
    private static final String KEEPER = """
            while sleep 0.2; do while echo; do sleep 0.2; done | nc %s 81 2>/dev/null |
              { read answer && cut -d" " -f1 /proc/uptime && cat >/dev/null; }; done""";

    /// `took` gets the name of each figure and its seconds.
    void measure(ObjDoubleConsumer<String> took) throws IOException {
        hosts.form(1);
        hosts.docker(0, "network create -d overlay --attachable back");
        for (String flags : List.of("vip -p 8080:80", "dnsrr --endpoint-mode dnsrr")) {
            hosts.docker(0, "service create -q --no-resolve-image --network back --replicas "
                    + hosts.count + " --name " + flags + " busybox:lab httpd -f -h /etc");
        }
        startKeepers();
        String port = hosts.engines.net().address(0) + ":8080";
        hosts.docker(0, "run -d --init --name client --network back busybox:lab sh -c '"
                + CLIENT.formatted(port + " vip dnsrr") + "'");
        hosts.engines.net().unplug(hosts.count - 1);
        double lostAt = Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
        Lab.pause(WATCHED);
        String log = hosts.docker(0, "logs client");
        took.accept("clients fail, port", lastFailure(log, port) - lostAt);
        took.accept("clients fail, virtual IP", lastFailure(log, "vip") - lostAt);
        took.accept("clients fail, dnsrr", lastFailure(log, "dnsrr") - lostAt);
        took.accept("open connection, port", awaitConnection("to-port", 2) - lostAt);
        took.accept("open connection, virtual IP", awaitConnection("to-vip", 2) - lostAt);
    }

    /// Starts `db` on the last host and its clients on the first. It may then move to the second.
    private void startKeepers() throws IOException {
        allowDb(hosts.count - 1);
        hosts.docker(0, "service create -q --no-resolve-image --network back --name db -p 81:81 "
                + "--constraint node.labels.db==yes busybox:lab nc -ll -p 81 -e cat");
        allowDb(1);
        startKeeper("to-port", hosts.engines.net().address(0));
        startKeeper("to-vip", "db");
    }

    private void allowDb(int host) throws IOException {
        hosts.docker(0, "node update --label-add db=yes "
                + hosts.docker(host, "info --format {{.Swarm.NodeID}}"));
    }

    private void startKeeper(String name, String address) throws IOException {
        hosts.docker(0, "run -d --init --name " + name + " --network back busybox:lab sh -c '"
                + KEEPER.formatted(address) + "'");
        awaitConnection(name, 1);
    }

    /// Returns when a client's connection with this number got its first answer, in s of uptime.
    private double awaitConnection(String client, int number) throws IOException {
        String logs = "logs " + client;
        StackHosts.await(client + " has connection " + number,
                () -> hosts.docker(0, logs).lines().count() >= number);
        return Double.parseDouble(hosts.docker(0, logs).lines().toList().get(number - 1));
    }

    private static double lastFailure(String log, String address) {
        return log.lines().filter(line -> line.startsWith(address + " "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ")[1])).max().orElseThrow();
    }
}
