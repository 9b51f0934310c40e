package e2e.net;

import static e2e.net.ConnectionLab.MANAGER;
import static e2e.net.ConnectionLab.WORKER;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.cluster.PostgresSoak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import swarm.runtime.IoAction;
import swarm.runtime.Time;

/// Real clients with their default timeouts follow their services: `psql` before PostgreSQL, and
/// nginx with `keepalive` before two replicas. Each uses a virtual address and a published port.
///
/// Needs Debian's packages `postgresql` and `nginx-light`, from whose files the images are made.
class PooledClientsSoak {
    private static final Duration AT_ONCE = Duration.ofSeconds(3);
    /// TCP doubles its pauses while a host is silent.
    private static final Duration AFTER_BACKOFF = Duration.ofSeconds(30);
    private static final String NGINX = "daemon off; master_process off; user root root; "
            + "pid nginx.pid; events {} http { access_log off; %s }";
    /// Takes a folder to work in, the configuration, and the engines.
    private static final String IMAGE = """
            mkdir "$1/nginx"; cd "$1/nginx"; echo "$2" >nginx.conf; shift 2
            mkdir -p etc var/lib/nginx
            cp -L --parents /usr/sbin/nginx $(ldd /usr/sbin/nginx | grep -o '[[:space:]]/[^ ]*') .
            echo root:x:0:0::/: >etc/passwd; echo root:x:0: >etc/group
            for engine; do tar -c . | docker -H "$engine" import - nginx:lab; done
            """;
    private static final String UPSTREAM = """
            upstream web { server %s:80; keepalive 8; }
            server { listen 127.0.0.1:8000; location / {
                proxy_pass http://web; proxy_http_version 1.1; proxy_set_header Connection ""; } }
            """;

    private ConnectionLab lab;
    /// The clients of each service.
    private final Map<String, List<KeptClient>> clients =
            Map.of("db", new ArrayList<>(), "web", new ArrayList<>());

    @Test void clientsWorkAgainSoonAfterTheNewTask() throws Exception {
        TestEngine.need(Files.exists(Path.of("/usr/sbin/nginx")), "Debian's package nginx-light");
        try (ConnectionLab started = new ConnectionLab(ConnectionLab.Way.TUNNEL)) {
            lab = started;
            lab.prepare();
            createServices();
            String host = lab.cluster.net().address(MANAGER);
            startClients("vip", lab.inApp(), lab.virtualIp("db"), lab.virtualIp("web"));
            startClients("port", lab.traffic.client, host, host);
            lab.awaitAnswers();

            follow("a crash", AT_ONCE, lab::killContainers);
            lab.setAvailability(MANAGER, "active");
            follow("a drain", AT_ONCE, () -> lab.setAvailability(WORKER, "drain"));
            lab.setAvailability(MANAGER, "pause");
            lab.setAvailability(WORKER, "active");
            follow("an update", AT_ONCE, () -> {
                lab.swarm("service update -d --force --no-resolve-image db");
                lab.swarm("service update -d --force --no-resolve-image web");
            });
            follow("a reset", AFTER_BACKOFF, this::resetWorker);
            lab.setAvailability(MANAGER, "active");
            follow("a lost host", AFTER_BACKOFF, () -> lab.cluster.net().unplug(WORKER));
        }
    }

    private void createServices() throws IOException {
        String dir = lab.cluster.node(MANAGER).dir().toString();
        String first = lab.cluster.engine(MANAGER).host();
        String second = lab.cluster.engine(WORKER).host();
        CommandResult.run("sh", "-euc", PostgresSoak.IMAGE, "image", PostgresSoak.programs(), dir,
                first, second).ok();
        CommandResult.run("sh", "-euc", IMAGE, "image", dir,
                NGINX.formatted("server { return 200 page; }"), first, second).ok();
        String create = "swarm service create -d --no-resolve-image --network back --name ";
        lab.cluster.node(MANAGER).shell(create + "db -p 5432:5432 --stop-signal SIGINT "
                + "--health-cmd 'grep -q ready /data/postmaster.pid' --health-interval 1s "
                + "--health-retries 60 postgres:lab && " + create
                + "web -p 80:80 --replicas 2 nginx:lab nginx -e stderr -p / -c nginx.conf").ok();
        lab.traffic.awaitTasks(4);
    }

    private void startClients(String way, List<String> on, String db, String web)
            throws IOException {
        clients.get("db").add(lab.start("psql-" + way, on, "while sleep 0.2; do printf '%s\\n' "
                + "'SELECT 1 \\watch 0.2' | " + PostgresSoak.programs()
                + "/psql -XAt -U postgres -h " + db + " | grep --line-buffered 1; done"));
        Path dir = Files.createDirectory(lab.cluster.node(MANAGER).dir().resolve(way));
        Files.writeString(dir.resolve("nginx.conf"), NGINX.formatted(UPSTREAM.formatted(web)));
        clients.get("web").add(lab.start("nginx-" + way, on, "/usr/sbin/nginx -e stderr -p " + dir
                + " -c nginx.conf & while sleep 0.2; do "
                + "busybox wget -qO- http://127.0.0.1:8000/ && echo; done"));
    }

    /// The host loses its processes and its network's state without a last packet, and boots.
    private void resetWorker() throws IOException {
        TestNetwork net = lab.cluster.net();
        net.unplug(WORKER);
        lab.cluster.node(WORKER).kill();
        lab.killContainers();
        net.reset(WORKER);
        net.sh(MANAGER, "ip neigh flush dev eth0");
        lab.cluster.engine(WORKER).crash();
        lab.cluster.start(WORKER);
    }

    /// Causes an event that replaces all tasks, and watches both services at once.
    private void follow(String event, Duration limit, IoAction cause) throws Exception {
        List<Callable<Duration>> watches = new ArrayList<>();
        for (String service : clients.keySet()) {
            Set<String> old = lab.running(service).keySet();
            watches.add(() -> delayAfterReplacement(service, old));
        }
        cause.run();
        try (ExecutorService threads = Time.threads("watch")) {
            for (Future<Duration> delay : threads.invokeAll(watches)) {
                assertTrue(delay.get().compareTo(limit) <= 0, delay.get() + " after " + event);
            }
        }
    }

    private Duration delayAfterReplacement(String service, Set<String> old) throws IOException {
        Lab.await("the tasks of " + service + " are replaced", () -> {
            Set<String> now = lab.running(service).keySet();
            return now.size() == old.size() && Collections.disjoint(now, old);
        });
        long start = Time.now();
        KeptClient.awaitAnswers(clients.get(service), 1);
        return Duration.ofMillis(Time.now() - start);
    }
}
