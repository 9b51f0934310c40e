package bench;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import run.TestPaths;

/// A real program on three hosts, as the services of a stack. Each member of a cluster is a service
/// with a volume and a constraint, because Docker keeps nothing else with its data. A proxy is on
/// the first host, with a web server on each. PostgreSQL is alone on the last host, and an
/// application on the first waits for it. `application.py` is the client of all.
///
/// The containers take the programs from this machine. Docker's virtual addresses need IPVS, so its
/// services have dnsrr, and its nginx looks the name up again each second.
enum Application {
    ETCD("etcd", Path.of("/usr/bin/etcd"), "etcd"),
    CLUSTER("Valkey Cluster", fetched("valkey-server"), "a", "b"),
    SENTINEL("Valkey Sentinel", fetched("valkey-server"), "db", "watch"),
    NGINX("nginx", Path.of("/usr/sbin/nginx")),
    TRAEFIK("Traefik", fetched("traefik")),
    LBSWARM("Traefik with lbswarm", fetched("traefik")),
    POSTGRES("PostgreSQL", postgres()),
    MONGO("MongoDB", fetched("mongodb").resolveSibling("mongod"), "mongo");

    static final int HOSTS = 3;

    private static final String VALKEY = "--dir /data --protected-mode no";
    private static final String NGINX_CONFIG = "user root; daemon off; pid /tmp/pid; events {} "
            + "http { access_log off; %s }";

    final String title;
    final Path program;
    /// The names of the services that each host has, without its number.
    private final List<String> members;

    /// Where a stack runs. `api` is the socket of the first host, and `log` the client's directory.
    record Setting(boolean isOurs, String api, Path log) { }

    Application(String title, Path program, String... members) {
        this.title = title;
        this.program = program;
        this.members = List.of(members);
    }

    private static Path fetched(String name) {
        return Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME",
                System.getenv("HOME") + "/.cache"), "swarm", name, "bin", name);
    }

    /// Debian has the server in a folder for its version.
    private static Path postgres() {
        File versions = new File("/usr/lib/postgresql");
        String version = Stream.ofNullable(versions.list()).flatMap(Stream::of)
                .max(Comparator.naturalOrder()).orElse("");
        return versions.toPath().resolve(version, "bin", "postgres");
    }

    /// Returns whether the application promises to lose no write that it has acknowledged.
    boolean keepsWrites() {
        return this == ETCD || this == POSTGRES || this == MONGO;
    }

    boolean isInstalled() {
        return Files.exists(program) && (!isTraefik() || NGINX.isInstalled());
    }

    private boolean isTraefik() {
        return this == TRAEFIK || this == LBSWARM;
    }

    /// Returns the arguments of the client with a command.
    String client(String command) {
        String bin = this == MONGO ? program.getParent().toString() : "/usr/bin";
        return bin + "/python3 /application.py " + name().toLowerCase(Locale.ROOT) + " " + command;
    }

    /// Returns the services to update in a host's turn. The web servers are one service.
    List<String> updatedWith(int host) {
        if (this == POSTGRES) {
            return host == HOSTS - 1 ? List.of("db") : List.of();
        }
        if (members.isEmpty()) {
            return host == 0 ? List.of("web") : List.of();
        }
        return members.stream().map(member -> member + (host + 1)).toList();
    }

    String stackFile(Setting setting) {
        StringBuilder file = new StringBuilder("version: '3.8'\nservices:\n");
        List<String> volumes = new ArrayList<>();
        String mode = "endpoint_mode: " + (setting.isOurs() ? "vip" : "dnsrr");
        for (int host = 0; host < HOSTS && !members.isEmpty(); host++) {
            for (String name : updatedWith(host)) {
                // Valkey's members must find each other's own addresses.
                file.append(service(name, member(name), name + ":/data",
                        on(host) + (this == ETCD || this == MONGO ? mode : "endpoint_mode: dnsrr"),
                        this == MONGO ? healthCheck("nc -w 1 127.0.0.1 27017 </dev/null") : ""));
                volumes.add(name + ": {}");
            }
        }
        if (this == POSTGRES) {
            file.append(database(mode)).append(migration());
            volumes.add("db: {}");
        } else if (members.isEmpty()) {
            file.append(web(setting, mode)).append(proxy(setting));
        }
        String mounts = TestPaths.dir().resolve("bench/application.py") + ":/application.py:ro, "
                + setting.log() + ":/log";
        file.append(service("client", "exec " + client("run"), mounts,
                on(0) + "endpoint_mode: dnsrr, labels: {swarm.data: none}", "init: true"));
        return file + "volumes: {" + String.join(", ", volumes) + "}\n";
    }

    private String member(String name) {
        if (this == ETCD) {
            return ("exec %s --name %s --data-dir /data --listen-client-urls http://0.0.0.0:2379 "
                    + "--listen-peer-urls http://0.0.0.0:2380 --advertise-client-urls "
                    + "http://%2$s:2379 --initial-advertise-peer-urls http://%2$s:2380 "
                    + "--initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,"
                    + "etcd3=http://etcd3:2380").formatted(program, name);
        }
        if (this == MONGO) {
            return "exec " + program + " --replSet rs --bind_ip_all --dbpath /data --quiet "
                    + "--wiredTigerCacheSizeGB 0.25 --oplogSize 64";
        }
        String role = name.startsWith("watch") ? " --sentinel" : " --appendonly yes";
        return "touch /data/config; exec " + program + " /data/config " + VALKEY + role
                + (this == CLUSTER ? " --cluster-enabled yes --cluster-node-timeout 5000" : "");
    }

    /// It starts late, as after a crash, so that a wait that ends too early shows.
    private String database(String mode) {
        String script = ("echo postgres:x:999:999::/data:/bin/sh >> /etc/passwd; chown 999 /data; "
                + "test -e /data/PG_VERSION || { %1$s/initdb -D /data -A trust -N && "
                + "echo host all all all trust >> /data/pg_hba.conf; }; "
                + "sleep 10; exec %1$s/postgres -D /data -h 0.0.0.0 -k /data")
                .formatted("/usr/bin/setpriv --reuid 999 --regid 999 --clear-groups "
                        + program.getParent());
        return service("db", script, "db:/data", on(HOSTS - 1) + mode, "stop_signal: SIGINT, "
                + healthCheck(program.resolveSibling("pg_isready") + " -h 127.0.0.1 -U postgres"));
    }

    /// Waits by a look-up, and listens only if its one attempt to migrate succeeds.
    private String migration() {
        return service("app", "until /usr/bin/getent hosts db; do sleep 1; done; "
                + program.resolveSibling("psql") + " -h db -U postgres -c 'create table if not "
                + "exists keys (k text)' && exec httpd -f; exec sleep 1d", "",
                on(0) + "endpoint_mode: dnsrr", "init: true");
    }

    private static String healthCheck(String command) {
        return "healthcheck: {test: '" + command + "', interval: 5s, start_period: 2m}";
    }

    private String web(Setting setting, String mode) {
        String labels = this == NGINX ? ", labels: [swarm.resolve=always]"
                : ", labels: [traefik.enable=true, proxy=" + this + ", "
                + "'traefik.http.routers.web.rule=PathPrefix(`/`)', "
                + "traefik.http.services.web.loadbalancer.server.port=80, "
                + "traefik.swarm.lbswarm=" + (this == LBSWARM && setting.isOurs()) + "]";
        // At `/next` the connection ends, so that a virtual address leads to the next server.
        String server = "server { location / { return 200; } "
                + "location /next { keepalive_timeout 0; return 200 $$hostname; } }";
        return service("web", nginx(server), "",
                "mode: global, update_config: {order: start-first}, " + mode + labels,
                "stop_signal: SIGQUIT, healthcheck: {test: 'wget -qO- 127.0.0.1', interval: 5s}");
    }

    private String proxy(Setting setting) {
        String deploy = on(0) + "endpoint_mode: dnsrr";
        if (isTraefik()) {
            return service("proxy", "exec " + program + " --entrypoints.web.address=:80 "
                    + "'--providers.swarm.constraints=Label(`proxy`,`" + this + "`)' "
                    + "--providers.swarm.exposedByDefault=false",
                    setting.api().replace("unix://", "") + ":/var/run/docker.sock", deploy, "");
        }
        String pass = setting.isOurs() ? "proxy_pass http://web;"
                : "resolver 127.0.0.11 valid=1s; set $$to web; proxy_pass http://$$to;";
        return service("proxy", nginx("server { location / { " + pass + " } }"), "", deploy, "");
    }

    private static String nginx(String server) {
        return "mkdir -p /var/lib/nginx; echo root:x:0: > /etc/group; echo '"
                + NGINX_CONFIG.formatted(server) + "' > /config; exec " + NGINX.program
                + " -e stderr -c /config";
    }

    private static String on(int host) {
        return "placement: {constraints: [node.labels.host==" + host + "]}, ";
    }

    private String service(String name, String script, String mounts, String deploy, String more) {
        Path prefix = program.getParent().getParent();
        return """
                  %s: {image: 'busybox:lab', command: [sh, -c, "%s"],
                    volumes: [/usr:/usr:ro, /lib:/lib:ro, /lib64:/lib64:ro, %s%s],
                    deploy: {%s}, %s}
                """.formatted(name, script,
                prefix.startsWith("/usr") ? "" : prefix + ":" + prefix + ":ro, ", mounts, deploy,
                more);
    }
}
