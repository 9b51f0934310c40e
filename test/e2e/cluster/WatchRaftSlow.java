package e2e.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
}
