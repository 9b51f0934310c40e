package bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import swarm.json.Json;

/// The stack of [StackBench] without a swarm: only the calls that the engines need for it, with a
/// bridge for each network. Nothing connects the hosts. Ended containers stay until the stack is
/// removed, as in both swarms.
final class PlainStack {
    private final StackHosts hosts;
    private final int services;
    /// The number of containers that were created, by service and host.
    private final int[][] created;

    private interface Work {
        void run(int service, int host) throws IOException;
    }

    PlainStack(StackHosts hosts, int services) {
        this.hosts = hosts;
        this.services = services;
        this.created = new int[services][hosts.count];
    }

    void deploy(String release) throws IOException {
        forAll((service, host) -> {
            Json.Obj range = Json.obj().with("Subnet", "10.0." + service + ".0/24");
            call(host, "POST", "/networks/create", Json.obj().with("Name", network(service))
                    .with("IPAM", Json.obj().with("Config", new Json.Arr(List.of(range)))));
            start(service, host, release);
        });
    }

    void update(String release) throws IOException {
        forAll((service, host) -> {
            stop(service, host);
            start(service, host, release);
        });
    }

    void boot(int booted, String release) throws IOException {
        hosts.boot(booted);
        forAll((service, host) -> {
            if (host == booted) {
                start(service, host, release);
            }
        });
    }

    void remove() throws IOException {
        forAll((service, host) -> {
            stop(service, host);
            for (; created[service][host] > 0; created[service][host]--) {
                call(host, "DELETE", "/containers/" + newest(service, host), Json.NULL);
            }
            call(host, "DELETE", "/networks/" + network(service), Json.NULL);
        });
    }

    private void start(int service, int host, String release) throws IOException {
        created[service][host]++;
        call(host, "POST", "/containers/create?name=" + newest(service, host), Json.obj()
                .with("Image", "busybox:lab").with("Labels", Json.obj().with("release", release))
                .with("Cmd", Json.arr(List.of("sh", "-c", StackBench.PROGRAM)))
                .with("HostConfig", Json.obj().with("NetworkMode", network(service))));
        call(host, "POST", "/containers/" + newest(service, host) + "/start", Json.NULL);
    }

    private void stop(int service, int host) throws IOException {
        call(host, "POST", "/containers/" + newest(service, host) + "/stop", Json.NULL);
    }

    private String newest(int service, int host) {
        return "s" + service + "." + created[service][host];
    }

    private static String network(int service) {
        return "bench_n" + service;
    }

    private void call(int host, String method, String target, Json body) throws IOException {
        try (Containers engine = new Containers(hosts.engines.host(host))) {
            engine.call(method, target, body);
        }
    }

    /// Works on all services at once, and on one host of each at a time.
    private void forAll(Work work) throws IOException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> results = new ArrayList<>();
            for (int each = 0; each < services; each++) {
                int service = each;
                results.add(threads.submit(() -> {
                    for (int nth = 0; nth < hosts.count; nth++) {
                        work.run(service, (service + nth) % hosts.count);
                    }
                    return service;
                }));
            }
            for (Future<Integer> result : results) {
                result.get();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException(e);
        }
    }
}
