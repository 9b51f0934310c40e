package bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import run.TestPaths;

/// A real program on three hosts, as the services of a stack. Each member of a cluster is a service
/// with a volume and a constraint, because Docker keeps nothing else with its data. A proxy is on
/// the first host, with a web server on each. `application.py` is the client of all.
///
/// The containers take the programs from this machine. Docker's virtual addresses need IPVS, so its
/// services have dnsrr, and its nginx looks the name up again each second.
enum Application {
    ETCD("etcd", Path.of("/usr/bin/etcd"), "etcd"),
    CLUSTER("Valkey Cluster", fetched("valkey-server"), "a", "b"),
    SENTINEL("Valkey Sentinel", fetched("valkey-server"), "db", "watch"),
    NGINX("nginx", Path.of("/usr/sbin/nginx")),
    TRAEFIK("Traefik", fetched("traefik"));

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

    boolean isInstalled() {
        return Files.exists(program) && (this != TRAEFIK || NGINX.isInstalled());
    }

    /// Returns the arguments of the client with a command.
    String client(String command) {
        return "/usr/bin/python3 /application.py " + name().toLowerCase(Locale.ROOT) + " "
                + command;
    }

    /// Returns the services to update in a host's turn. The web servers are one service.
    List<String> updatedWith(int host) {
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
                        on(host) + (this == ETCD ? mode : "endpoint_mode: dnsrr"), ""));
                volumes.add(name + ": {}");
            }
        }
        if (members.isEmpty()) {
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
        String role = name.startsWith("watch") ? " --sentinel" : " --appendonly yes";
        return "touch /data/config; exec " + program + " /data/config " + VALKEY + role
                + (this == CLUSTER ? " --cluster-enabled yes --cluster-node-timeout 5000" : "");
    }

    private String web(Setting setting, String mode) {
        String labels = this == NGINX ? "" : ", labels: [traefik.enable=true, "
                + "'traefik.http.routers.web.rule=PathPrefix(`/`)', "
                + "traefik.http.services.web.loadbalancer.server.port=80, "
                + "traefik.swarm.lbswarm=" + setting.isOurs() + "]";
        // At `/next` the connection ends, so that a virtual address leads to the next server.
        String server = "server { location / { return 200; } "
                + "location /next { keepalive_timeout 0; return 200 $$hostname; } }";
        return service("web", nginx(server), "",
                "mode: global, update_config: {order: start-first}, " + mode + labels,
                "stop_signal: SIGQUIT, healthcheck: {test: 'wget -qO- 127.0.0.1', interval: 5s}");
    }

    private String proxy(Setting setting) {
        String deploy = on(0) + "endpoint_mode: dnsrr";
        if (this == TRAEFIK) {
            return service("proxy", "exec " + program + " --entrypoints.web.address=:80 "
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
