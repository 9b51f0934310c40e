package swarm.cli;

import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The same with client 29.
final class RealClientSoak extends RealClientSlow {
    RealClientSoak() throws IOException { }

    @Override Path program() {
        Path docker = Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME",
                System.getenv("HOME") + "/.cache"), "swarm/docker-cli/bin/docker");
        TestEngine.need(Files.isExecutable(docker), "this needs `sh test/run/needs.sh soak`");
        return docker;
    }
}
