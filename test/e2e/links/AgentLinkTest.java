package e2e.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import swarm.core.agent.AgentInput;
import swarm.core.dispatcher.AgentId;
import swarm.core.manager.ManagerInput;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.TestMessages;
import swarm.io.transport.ManagerLink;
import swarm.io.wire.Dialer;
import swarm.io.wire.FrameChannel;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.io.wire.TestLinks;
import swarm.json.Since;

/// The links between agents and managers, over real sockets and TLS.
class AgentLinkTest {
    private static final AgentId W1 = new AgentId(new NodeId("w1"), AgentLinkFixture.BOOT);
    private static final AgentId M1 = new AgentId(new NodeId("m1"), AgentLinkFixture.BOOT);
    private final AgentLinkFixture fixture = new AgentLinkFixture();

    @AfterEach
    void end() {
        fixture.close();
    }

    @Test
    void linkCarriesBothWaysWithTheIdOfTheCertificate() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", manager.addr());
        agent.link.redial(Optional.empty());
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertEquals(new ManagerInput.FromAgent(W1, "127.0.0.1", TestMessages.heartbeat("s")),
                manager.next());
        manager.agentLinks.send(W1, new AgentMessage.HeartbeatAck("s", 1_000));
        assertEquals(new AgentInput.FromManager(new AgentMessage.HeartbeatAck("s", 1_000)),
                agent.next());
        manager.agentLinks.send(new AgentId(W1.node(), "copy"),
                new AgentMessage.HeartbeatAck("s", 1_000));
    }

    /// A link that fails with this cause.
    private record BrokenLink(String cause, String remoteAddress) implements FrameChannel {
        @Override public byte[] receive() throws IOException {
            throw new IOException(cause);
        }

        @Override public void send(byte[] frame) throws IOException {
            throw new IOException(cause);
        }

        @Override public void goodbye() { }

        @Override public void close() { }
    }

    @Test
    void failuresThatAlternateAreReportedOnceEach() throws IOException {
        Iterator<String> causes = List.of("timeout", "no route", "timeout", "refused").iterator();
        List<String> reported = new CopyOnWriteArrayList<>();
        try (ManagerLink link = new ManagerLink(new ManagerLink.Context("boot",
                () -> List.of("m1", "m1", "m1", "m1"), Assertions::fail,
                addr -> Optional.of(new BrokenLink(causes.next(), addr)), _ -> { },
                failure -> reported.add(failure.getMessage())))) {
            link.redial(Optional.empty());
            Lab.await("the last failure", () -> reported.contains("refused"));
        }
        assertEquals(List.of("timeout", "no route", "refused"), reported);
    }

    @Test
    void namedManagerIsDialedFirst() throws Exception {
        AgentLinkFixture.TestManager first = fixture.manager("m1");
        AgentLinkFixture.TestManager second = fixture.manager("m2");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", first.addr(), second.addr());
        agent.link.redial(Optional.of(second.addr()));
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertInstanceOf(ManagerInput.FromAgent.class, second.next());
    }

    @Test
    void newLinkGoesToAnotherManagerAndReplacesTheOld() throws Exception {
        AgentLinkFixture.TestManager first = fixture.manager("m1");
        AgentLinkFixture.TestManager second = fixture.manager("m2");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", first.addr(), second.addr());
        agent.link.redial(Optional.empty());
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("1"));
        assertInstanceOf(ManagerInput.FromAgent.class, first.next());
        agent.link.redial(Optional.empty());
        assertEquals(new AgentInput.LinkUp(), agent.next());
        assertEquals(new ManagerInput.AgentDisconnected(W1), first.next(), "the old one is closed");
        agent.link.send(TestMessages.heartbeat("2"));
        assertInstanceOf(ManagerInput.FromAgent.class, second.next());
        second.agentLinks.send(W1, new AgentMessage.HeartbeatAck("2", 1_000));
        assertInstanceOf(AgentInput.FromManager.class, agent.next(), "and its end said nothing");
    }

    @Test
    void standbyLinkIsToAnotherManagerAndTheNextDialTakesIt() throws Exception {
        AgentLinkFixture.TestManager first = fixture.manager("m1");
        AgentLinkFixture.TestManager second = fixture.manager("m2");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", first.addr(), second.addr());
        agent.link.redial(Optional.empty());
        agent.awaitUp();
        agent.link.openStandbyLinks();
        // On a busy machine the second dial may overtake the first.
        AgentInput dialed = agent.next();
        boolean isInOrder = dialed.equals(new AgentInput.StandbyDialed(second.addr(), true));
        AgentLinkFixture.TestManager standby = isInOrder ? second : first;
        assertEquals(new AgentInput.StandbyDialed(standby.addr(), true), dialed);
        AgentLinkFixture.TestManager linked = isInOrder ? first : second;
        linked.server.close();
        assertInstanceOf(AgentInput.LinkDown.class, agent.next());
        agent.link.redial(Optional.empty());
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertEquals(new ManagerInput.FromAgent(W1, "127.0.0.1", TestMessages.heartbeat("s")),
                standby.next(), "and nothing was said before");
        assertEquals(1, standby.links());
        agent.link.openStandbyLinks();
        assertEquals(new AgentInput.StandbyDialed(linked.addr(), false), agent.next());
    }

    @Test
    void standbyLinkThatHasEndedIsDialedAgain() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", manager.addr());
        agent.link.openStandbyLinks();
        assertEquals(new AgentInput.StandbyDialed(manager.addr(), true), agent.next());
        Lab.await("the manager has the link too", () -> manager.links() == 1);
        manager.endLinks();
        agent.link.redial(Optional.empty());
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        assertEquals(2, manager.links());
    }

    @Test
    void deadManagerIsSkipped() throws Exception {
        AgentLinkFixture.TestManager gone = fixture.manager("m1");
        gone.server.close();
        AgentLinkFixture.TestManager manager = fixture.manager("m2");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", gone.addr(), manager.addr());
        agent.link.redial(Optional.of(gone.addr()));
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
    }

    @Test
    void frozenManagersDoNotDelayTheDialToALiveOne() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String addr = "127.0.0.1:" + frozen.getLocalPort();
            AgentLinkFixture.TestManager manager = fixture.manager("m1");
            AgentLinkFixture.TestAgent agent = fixture.agent("w1", addr, addr, manager.addr());
            for (int dial = 0; dial < 6; dial++) {
                agent.link.redial(dial == 5 ? Optional.of(manager.addr()) : Optional.empty());
            }
            agent.awaitUp();
            agent.link.send(TestMessages.heartbeat("s"));
            assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        }
    }

    @Test
    void endOfTheNewestLinkIsReported() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestAgent agent = fixture.agent("w1", manager.addr());
        agent.link.redial(Optional.empty());
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        manager.server.close();
        assertInstanceOf(AgentInput.LinkDown.class, agent.next());
        assertEquals(new ManagerInput.AgentDisconnected(W1), manager.next());
        agent.link.send(TestMessages.heartbeat("s"));
    }

    @Test
    void endOfAnOlderLinkDoesNotDisconnectTheAgent() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestAgent older = fixture.agent("w1", manager.addr());
        AgentLinkFixture.TestAgent newer = fixture.agent("w1", manager.addr());
        for (AgentLinkFixture.TestAgent each : List.of(older, newer)) {
            each.link.redial(Optional.empty());
            each.awaitUp();
            each.link.send(TestMessages.heartbeat("s"));
            assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        }
        older.link.close();
        manager.awaitEnds(1);
        manager.agentLinks.send(W1, new AgentMessage.HeartbeatAck("s", 1_000));
        assertInstanceOf(AgentInput.FromManager.class, newer.next());
        newer.link.send(TestMessages.heartbeat("t"));
        assertInstanceOf(ManagerInput.FromAgent.class, manager.next(), "nothing came before it");
        newer.link.close();
        assertEquals(new ManagerInput.AgentDisconnected(W1), manager.next());
    }

    @Test
    void copyOfANodeHasLinksOfItsOwn() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestAgent first = fixture.agent("w1", manager.addr());
        AgentId other = new AgentId(W1.node(), "copy");
        AgentLinkFixture.TestAgent copy = fixture.agent(other, manager.addr());
        for (AgentLinkFixture.TestAgent each : List.of(first, copy)) {
            each.link.redial(Optional.empty());
            each.awaitUp();
            each.link.send(TestMessages.heartbeat("s"));
            assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        }
        manager.agentLinks.send(W1, new AgentMessage.HeartbeatAck("s", 1_000));
        assertInstanceOf(AgentInput.FromManager.class, first.next());
        copy.link.close();
        assertEquals(new ManagerInput.AgentDisconnected(other), manager.next());
        first.link.close();
        assertEquals(new ManagerInput.AgentDisconnected(W1), manager.next());
    }

    @Test
    void ownManagerIsReachedWithoutANetwork() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestManager other = fixture.manager("m2");
        manager.server.close();
        AgentLinkFixture.TestAgent agent = fixture.ownAgent("m1", manager, other.addr());
        agent.link.redial(Optional.of(manager.addr()));
        agent.awaitUp();
        agent.link.send(TestMessages.heartbeat("s"));
        assertEquals(new ManagerInput.FromAgent(M1, "10.0.0.1",
                TestMessages.heartbeat("s")), manager.next());
        manager.agentLinks.send(M1, new AgentMessage.HeartbeatAck("s", 1_000));
        assertInstanceOf(AgentInput.FromManager.class, agent.next());
        agent.link.redial(Optional.of(other.addr()));
        assertEquals(new AgentInput.LinkUp(), agent.next());
        assertEquals(new ManagerInput.AgentDisconnected(M1), manager.next());
    }

    @Test
    void linkOfAnAgentThatDoesNotReadIsClosedWithoutBlocking() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        Link silent = foreign(manager);
        silent.send(TestMessages.heartbeat("s").toBytes(Since.RELEASE));
        assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        AgentMessage.ToAgent large =
                new AgentMessage.SessionRefused("s", "x".repeat(1 << 20), true);
        for (int i = 0; i < 1_000; i++) {
            manager.agentLinks.send(W1, large);
        }
        assertEquals(new ManagerInput.AgentDisconnected(W1), manager.next());
        silent.close();
    }

    @Test
    void localAgentThatDoesNotReadLosesItsLink() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        AgentLinkFixture.TestAgent agent = fixture.ownAgent("m1", manager);
        agent.blockMailbox(true);
        agent.link.redial(Optional.of(manager.addr()));
        agent.awaitPut();
        AgentMessage.ToAgent word = new AgentMessage.HeartbeatAck("s", 1_000);
        Lab.await("the manager has the link too", () -> manager.agentLinks.isConnected(M1.node()));
        for (int i = 0; i < 1_000; i++) {
            manager.agentLinks.send(M1, word);
        }
        agent.blockMailbox(false);
        agent.await(AgentInput.LinkDown.class);
        assertEquals(new ManagerInput.AgentDisconnected(M1), manager.next());
    }

    /// The manager has already dropped the agent's session, and the agent must notice that at once.
    @Test
    void linkIsClosedTogetherWithALateReplacement() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        Link good = foreign(manager);
        good.send(TestMessages.heartbeat("s").toBytes(Since.RELEASE));
        assertInstanceOf(ManagerInput.FromAgent.class, manager.next());
        Link late = foreign(manager);
        late.goodbye();
        assertEquals(new ManagerInput.AgentDisconnected(W1), manager.next());
        assertTrue(ended(good));
    }

    /// Opens a link as an agent of another implementation would.
    private Link foreign(AgentLinkFixture.TestManager manager) throws IOException {
        Link link = new Dialer(TestLinks.config(fixture.tls("w1")))
                .dial(manager.addr(), Protocol.AGENT, AgentLinkFixture.PATIENCE_MS);
        link.send(W1.incarnation().getBytes(StandardCharsets.US_ASCII));
        return link;
    }

    @Test
    void agentThatSendsMalformedMessagesLosesItsLink() throws Exception {
        AgentLinkFixture.TestManager manager = fixture.manager("m1");
        Link foreign = foreign(manager);
        foreign.send("{\"Sing\":{}}".getBytes(StandardCharsets.UTF_8));
        assertEquals(new ManagerInput.AgentDisconnected(W1), manager.next());
        assertTrue(ended(foreign));
    }

    private static boolean ended(Link link) throws IOException {
        try {
            return link.receive(AgentLinkFixture.PATIENCE_MS).length == 0;
        } catch (EOFException end) {
            return true;
        }
    }
}
