package bench;

import java.io.IOException;
import java.util.Optional;

/// A typical small swarm with the default settings: three managers, a worker, and 15 services with
/// two replicas on five networks.
final class IdleSite implements AutoCloseable {
    static final int MANAGERS = 3;
    static final int WORKER = MANAGERS;

    private static final int NETWORKS = 5;
    private static final int REPLICAS = 2;
    private static final int FIRST_PORT = 8000;

    final StackHosts hosts;

    /// Without an installation the swarm is Docker's.
    IdleSite(Optional<Installation> ours) throws IOException {
        hosts = new StackHosts(MANAGERS + 1, ours);
    }

    /// Forms the swarm, and waits until all tasks run. With `ports`, each service publishes a port
    /// and has a health check at the default interval.
    void deploy(boolean ports) throws IOException {
        int services = 15;
        StringBuilder file = new StringBuilder("version: '3.8'\nservices:\n");
        for (int service = 0; service < services; service++) {
            file.append("""
                      s%d:
                        image: busybox:lab
                        command: [httpd, -f]
                        networks: [n%d]
                        deploy: {replicas: %d}
                    """.formatted(service, service % NETWORKS, REPLICAS));
            if (ports) {
                file.append("    ports: ['" + (FIRST_PORT + service) + ":80']\n");
                file.append("    healthcheck: {test: [CMD, 'true']}\n");
            }
        }
        file.append("networks:\n");
        for (int network = 0; network < NETWORKS; network++) {
            file.append("  n" + network + ":\n");
        }
        hosts.form(MANAGERS);
        hosts.docker(0, "stack deploy --resolve-image never -c - site <<'END'\n" + file + "END");
        StackHosts.await("all tasks run", () -> StackHosts.list(hosts.api(0), "/tasks").stream()
                .filter(task -> task.obj("Status").str("State").equals("running"))
                .count() == services * REPLICAS);
    }

    @Override public void close() throws IOException {
        hosts.close();
    }
}
