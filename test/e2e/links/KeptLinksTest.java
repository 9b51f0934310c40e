package e2e.links;

import static e2e.links.LinkFixture.MANAGER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import swarm.core.api.Route;
import swarm.core.model.LogOptions;
import swarm.io.transport.RpcClient;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.node.logs.LogSubscriber;

/// How many links a follower needs for the output that its clients read.
final class KeptLinksTest {
    private static final byte[] LINE = {'h', 'i', '\n'};
    private static final Route.LogTarget TARGET = new Route.LogTarget(false, "web",
            new LogOptions(true, true, false, false, "", "", "all", false));

    private final LinkFixture fixture = new LinkFixture();
    private final Set<Link> accepted = ConcurrentHashMap.newKeySet();
    /// What to run when a client leaves, the latest client last.
    private final List<Runnable> departures = new CopyOnWriteArrayList<>();
    private final Dialer dialer = LinkFixture.dialer(fixture.tls(MANAGER));
    private final RpcClient rpc = fixture.opened(new RpcClient(() -> dialer));

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void oneLinkCarriesOneOutputAfterTheOther() throws IOException {
        String leader = LinkFixture.addr(fixture.server(this::serve));
        for (int command = 0; command < 3; command++) {
            assertEquals("hi\n", read(leader));
            departures.getLast().run();
        }
        assertEquals(1, accepted.size());
    }

    @Test
    void aKeptLinkThatHasEndedIsReplaced() throws IOException {
        String leader = LinkFixture.addr(fixture.server(this::serve));
        read(leader);
        accepted.forEach(Link::close);
        assertEquals("hi\n", read(leader));
        assertEquals(2, accepted.size());
    }

    @Test
    void aKeptLinkThatIsSilentIsReplaced() throws IOException {
        String leader = LinkFixture.addr(fixture.server(link -> {
            link.receive();
            try (OutputStream out = LogSubscriber.at(link).begin(() -> { })) {
                out.write(LINE);
            }
            while (link.receive().length > 0) {
                accepted.add(link);
            }
        }));
        read(leader);
        assertEquals("hi\n", read(leader));
        assertEquals(1, accepted.size(), "the kept link was asked first");
    }

    @Test
    void aClientThatLeavesEarlyEndsTheOutputAtTheLeader() throws Exception {
        Semaphore ended = new Semaphore(0);
        assertThrows(IOException.class, () -> {
            LogSubscriber leaves = left -> {
                left.run();
                return OutputStream.nullOutputStream();
            };
            leaves.relay(rpc, LinkFixture.addr(fixture.server(link -> {
                link.receive();
                LogSubscriber.at(link).begin(ended::release);
                ended.acquireUninterruptibly();
                accepted.add(link);
            })), TARGET, LinkFixture.PATIENCE.toMillis());
        });
        LinkFixture.await("the leader notices", () -> !accepted.isEmpty());
    }

    private void serve(Link link) throws IOException {
        accepted.add(link);
        while (!link.hasStream()) {
            link.receive();
            try (OutputStream out = LogSubscriber.at(link).begin(() -> { })) {
                out.write(LINE);
            }
        }
    }

    private String read(String leader) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        LogSubscriber client = left -> {
            departures.add(left);
            return output;
        };
        client.relay(rpc, leader, TARGET, LinkFixture.PATIENCE.toMillis());
        return output.toString();
    }
}
