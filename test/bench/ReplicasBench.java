package bench;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import swarm.json.Json;

/// The time until 100 replicas run, compared with the same create and start calls sent directly to
/// the engine, with the same concurrency as an agent.
final class ReplicasBench {
    private static final int AT_A_TIME = 8;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /// A list of many containers keeps the engine from its work, so it is rarely asked for one.
    private static final Duration POLL = Duration.ofMillis(200);

    private final Lab lab;
    private final Containers containers;
    private final int replicas;
    private final Duration patience;

    private ReplicasBench(Lab lab, Containers containers, int replicas, RunSize size) {
        this.patience = size.patience(PATIENCE);
        this.lab = lab;
        this.containers = containers;
        this.replicas = replicas;
    }

    static String run(RunSize size) throws IOException {
        String engine = TestEngine.address();
        try (Containers containers = new Containers(engine);
                Lab lab = Lab.ofContainers(engine).start()) {
            lab.init();
            return new ReplicasBench(lab, containers, size.of(100, 4), size)
                    .compare(size.of(5, 1));
        }
    }

    private String compare(int rounds) throws IOException {
        create("model", 1);
        Json request = containers.like(containers.running().getFirst());
        remove("model");
        return new Comparison(replicas + " replicas until all run", "ms", rounds).run(List.of(
                new Variant("creates and starts straight", () -> direct(request)),
                new Variant("service create --replicas " + replicas, this::service)));
    }

    private double direct(Json request) throws IOException {
        long begun = System.nanoTime();
        try (ExecutorService workers = Executors.newFixedThreadPool(AT_A_TIME)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < replicas; i++) {
                sent.add(workers.submit(() -> {
                    containers.createAndStart(request);
                    return true;
                }));
            }
            for (Future<?> one : sent) {
                one.get();
            }
        } catch (ExecutionException | InterruptedException failed) {
            throw new IOException(failed);
        }
        double ms = (System.nanoTime() - begun) / 1e6;
        containers.removeAll();
        return ms;
    }

    private double service() throws IOException {
        long begun = System.nanoTime();
        create("many", replicas);
        double ms = (System.nanoTime() - begun) / 1e6;
        remove("many");
        return ms;
    }

    /// Creates tasks that end at the first signal, because their shutdown is not measured.
    private void create(String name, int count) throws IOException {
        lab.docker("service", "create", "-d", "--name", name, "--replicas", "" + count,
                "--stop-signal", "KILL", "--container-label", Containers.LABEL, "busybox:lab",
                "sleep", "1d").ok();
        Lab.await("all run", patience, () -> {
            Lab.pause(POLL);
            return containers.running().size() == count;
        });
    }

    private void remove(String name) throws IOException {
        lab.docker("service", "rm", name).ok();
        Lab.await("all are gone", patience, () -> containers.all().isEmpty());
    }
}
