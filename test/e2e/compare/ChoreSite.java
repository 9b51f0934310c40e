package e2e.compare;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import swarm.json.Json;

/// An ordinary stack on a manager and a worker, from images that buildx builds on the manager. Its
/// page needs the port, the network, the secret of both services and the data in the volume.
final class ChoreSite {
    static final int HOSTS = 2;

    private static final int PORT = 8080;
    private static final int REQUEST_MS = 5_000;
    private static final String SECRET = "the-password-of-the-shop";
    /// No registry listens there.
    private static final String WEB = "127.0.0.1:1/web:latest";
    private static final String DB = "127.0.0.1:1/db:latest";
    /// It has no base image, which a prune would remove.
    private static final String DOCKERFILE = """
            FROM scratch
            COPY root /
            LABEL service=%s version=%d
            STOPSIGNAL SIGKILL
            CMD ["/busybox", "httpd", "-f", "-h", "/"]
            """;
    private static final String PAGE = """
            #!/busybox sh
            printf 'Content-Type: text/plain\\r\\n\\r\\n'
            /busybox cat /run/secrets/word
            /busybox wget -qO- http://db/run/secrets/word http://db/data/rows
            """;
    private static final String STACK = """
            version: "3.8"
            services:
              web:
                image: %1$s
                secrets: [word]
                ports: [{published: %3$d, target: 80, mode: %4$s}]
                deploy: {mode: global, endpoint_mode: %5$s, restart_policy: {delay: 1s}}
              db:
                image: %2$s
                secrets: [word]
                volumes: ["rows:/data"]
                deploy:
                  endpoint_mode: %5$s
                  restart_policy: {delay: 1s}
                  placement: {constraints: [node.role == manager]}
            secrets: {word: {file: word}}
            volumes: {rows: {}}
            """;

    private final Hosts hosts;
    private final Path dir;
    /// The version of the last build, and that of the last deployment.
    private int built = 1;
    private int deployed = 1;

    ChoreSite(Hosts hosts, Path dir) {
        this.hosts = hosts;
        this.dir = dir;
    }

    /// Forms the swarm and starts the stack. Docker's ingress and virtual addresses need IPVS, so
    /// its stack has neither.
    void start() throws IOException {
        hosts.net().connectSelf();
        hosts.docker("swarm init --advertise-addr " + hosts.address(0));
        hosts.join("worker");
        Files.writeString(dir.resolve("word"), SECRET);
        Files.writeString(dir.resolve("stack.yml"),
                hosts.runsOurs() ? STACK.formatted(WEB, DB, PORT, "ingress", "vip")
                        : STACK.formatted(WEB, DB, PORT, "host", "dnsrr"));
        Files.writeString(Files.createDirectories(dir.resolve("root/cgi-bin")).resolve("page"),
                PAGE);
        on(0, "cp $(command -v busybox) root; chmod +x root/cgi-bin/page");
        build();
        deploy();
        Lab.await("the stack runs", this::runsLastBuild);
        hosts.engine(0, "exec " + database() + " /busybox sh -c 'printf rows >/data/rows'");
        Lab.await("the stack serves", this::serves);
    }

    /// Builds both images. Docker's operator also brings the worker its image.
    void build() throws IOException {
        for (String image : List.of(WEB, DB)) {
            Files.writeString(dir.resolve("Dockerfile"), DOCKERFILE.formatted(image, built));
            on(0, TestEngine.buildx(dir) + " build -q -t " + image + " .");
        }
        if (!hosts.runsOurs()) {
            hosts.engine(0, "save " + WEB + " | docker -H " + hosts.api(1) + " load");
        }
    }

    void buildChange() throws IOException {
        built++;
        build();
    }

    boolean hasChangeToDeploy() {
        return built != deployed;
    }

    /// Deploys the stack. Docker runs a changed build only after a forced update.
    void deploy() throws IOException {
        hosts.docker("stack deploy -c " + dir.resolve("stack.yml") + " shop");
        if (hasChangeToDeploy() && !hosts.runsOurs()) {
            hosts.docker("service ls -q | xargs -n 1 docker service update -d --force");
        }
        deployed = built;
    }

    /// Kills the task whose image no other node has, if it runs.
    void crash() throws IOException {
        on(0, "for id in " + database() + "; do docker kill $id; done");
    }

    void copyState() throws IOException {
        if (hosts.runsOurs()) {
            hosts.daemon(0).stop();
        } else {
            hosts.shutDown(0);
        }
        on(0, "cp -a " + hosts.state(0) + " copy");
        hosts.revive(0);
    }

    /// Removes the copy of the state, and returns whether there was one with the secret in clear.
    boolean discardCopyWithSecret() throws IOException {
        return !on(0, "grep -rls " + SECRET + " copy || true; rm -rf copy").isEmpty();
    }

    void restartEngine() throws IOException {
        hosts.restartEngine(0);
    }

    /// The manager loses its processes, its network's state and the files of its secrets.
    void reboot() throws IOException {
        String secrets = hosts.engine(0, "ps -q | xargs -r docker inspect -f '{{range .Mounts}}"
                + "{{if eq .Destination \"/run/secrets/word\"}}{{.Source}}{{end}}{{end}}' | xargs");
        hosts.shutDown(0);
        on(0, "rm -f " + secrets);
        hosts.net().reset(0);
        on(1, "ip neigh flush dev eth0");
        CommandResult.run("ip", "neigh", "flush", "to", hosts.address(0)).ok();
        hosts.boot(0);
    }

    void onEachHost(String script) throws IOException {
        for (int host = 0; host < HOSTS; host++) {
            on(host, script);
        }
    }

    List<String> missingTags() throws IOException {
        List<String> missing = new ArrayList<>();
        for (int host = 0; host < HOSTS; host++) {
            String tags = hosts.engine(host, "images --format {{.Repository}}:{{.Tag}}");
            for (String image : host == 0 ? List.of(WEB, DB) : List.of(WEB)) {
                if (!tags.contains(image)) {
                    missing.add(image + " on " + Hosts.name(host));
                }
            }
        }
        return missing;
    }

    /// Whether all tasks run the last build, and the services have no others.
    boolean runsLastBuild() throws IOException {
        String listing = "ps -q -f label=version=" + built;
        return hosts.engine(0, listing).lines().count() == 2
                && hosts.engine(1, listing).lines().count() == 1 && isSettled();
    }

    /// Whether the manager knows a running container for each task, with its service's spec.
    boolean isSettled() throws IOException {
        List<String> ids = hosts.containers().stream().map(Observation.Container::id).toList();
        List<String> releases = hosts.list("/services").stream()
                .map(service -> release(service.obj("Spec").obj("TaskTemplate"))).toList();
        return hosts.list("/tasks").stream()
                .filter(task -> task.str("DesiredState").equals("running"))
                .filter(task -> releases.contains(release(task.obj("Spec"))))
                .map(task -> task.obj("Status"))
                .filter(status -> status.str("State").equals("running"))
                .map(status -> status.obj("ContainerStatus").str("ContainerID"))
                .filter(id -> ids.stream().anyMatch(id::startsWith)).count() == HOSTS + 1;
    }

    private static String release(Json.Obj task) {
        return task.obj("ContainerSpec").str("Image") + " " + task.num("ForceUpdate");
    }

    /// Whether each host answers a request with the whole page.
    boolean serves() {
        return page(0).endsWith(SECRET + SECRET + "rows")
                && page(1).endsWith(SECRET + SECRET + "rows");
    }

    private String page(int host) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(hosts.address(host), PORT), REQUEST_MS);
            socket.setSoTimeout(REQUEST_MS);
            socket.getOutputStream()
                    .write("GET /cgi-bin/page HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException lost) {
            return "";
        }
    }

    private String database() throws IOException {
        return hosts.engine(0, "ps -q -f name=shop_db");
    }

    /// Runs a script on a host, in which `docker` is the client of its engine.
    private String on(int host, String script) throws IOException {
        return hosts.net().sh(host, "set -e; cd %s; export DOCKER_HOST=%s; %s"
                .formatted(dir, hosts.engineAddress(host), script));
    }
}
