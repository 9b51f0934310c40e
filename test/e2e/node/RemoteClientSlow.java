package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestNetwork;
import e2e.TlsFiles;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Docker's unmodified client, with only the variables that `docker-machine env` prints.
class RemoteClientSlow {
    private static final String RSA = "genrsa -traditional -out key 2048";

    @Test
    void clientOnAnotherHostFormsASwarm() throws IOException {
        try (TestNetwork net = TestNetwork.of(3); Lab first = Lab.ofProcesses();
                Lab second = Lab.ofProcesses()) {
            List<String> manager = machine(net, 0, first);
            List<String> worker = machine(net, 1, second);
            sh(manager, "docker swarm init --advertise-addr " + net.address(0));
            String token = sh(manager, "docker swarm join-token -q worker");
            sh(worker, "docker swarm join --token " + token + " " + net.address(0) + ":2377");
            assertEquals("node0 Ready\nnode1 Ready",
                    sh(manager, "docker node ls --format '{{.Hostname}} {{.Status}}' | sort"));
        }
    }

    /// Starts a daemon on a host. Returns the beginning of a command for it on the third host.
    private static List<String> machine(TestNetwork net, int host, Lab lab) throws IOException {
        TlsFiles files = TlsFiles.make(lab.dir().resolve("tls"), RSA, net.address(host));
        lab.start(net.on(host), files.flags("0.0.0.0:2376", "--hostname", "node" + host));
        return Stream.concat(net.on(2).stream(),
                files.environment(net.address(host) + ":2376").stream()).toList();
    }

    static String sh(List<String> client, String script) throws IOException {
        return TestNetwork.sh(client, script).ok().text();
    }
}
