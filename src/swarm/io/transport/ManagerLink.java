package swarm.io.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.core.agent.AgentInput;
import swarm.core.dispatcher.AgentId;
import swarm.core.protocol.AgentMessage;
import swarm.io.wire.Dialer;
import swarm.io.wire.FrameChannel;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.JsonException;
import swarm.runtime.Time;

/// The agent's end of its links to managers. Each dial has a thread of its own, which then reads
/// the link. If several dials succeed, the one requested last wins. The agent receives messages
/// only from the newest link; the one before is closed once the newest is open. Standby links to
/// the other managers stay idle until a dial takes them. When a leader is lost, all its agents can
/// therefore change to the next one without a handshake.
///
/// Threads: the agent's own thread calls `send` and `redial`, and neither waits for the
/// network. The lock is for the threads that pass inputs to the agent. It keeps the inputs
/// in the order of the links: no message of a link comes before its LinkUp, and none after
/// the LinkUp of a newer link.
public final class ManagerLink implements AutoCloseable {
    /// Maximum of concurrent dials. Only a dial to a named leader cancels the oldest one, which may
    /// hang in a frozen manager's handshake. Under load managers are slow, and every cancelled
    /// handshake is wasted work for them.
    private static final int DIALS_MAX = 4;

    private final Context context;
    private final LinkPool standbyLinks;

    /// The dials in progress by number, and all threads that are still running.
    private final ConcurrentSkipListMap<Long, Dial> dials = new ConcurrentSkipListMap<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastNumber = new AtomicLong();
    /// The dials that have timed out since a link was last opened.
    private final AtomicInteger timeouts = new AtomicInteger();

    /// The newest link; set under the lock.
    private volatile Optional<ActiveLink> newest = Optional.empty();
    /// The address dialled last, so that the next dial tries another one.
    private String lastAddr = "";
    /// The last reported failure of a dial.
    private String lastFailure = "";
    /// Set by `close` under the lock: no link is opened after it.
    private volatile boolean closed;

    /// The environment of an agent's links. `boot` identifies this process of the agent, see
    /// [AgentId]. `managers` and `dialer` return the current addresses and credentials. `own` opens
    /// a link to this node's own manager if the address means that one. `agent` receives the
    /// inputs, `onError` the reasons of failed dials.
    public record Context(String boot, Supplier<List<String>> managers,
            Supplier<Dialer> dialer, Function<String, Optional<FrameChannel>> own,
            Consumer<AgentInput> agent, Consumer<IOException> onError) { }

    private record Dial(Thread thread, Optional<String> to) { }

    private record OpenLink(String addr, FrameChannel link) { }

    private record ActiveLink(long number, String addr, Outbox<AgentMessage.ToManager> out) { }

    public ManagerLink(Context around) {
        this.context = around;
        this.standbyLinks = new LinkPool(() -> around.dialer().get().after(timeouts.get()),
                Protocol.AGENT);
    }

    /// Sends a message on the newest link; drops it if there is none.
    public void send(AgentMessage.ToManager message) {
        newest.ifPresent(activeLink -> activeLink.out().put(message));
    }

    /// Opens a new link while the current one stays in use. Tries `to` first, then every
    /// known manager, starting after the one dialled last. If there is a current link and
    /// `to` is given, tries only `to`.
    public void redial(Optional<String> to) {
        boolean underWay = to.isPresent()
                ? dials.values().stream().anyMatch(dial -> dial.to().equals(to))
                : dials.size() >= DIALS_MAX;
        if (closed || underWay) {
            return;
        }
        long number = lastNumber.incrementAndGet();
        Thread thread = Thread.ofVirtual().name("agent-link-" + number)
                .unstarted(() -> run(number, to));
        dials.put(number, new Dial(thread, to));
        threads.add(thread);
        thread.start();
        if (dials.size() > DIALS_MAX) {
            Optional.ofNullable(dials.pollFirstEntry())
                    .ifPresent(oldest -> oldest.getValue().thread().interrupt());
        }
    }

    /// Opens a standby link to each manager that the agent does not use now.
    public void openStandbyLinks() {
        Thread.ofVirtual().name("agent-reserve").start(() -> {
            others().forEach(standbyLinks::preconnect);
            standbyLinks.keepOnly(context.managers().get());
        });
    }

    /// Whether there is a standby link to each of these managers.
    public boolean hasStandbyLinks() {
        return others().allMatch(standbyLinks::has);
    }

    private Stream<String> others() {
        String spoken = newest.map(ActiveLink::addr).orElse("");
        return context.managers().get().stream().filter(addr -> !addr.equals(spoken));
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
        dials.values().forEach(dial -> dial.thread().interrupt());
        threads.forEach(Time::awaitEnd);
    }

    private void run(long number, Optional<String> to) {
        try {
            Optional<OpenLink> way = dial(to);
            boolean wanted = dials.remove(number) != null && !closed;
            if (way.isPresent() && wanted) {
                activate(number, way.get());
            } else {
                way.map(OpenLink::link).ifPresent(FrameChannel::close);
            }
        } finally {
            dials.remove(number);
            threads.remove(Thread.currentThread());
        }
    }

    private Optional<OpenLink> dial(Optional<String> to) {
        Optional<OpenLink> way = to.flatMap(this::open);
        int others = to.isPresent() && newest.isPresent() ? 0 : context.managers().get().size();
        for (int i = 0; i < others && way.isEmpty() && !Thread.currentThread().isInterrupted();
                i++) {
            way = nextAddress().flatMap(this::open);
        }
        return way;
    }

    /// Returns a manager with a standby link if there is one; otherwise the one after the address
    /// that any thread dialled last.
    private synchronized Optional<String> nextAddress() {
        List<String> known = context.managers().get();
        if (known.isEmpty()) {
            return Optional.empty();
        }
        return known.stream().filter(standbyLinks::has).findFirst().or(() ->
                Optional.of(known.get((known.indexOf(lastAddr) + 1) % known.size())));
    }

    private Optional<OpenLink> open(String addr) {
        synchronized (this) {
            lastAddr = addr;
        }
        try {
            Optional<FrameChannel> ready = context.own().apply(addr)
                    .or(() -> standbyLinks.take(addr).filter(Link::isOpen));
            FrameChannel link = ready.isPresent() ? ready.get() : standbyLinks.dial(addr);
            link.send(context.boot().getBytes(StandardCharsets.US_ASCII));
            timeouts.set(0);
            return Optional.of(new OpenLink(addr, link));
        } catch (IOException e) {
            timeouts.addAndGet(e instanceof InterruptedIOException ? 1 : 0);
            failed(e);
            return Optional.empty();
        }
    }

    /// Reports a failure once, and not again at each retry while a manager is unavailable.
    private synchronized void failed(IOException e) {
        String failure = String.valueOf(e.getMessage());
        if (!lastFailure.equals(failure) && !closed) {
            lastFailure = failure;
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
        if (closed || older.filter(each -> each.number() > mine.number()).isPresent()) {
            return false;
        }
        newest = Optional.of(mine);
        lastFailure = "";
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
            context.agent().accept(new AgentInput.LinkDown(why));
        }
    }
}
