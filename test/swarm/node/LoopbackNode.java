package swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.ca.SigningKey;
import swarm.ca.SigningRequest;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.Route;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Cluster;
import swarm.core.model.NodeId;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.store.View;
import swarm.io.disk.StateDir;
import swarm.io.engine.NoEngine;
import swarm.io.transport.RpcClient;
import swarm.io.wire.Dialer;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.node.membership.Credentials;
import swarm.node.membership.NodeContext;
import swarm.runtime.EventLog;
import swarm.runtime.Time;

/// A node without an engine that runs in the test's own JVM, so that a planted bug reaches it. It
/// has a real state directory, and real links on loopback.
final class LoopbackNode implements AutoCloseable {
    private static final long PATIENCE_MS = Lab.PATIENCE_S * 1_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    final String address = "127.0.0.1:" + Lab.freePort();
    final Lifecycle lifecycle;
    final StateDir dir;
    private final EventLog log =
            new EventLog(new PrintStream(OutputStream.nullOutputStream()), false, _ -> { });

    LoopbackNode(Path state) throws IOException {
        dir = StateDir.open(state);
        lifecycle = new Lifecycle(new NodeContext(dir, RANDOM, new NoEngine(),
                state.getFileName()::toString, log, Throwable::printStackTrace));
    }

    Route.Init atOwnAddress() {
        return new Route.Init(address, address, "", 0, false, Optional.empty(), false,
                Optional.empty(), List.of(), 0);
    }

    LoopbackNode init() {
        return perform(atOwnAddress());
    }

    Route.Join joining(LoopbackNode manager, String token) {
        return new Route.Join(address, address, "", List.of(manager.address), token,
                Optional.empty());
    }

    LoopbackNode joinAsWorker(LoopbackNode manager) {
        return perform(joining(manager, manager.cluster().joinTokens().worker()));
    }

    LoopbackNode joinAsManager(LoopbackNode manager) {
        return perform(joining(manager, manager.cluster().joinTokens().manager()));
    }

    LoopbackNode leave() {
        return perform(new Route.Leave(true));
    }

    LoopbackNode perform(Route.MembershipCommand command) {
        ApiResponse response = lifecycle.perform(command);
        assertEquals(200, response.status(), response::message);
        return this;
    }

    NodeId id() {
        return member().state().node();
    }

    SwarmNode member() {
        return lifecycle.member().orElseThrow();
    }

    Credentials credentials() {
        return member().local().credentials;
    }

    View view() {
        return ((ManagerOutput.ReadView) member().manager().orElseThrow()
                .read(Time.now() + PATIENCE_MS)).view();
    }

    Cluster cluster() {
        return view().cluster().orElseThrow();
    }

    /// Returns a client's request, such as `GET /nodes`. The body has ' for ".
    static ApiRequest request(String line, String body) {
        return ApiRequest.of(line.split(" ")[0], line.split(" ")[1], new TreeMap<>())
                .with(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    ApiResponse answer(ApiRequest request) throws IOException {
        return member().router().answer(request, (Route.Swarm) ApiRouter.route(request));
    }

    /// Performs a client's request that must succeed.
    void call(String line, String body) throws IOException {
        ApiResponse response = answer(request(line, body));
        assertTrue(response.status() < 300, response::message);
    }

    /// Opens a link to this manager with the credentials of another node.
    Link dialledWith(Credentials caller, Protocol protocol) throws IOException {
        Dialer dialer = protocol == Protocol.JOIN ? caller.renewalDialer() : caller.dialer();
        return dialer.dial(address, protocol, PATIENCE_MS);
    }

    /// Returns this manager's reply to another node. On JOIN that node shows no certificate.
    RpcReply reply(Credentials caller, Protocol protocol, RpcRequest request) throws IOException {
        try (Link link = dialledWith(caller, protocol)) {
            if (request instanceof RpcRequest.PullImage
                    || request instanceof RpcRequest.FindImage) {
                link.expectHeartbeats();
            }
            return RpcClient.ask(link, request, PATIENCE_MS);
        }
    }

    /// Returns the certificate that this manager signs for the holder of a key; empty if none.
    String certificateFor(SigningKey key) throws IOException {
        return ((RpcReply.IssuedCertificate) reply(credentials(), Protocol.JOIN,
                new RpcRequest.IssueCertificate(signingRequest(key)))).certificate();
    }

    static String signingRequest(SigningKey key) {
        return SigningRequest.make(key, RANDOM).pem();
    }

    @Override public void close() throws IOException {
        try (dir; log) {
            lifecycle.close();
        }
    }
}
