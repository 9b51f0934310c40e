package bench;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// One deployment of an [Application], and what its client has logged. Times are in ms of the wall
/// clock.
record ApplicationStack(Application application, String name, Path dir, StackHosts hosts) {
    /// A line of the client's log.
    private record Line(long atMs, String kind, String text) { }

    /// Deploys the application on new volumes, with a log in a new directory below `parent`.
    static ApplicationStack deploy(Application application, Path parent, StackHosts hosts)
            throws IOException {
        Path dir = Files.createTempDirectory(parent, "s");
        Files.createFile(dir.resolve("client"));
        Path file = Files.writeString(dir.resolve("stack.yml"),
                application.stackFile(new Application.Setting(hosts.isOurs(), hosts.api(0), dir)));
        String name = dir.getFileName().toString();
        hosts.docker(0, "stack deploy --resolve-image never -c " + file + " " + name);
        return new ApplicationStack(application, name, dir, hosts);
    }

    List<String> updatedWith(int host) {
        return application.updatedWith(host).stream().map(service -> name + "_" + service).toList();
    }

    /// Runs a command of the client once.
    CommandResult ask(String command) throws IOException {
        return CommandResult.run(Map.of("DOCKER_HOST", hosts.engines.host(0)), List.of("sh", "-c",
                "docker exec $(docker ps -qf name=" + name + "_client) "
                        + application.client(command)));
    }

    /// Returns whether the last checks and the last write are of this time or later, and have
    /// succeeded. The first of those checks may have begun earlier.
    boolean isWholeSince(long ms) throws IOException {
        List<String> checks = kinds(ms, "whole", "broken");
        List<String> writes = kinds(ms, "ok", "failed");
        return checks.size() > 2 && !checks.subList(checks.size() - 3, checks.size())
                .contains("broken") && !writes.isEmpty() && writes.getLast().equals("ok");
    }

    /// Returns the longest time without an acknowledged write, from a time until now.
    double gapSeconds(long fromMs) throws IOException {
        long nowMs = System.currentTimeMillis();
        long lastMs = fromMs;
        long longestMs = 0;
        for (Line line : since(fromMs)) {
            if (line.kind().equals("ok")) {
                longestMs = Math.max(longestMs, line.atMs() - lastMs);
                lastMs = line.atMs();
            }
        }
        return Math.max(longestMs, nowMs - lastMs) / 1e3;
    }

    int failures(long fromMs) throws IOException {
        return kinds(fromMs, "failed").size();
    }

    /// Returns the client's last complaint and the tasks, to explain a failure.
    String describe() throws IOException {
        String complaint = since(0).reversed().stream().filter(line -> line.kind().equals("broken"))
                .map(Line::text).findFirst().orElse("");
        return complaint + "\n" + hosts.docker(0, "stack ps --no-trunc --format "
                + "'{{.Name}} {{.CurrentState}} {{.Error}}' " + name + " 2>&1 || true");
    }

    private List<String> kinds(long fromMs, String... wanted) throws IOException {
        return since(fromMs).stream().map(Line::kind).filter(List.of(wanted)::contains).toList();
    }

    private List<Line> since(long fromMs) throws IOException {
        String log = Files.readString(dir.resolve("client"));
        return log.substring(0, log.lastIndexOf('\n') + 1).lines().map(text -> {
            String[] words = text.split(" ", 3);
            return new Line(Long.parseLong(words[0].replace(".", "")), words[1], text);
        }).filter(line -> line.atMs() >= fromMs).toList();
    }
}
