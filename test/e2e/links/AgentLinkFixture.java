package e2e.links;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import swarm.ca.Identity;
import swarm.ca.NodeSubject;
import swarm.ca.RootCa;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.ca.Tls;
import swarm.core.agent.AgentInput;
import swarm.core.dispatcher.AgentId;
import swarm.core.manager.ManagerInput;
import swarm.core.model.NodeId;
import swarm.io.transport.AgentLinks;
import swarm.io.transport.ManagerLink;
import swarm.io.wire.Dialer;
import swarm.io.wire.FrameChannel;
import swarm.io.wire.Link;
import swarm.io.wire.TestLinks;
import swarm.io.wire.TestServer;

/// `AgentLinks` without managers and `ManagerLink`s without agents. Queues collect the input that
/// managers and agents would get.
final class AgentLinkFixture {
    static final long PATIENCE_MS = 60_000;
    static final String BOOT = "boot";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final RootCa root = RootCa.generate(Instant.now(), RANDOM);
    private final List<Runnable> opened = new CopyOnWriteArrayList<>();

    /// A manager's link server and its `AgentLinks`.
    final class TestManager {
        final AgentLinks agentLinks;
        final TestServer server;
        private final BlockingQueue<ManagerInput> received = new LinkedBlockingQueue<>();
        private final Semaphore ends = new Semaphore(0);
        private final List<Link> links = new CopyOnWriteArrayList<>();

        private TestManager(String id) throws IOException {
            agentLinks = new AgentLinks(received::add);
            Tls tls = tls(id);
            server = TestLinks.PATIENT.open("127.0.0.1", tls, (_, _) -> Optional.empty(),
                    this::serve, _ -> { });
        }

        String addr() {
            return "127.0.0.1:" + server.port();
        }

        /// Waits for the next input of the manager's mailbox.
        ManagerInput next() throws InterruptedException {
            return AgentLinkFixture.next(received);
        }

        void awaitEnds(int links) throws InterruptedException {
            if (!ends.tryAcquire(links, PATIENCE_MS, TimeUnit.MILLISECONDS)) {
                throw new AssertionError("no link has ended");
            }
        }

        /// The number of links that were opened, closed ones included.
        int links() {
            return links.size();
        }

        /// Closes all links. The link server stays open.
        void endLinks() throws InterruptedException {
            links.forEach(Link::close);
            awaitEnds(links.size());
        }

        private void serve(Link link) throws IOException {
            links.add(link);
            try {
                agentLinks.serve(new NodeId(link.peer().orElseThrow().nodeId()), link);
            } finally {
                ends.release();
            }
        }
    }

    /// An agent's links to its managers.
    static final class TestAgent {
        final ManagerLink link;
        private final BlockingQueue<AgentInput> inputs = new LinkedBlockingQueue<>();
        private final Semaphore free = new Semaphore(1);
        private final Semaphore begun = new Semaphore(0);

        private TestAgent(ManagerLink.Context context) {
            link = new ManagerLink(new ManagerLink.Context(context.boot(), context.managers(),
                    context.dialer(), context.own(), this::put, context.onError()));
        }

        AgentInput next() throws InterruptedException {
            return AgentLinkFixture.next(inputs);
        }

        void awaitUp() throws InterruptedException {
            await(AgentInput.LinkUp.class);
        }

        void await(Class<? extends AgentInput> kind) throws InterruptedException {
            while (!kind.isInstance(next())) {
                Thread.onSpinWait();
            }
        }

        /// Sets whether the agent's mailbox is full, so that `put` blocks.
        void blockMailbox(boolean on) throws InterruptedException {
            if (on) {
                free.acquire();
            } else {
                free.release();
            }
        }

        /// Waits until a thread is about to put an input into the agent's mailbox.
        void awaitPut() throws InterruptedException {
            if (!begun.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS)) {
                throw new AssertionError("nothing comes");
            }
        }

        private void put(AgentInput input) {
            begun.release();
            free.acquireUninterruptibly();
            inputs.add(input);
            free.release();
        }
    }

    TestManager manager(String id) throws IOException {
        TestManager manager = new TestManager(id);
        opened.add(manager.server::close);
        return manager;
    }

    TestAgent agent(String id, String... managers) {
        return agent(new AgentId(new NodeId(id), BOOT), managers);
    }

    TestAgent agent(AgentId id, String... managers) {
        return opened(id, _ -> Optional.empty(), List.of(managers));
    }

    /// The agent on the site's own node, connected locally. It also knows other managers.
    TestAgent ownAgent(String id, TestManager manager, String... others) {
        String addr = manager.addr();
        return opened(new AgentId(new NodeId(id), BOOT), to -> to.equals(addr)
                ? Optional.of(manager.agentLinks.connectLocalAgent(new NodeId(id), "10.0.0.1"))
                : Optional.empty(),
                List.of(others));
    }

    Tls tls(String id) {
        SigningKey key = SigningKey.generate(RANDOM);
        NodeSubject name = new NodeSubject(id, id.startsWith("m") ? NodeSubject.Role.MANAGER
                : NodeSubject.Role.WORKER, "c1");
        Identity identity = new Identity(key, List.of(root.sign(SigningRequest.make(key, RANDOM),
                name, Duration.ofDays(90), Instant.now(), RANDOM)));
        return Tls.of(identity, root.certificate(), InstantSource.system(), RANDOM);
    }

    void close() {
        opened.reversed().forEach(Runnable::run);
    }

    private TestAgent opened(AgentId id, Function<String, Optional<FrameChannel>> own,
            List<String> managers) {
        Dialer dialer = new Dialer(TestLinks.config(tls(id.node().text())));
        TestAgent agent = new TestAgent(new ManagerLink.Context(id.incarnation(), () -> managers,
                () -> dialer, own, _ -> { }, _ -> { }));
        opened.add(agent.link::close);
        return agent;
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(PATIENCE_MS, TimeUnit.MILLISECONDS);
        if (next == null) {
            throw new AssertionError("nothing more came");
        }
        return next;
    }
}
