package e2e.node;

import static e2e.node.RemoteClientSlow.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import e2e.TlsFiles;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Streams of Docker's client through the API over TLS.
class RemoteClientSoak {
    /// `sort` writes only after the end of its input.
    @Test
    void execAnswersAfterTheEndOfItsInputAndBuildTakesALargeContext() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            TlsFiles files = TlsFiles.make(lab.dir().resolve("tls"), TlsFiles.EC, "127.0.0.1");
            String address = "127.0.0.1:" + Lab.freePort();
            lab.start(files.flags(address)).init();
            List<String> client = files.environment(address);
            String sum = sh(client, "mkdir " + lab.dir() + "/context; cd " + lab.dir() + """
                    /context
                    head -c 8000000 /dev/urandom > data
                    printf 'FROM busybox:lab\\nCOPY data /data\\n' > Dockerfile
                    DOCKER_BUILDKIT=0 docker build -t remote:lab . >&2
                    md5sum < data
                    """);
            lab.swarm("service", "create", "--name", "remote", "--stop-grace-period", "0s",
                    "remote:lab", "sleep", "1000").ok();
            String exec = "docker exec -i $(docker ps -q --filter name=remote.1) ";
            assertEquals(sum, sh(client, exec + "cat /data > " + lab.dir() + "/copy; md5sum < "
                    + lab.dir() + "/copy"));
            assertEquals(sum, sh(client, exec + "md5sum < " + lab.dir() + "/context/data"));
            assertEquals("a\nb\n7", sh(client, "printf 'b\\na\\n' | " + exec
                    + "sh -c 'sort; exit 7' || echo $?"));
        }
    }
}
