package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `swarm raft` on real managers, whose log has real secrets, keys and tokens.
class WatchRaftSlow {
    private static final String CONTENT = "correct-horse-battery";

    @Test
    void logTellsWhatChangedAndNothingSecret() throws IOException {
        try (Lab lab = Lab.ofProcesses().start()) {
            assertTrue(lab.swarm("raft", "log").err().contains("not a swarm manager"));
            List<String> hidden = new ArrayList<>(List.of(CONTENT, "SWMTKN", "SWMKEY", "PRIVATE",
                    Base64.getEncoder().encodeToString(CONTENT.getBytes(StandardCharsets.UTF_8))));
            hidden.addAll(lab.init().shell("""
                    keys() { swarm join-token -q worker; swarm join-token -q manager; }
                    keys
                    {
                        printf %1$s | swarm secret create password -
                        printf %1$s | swarm config create settings -
                        swarm service create -d --name web --env A=%1$s --label a=%1$s \\
                            --entrypoint %1$s busybox %1$s
                        swarm update --autolock
                    } >/dev/null
                    swarm unlock-key -q
                    swarm unlock-key -q --rotate
                    swarm join-token -q --rotate worker
                    swarm ca --rotate -q >/dev/null
                    keys
                    """.formatted(CONTENT)).ok().lines().stream().filter(key -> key.length() > 40)
                    .map(key -> key.substring(key.length() - 20)).toList());
            assertEquals(12, hidden.size(), hidden::toString);
            String log = lab.swarm("raft", "log", "--no-trunc").ok().out();
            for (String change : List.of("create secret password", "create config settings",
                    "create task web.1", "update swarm (settings, unlock key)",
                    "update swarm (unlock key)", "update swarm (join tokens)",
                    "update swarm (join tokens, root certificate)")) {
                assertTrue(log.contains(change), () -> change + " is missing:\n" + log);
            }
            try (ApiClient api = new ApiClient(lab)) {
                String all = log + api.read("/swarm/raft/log").ok().text()
                        + api.read("/swarm/raft").ok().text();
                hidden.forEach(text -> assertFalse(all.contains(text), text));
                assertFalse(all.matches("(?s).*[\\w+/]{20}.*"), "no key in any encoding: " + all);
                assertEquals(400, api.read("/swarm/raft/log?tail=-1").status());
            }
        }
    }

    @Test
    void followerAndLoneManagerShowTheirLogsWithHostNames() throws IOException {
        try (TestCluster cluster = TestCluster.of(2, 0)) {
            Lab first = cluster.node(0);
            Lab second = cluster.node(1);
            Path out = second.dir().resolve("followed");
            Process follow = new ProcessBuilder(Lab.java(), "-XX:TieredStopAtLevel=1", "-jar",
                    System.getProperty("swarm.jar"), "-H", second.host(), "raft", "log", "-f")
                    .redirectErrorStream(true).redirectOutput(out.toFile()).start();
            try {
                Lab.await("the old entries are shown",
                        () -> Files.readString(out).contains("  voters node1, node2\n"));
                first.shell("echo a | swarm secret create late -").ok();
                Lab.await("the new one is shown",
                        () -> Files.readString(out).contains("  create secret late\n"));
                first.kill();
                second.stop();
                assertTrue(CommandResult.await(follow, Lab.PATIENCE_S));
                assertEquals(1, follow.exitValue(), Files.readString(out));
            } finally {
                follow.destroyForcibly();
            }
            cluster.start(1);
            Lab.await("node2 asks for votes in vain", () -> second.swarm("raft", "status",
                    "--format", "{{.Node}} {{.Role}} {{.Voters}} ({{.Leader}})").ok().text()
                    .equals("node2 pre-candidate [node1 node2] ()"));
            assertTrue(second.swarm("raft", "log").ok().out()
                    .contains("  uncommitted: create secret late\n"));
            cluster.start(0);
            Lab.await("the election is logged with names", () -> (first.logText()
                    + second.logText()).matches("(?s).* Voted Term=\\d+ Candidate=\"node[12]\".*"));
            assertFalse((first.logText() + second.logText()).contains("\"Number\""));
        }
    }
}
