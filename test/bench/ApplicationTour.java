package bench;

import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import swarm.runtime.IoConsumer;

/// Takes applications on three managers through the usual events of a site, while their clients
/// write. An event that hits one host hits the last, to which the applications' leaders are moved
/// first. An application that does not return by itself is deployed anew for the next event.
final class ApplicationTour implements AutoCloseable {
    private static final List<Integer> ALL = IntStream.range(0, Application.HOSTS).boxed().toList();
    private static final int VICTIM = Application.HOSTS - 1;
    /// How long a host is drained or lost: longer than either swarm needs to notice.
    private static final Duration AWAY = Duration.ofSeconds(40);
    /// How long the applications get to become whole, after all hosts are back.
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(500);

    enum Event { UPDATE, DRAIN, LOSS, RESTART, POWER }

    /// What a client has seen from an event's beginning until its application was whole again; for
    /// a power cut, from the return of the power. `harm` is empty unless it has stayed broken, or
    /// has lost a write that it must keep.
    record Outcome(double gapSeconds, int failures, Optional<String> harm) { }

    private final StackHosts hosts;
    private final Path dir = TempDirectory.make("swa");
    private final List<Application> applications;
    /// The present deployment of each application.
    private final Map<Application, ApplicationStack> stacks = new EnumMap<>(Application.class);
    /// The deployments that have not become whole in time, during the present event.
    private final List<ApplicationStack> broken = new ArrayList<>();

    /// The swarm is Docker's without an installation of ours.
    ApplicationTour(Optional<Installation> ours, List<Application> applications)
            throws IOException {
        this.hosts = new StackHosts(Application.HOSTS, ours);
        this.applications = applications;
    }

    /// Returns the outcomes of the events by application.
    Map<Application, Map<Event, Outcome>> play(List<Event> events) throws IOException {
        hosts.form(Application.HOSTS);
        for (int host = 0; host < Application.HOSTS; host++) {
            hosts.docker(0, "node update --label-add host=" + host + " " + id(host));
        }
        Map<Application, Map<Event, Outcome>> outcomes = new EnumMap<>(Application.class);
        for (Event event : events) {
            prepare();
            long beganMs = perform(event);
            awaitWhole();
            for (ApplicationStack stack : List.copyOf(stacks.values())) {
                Outcome outcome = judge(stack, beganMs);
                System.out.printf("  %s, %s: %s%n", stack.application().title, event, outcome);
                outcomes.computeIfAbsent(stack.application(), _ -> new EnumMap<>(Event.class))
                        .put(event, outcome);
            }
        }
        return outcomes;
    }

    private void prepare() throws IOException {
        List<ApplicationStack> fresh = new ArrayList<>();
        for (Application application : applications) {
            if (!stacks.containsKey(application)) {
                fresh.add(ApplicationStack.deploy(application, dir, hosts));
                stacks.put(application, fresh.getLast());
            }
        }
        for (ApplicationStack stack : fresh) {
            await(stack, () -> stack.ask("form").status() == 0);
        }
        requireWhole();
        for (ApplicationStack stack : stacks.values()) {
            await(stack, () -> stack.ask("lead").status() == 0);
        }
        requireWhole();
    }

    /// Returns when the clients begin to count.
    private long perform(Event event) throws IOException {
        if (event == Event.POWER) {
            atOnce(ALL, hosts.engines.net()::unplug);
            atOnce(ALL, hosts::cutPower);
        }
        long beganMs = System.currentTimeMillis();
        switch (event) {
            case UPDATE -> update();
            case DRAIN -> {
                hosts.docker(0, "node update --availability drain " + id(VICTIM));
                Lab.pause(AWAY);
                hosts.docker(0, "node update --availability active " + id(VICTIM));
            }
            case LOSS -> {
                hosts.engines.net().unplug(VICTIM);
                hosts.cutPower(VICTIM);
                Lab.pause(AWAY);
                hosts.boot(VICTIM);
            }
            case RESTART -> hosts.restartDaemon(VICTIM);
            case POWER -> atOnce(ALL, hosts::boot);
        }
        return beganMs;
    }

    /// Updates the members of one host after the other, as a careful operator does.
    private void update() throws IOException {
        for (int host = 0; host < Application.HOSTS; host++) {
            List<String> services = new ArrayList<>();
            for (ApplicationStack stack : stacks.values()) {
                services.addAll(stack.updatedWith(host));
            }
            atOnce(services, service ->
                    hosts.docker(0, "service update -q --force --no-resolve-image " + service));
            if (host < VICTIM) {
                awaitWhole();
            }
        }
    }

    private Outcome judge(ApplicationStack stack, long beganMs) throws IOException {
        Optional<String> harm = Optional.empty();
        if (broken.remove(stack)) {
            harm = Optional.of("stays broken: " + stack.describe());
        } else if (stack.application().keepsWrites()) {
            harm = Optional.of(stack.ask("lost").ok().text()).filter(count -> !count.equals("0"))
                    .map(count -> "has lost " + count + " acknowledged writes");
        }
        Outcome outcome = new Outcome(stack.gapSeconds(beganMs), stack.failures(beganMs), harm);
        if (harm.isPresent()) {
            hosts.docker(0, "stack rm " + stack.name());
            stacks.remove(stack.application());
        }
        return outcome;
    }

    /// Waits until all applications are whole, or the patience has ended. The others are `broken`.
    private void awaitWhole() throws IOException {
        long sinceMs = System.currentTimeMillis();
        List<ApplicationStack> awaited = new ArrayList<>(stacks.values());
        awaited.removeAll(broken);
        while (!awaited.isEmpty() && System.currentTimeMillis() < sinceMs + PATIENCE.toMillis()) {
            Lab.pause(PAUSE);
            for (ApplicationStack stack : List.copyOf(awaited)) {
                if (stack.isWholeSince(sinceMs)) {
                    awaited.remove(stack);
                }
            }
        }
        broken.addAll(awaited);
    }

    private void requireWhole() throws IOException {
        long sinceMs = System.currentTimeMillis();
        for (ApplicationStack stack : stacks.values()) {
            await(stack, () -> stack.isWholeSince(sinceMs));
        }
    }

    private static void await(ApplicationStack stack, Lab.Condition condition) throws IOException {
        try {
            StackHosts.await(stack.application().title + " is ready for the next event", condition);
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + "\n" + stack.ask("form").err()
                    + stack.describe(), late);
        }
    }

    private String id(int host) throws IOException {
        return hosts.docker(host, "info --format {{.Swarm.NodeID}}");
    }

    private static <T> void atOnce(List<T> all, IoConsumer<T> action) throws IOException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> results = all.stream().<Future<?>>map(each -> threads.submit(() -> {
                action.accept(each);
                return each;
            })).toList();
            for (Future<?> result : results) {
                result.get();
            }
        } catch (ExecutionException | InterruptedException failed) {
            throw new IOException(failed);
        }
    }

    @Override public void close() throws IOException {
        hosts.close();
        TempDirectory.remove(dir);
    }
}
