package swarm.io.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.core.agent.AgentInput;
import swarm.core.dispatcher.AgentId;
import swarm.core.links.ManagerLinkPolicy;
import swarm.core.protocol.AgentMessage;
import swarm.io.wire.Dialer;
import swarm.io.wire.FrameChannel;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.JsonException;
import swarm.runtime.Cache;
import swarm.runtime.Time;

/// The agent's end of its links to managers. Each dial has a thread of its own, which then reads
/// the link. [ManagerLinkPolicy] decides whom it dials, and which link is the newest. The agent
/// receives messages only from the newest link; the one before is closed once the newest is open.
///
/// Threads: the agent's own thread calls `send` and `redial`, and neither waits for the
/// network. The lock is for the threads that pass inputs to the agent. It keeps the inputs
/// in the order of the links: no message of a link comes before its LinkUp, and none after
/// the LinkUp of a newer link. The policy has a lock of its own, under which nothing waits.
public final class ManagerLink implements AutoCloseable {
    /// A dead host fails in several ways by turns, such as a timeout and a missing route.
    private static final int REPORTED_MAX = 8;

    private final Context context;
    private final LinkPool standbyLinks;

    private final ManagerLinkPolicy policy = new ManagerLinkPolicy();
    /// The threads that are still running, by the number of their dial.
    private final Map<Long, Thread> threads = new ConcurrentHashMap<>();

    /// The newest link; set under the lock.
    private volatile Optional<ActiveLink> newest = Optional.empty();
    /// Why the last dial has failed, for each address that was not reached since.
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    /// The last failures that were reported for those addresses, without their digits.
    private final Map<String, Cache<String, Boolean>> reported = new ConcurrentHashMap<>();
    /// Set by `close` under the lock: no link is opened after it.
    private volatile boolean closed;

    /// The environment of an agent's links. `boot` identifies this process of the agent, see
    /// [AgentId]. `managers` and `dialer` return the current addresses and credentials. `own` opens
    /// a link to this node's own manager if the address means that one. `agent` receives the
    /// inputs, `onError` the reasons of failed dials.
    public record Context(String boot, Supplier<List<String>> managers,
            Supplier<Dialer> dialer, Function<String, Optional<FrameChannel>> own,
            Consumer<AgentInput> agent, Consumer<IOException> onError) { }

    private record OpenLink(String addr, FrameChannel link) { }

    private record ActiveLink(long number, String addr, Outbox<AgentMessage.ToManager> out) { }

    public ManagerLink(Context around) {
        this.context = around;
        this.standbyLinks = new LinkPool(() -> around.dialer().get().after(
                ask(policy::timeouts)), Protocol.AGENT);
    }

    /// Sends a message on the newest link; drops it if there is none.
    public void send(AgentMessage.ToManager message) {
        newest.ifPresent(activeLink -> activeLink.out().put(message));
    }

    /// Opens a new link, to `to` if possible, while the current one stays in use.
    public void redial(Optional<String> to) {
        tell(() -> {
            if (!closed) {
                policy.redial(to).ifPresent(this::start);
            }
        });
    }

    private void start(ManagerLinkPolicy.Start start) {
        Thread thread = Thread.ofVirtual().name("agent-link-" + start.number())
                .unstarted(() -> run(start.number()));
        threads.put(start.number(), thread);
        thread.start();
        start.cancelled().map(threads::get).ifPresent(Thread::interrupt);
    }

    /// Opens a standby link to each manager that the agent does not use now.
    public void openStandbyLinks() {
        Thread.ofVirtual().name("agent-reserve").start(() -> {
            for (String addr : others()) {
                standbyLinks.preconnect(addr);
                context.agent().accept(new AgentInput.StandbyDialed(addr, standbyLinks.has(addr)));
            }
            standbyLinks.keepOnly(context.managers().get());
        });
    }

    private List<String> others() {
        List<String> managers = context.managers().get();
        return ask(() -> policy.standbyAddresses(managers));
    }

    /// Returns why the managers that were dialled in vain are not reached.
    public List<String> failures() {
        return context.managers().get().stream()
                .flatMap(addr -> Stream.ofNullable(failures.get(addr))).toList();
    }

    /// Closes all links. The epoch has changed, so the peers may belong to another swarm.
    public void closeLinks() {
        standbyLinks.keepOnly(List.of());
        newest.ifPresent(activeLink -> activeLink.out().close());
    }

    /// Closes all links and waits for their threads. The agent's own thread must not call this.
    @Override public void close() {
        synchronized (this) {
            closed = true;
        }
        standbyLinks.close();
        newest.ifPresent(activeLink -> activeLink.out().close());
        tell(() -> threads.forEach((number, thread) -> {
            if (policy.endDial(number)) {
                thread.interrupt();
            }
        }));
        threads.values().forEach(Time::awaitEnd);
    }

    private void run(long number) {
        try {
            Optional<OpenLink> way = dial(number);
            boolean wanted = ask(() -> policy.endDial(number)) && !closed;
            if (way.isPresent() && wanted) {
                activate(number, way.get());
            } else {
                way.map(OpenLink::link).ifPresent(FrameChannel::close);
            }
        } finally {
            tell(() -> policy.endDial(number));
            threads.remove(number);
        }
    }

    private Optional<OpenLink> dial(long number) {
        for (var addr = nextAddress(number); addr.isPresent(); addr = nextAddress(number)) {
            Optional<OpenLink> way = open(addr.get());
            if (way.isPresent()) {
                return way;
            }
        }
        return Optional.empty();
    }

    private Optional<String> nextAddress(long number) {
        List<String> managers = context.managers().get();
        return ask(() -> policy.next(number, managers, standbyLinks::has));
    }

    private Optional<OpenLink> open(String addr) {
        try {
            Optional<FrameChannel> ready = context.own().apply(addr)
                    .or(() -> standbyLinks.take(addr).filter(Link::isOpen));
            FrameChannel link = ready.isPresent() ? ready.get() : standbyLinks.dial(addr);
            link.send(context.boot().getBytes(StandardCharsets.US_ASCII));
            tell(policy::onOpened);
            failures.remove(addr);
            reported.remove(addr);
            return Optional.of(new OpenLink(addr, link));
        } catch (IOException e) {
            if (e instanceof InterruptedIOException) {
                tell(policy::onTimeout);
            }
            failed(addr, e);
            return Optional.empty();
        }
    }

    /// Reports a failure once, and not again at each retry while a manager is unavailable. A
    /// message that differs only in its numbers, such as the time of day, is the same failure. A
    /// dial that was cancelled is not reported.
    private void failed(String addr, IOException e) {
        String failure = String.valueOf(e.getMessage());
        failures.put(addr, failure);
        String kind = failure.replaceAll("\\d", "");
        Cache<String, Boolean> known =
                reported.computeIfAbsent(addr, _ -> new Cache<>(REPORTED_MAX));
        boolean cancelled = closed || Thread.currentThread().isInterrupted();
        if (!cancelled && known.find(kind).isEmpty()) {
            known.put(kind, true);
            context.onError().accept(e);
        }
    }

    private void activate(long number, OpenLink openLink) {
        ActiveLink mine = new ActiveLink(number, openLink.addr(),
                Outbox.start(openLink.link(), AgentMessage.ToManager::toBytes));
        if (!begin(mine)) {
            mine.out().close();
            return;
        }
        String why = "the manager said goodbye";
        try {
            receiveAll(mine, openLink.link());
        } catch (IOException e) {
            why = String.valueOf(e.getMessage());
        } finally {
            mine.out().close();
            end(mine, why);
        }
    }

    private void receiveAll(ActiveLink mine, FrameChannel link) throws IOException {
        for (byte[] frame = link.receive(); frame.length > 0; frame = link.receive()) {
            try {
                receive(mine, new AgentInput.FromManager(AgentMessage.ToAgent.fromBytes(frame)));
            } catch (JsonException e) {
                throw new IOException("the manager at " + link.remoteAddress()
                        + " sent an unknown message (another version?): " + e.getMessage(), e);
            }
        }
    }

    private synchronized boolean begin(ActiveLink mine) {
        Optional<ActiveLink> older = newest;
        if (closed || !ask(() -> policy.activate(mine.number(), mine.addr()))) {
            return false;
        }
        newest = Optional.of(mine);
        context.agent().accept(new AgentInput.LinkUp());
        older.ifPresent(activeLink -> activeLink.out().close());
        return true;
    }

    private synchronized void receive(ActiveLink mine, AgentInput input) {
        if (newest.equals(Optional.of(mine))) {
            context.agent().accept(input);
        }
    }

    private synchronized void end(ActiveLink mine, String why) {
        if (newest.equals(Optional.of(mine))) {
            newest = Optional.empty();
            tell(policy::onLinkDown);
            context.agent().accept(new AgentInput.LinkDown(why));
        }
    }

    private <T> T ask(Supplier<T> ofPolicy) {
        synchronized (policy) {
            return ofPolicy.get();
        }
    }

    private void tell(Runnable toPolicy) {
        synchronized (policy) {
            toPolicy.run();
        }
    }
}
