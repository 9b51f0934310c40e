package sim;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sim.oracles.Violation;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.NetworkAttachments;
import swarm.core.api.Route;
import swarm.core.api.WriteOperation;
import swarm.core.links.LeaderSearch;
import swarm.core.manager.ManagerInput;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Cluster;
import swarm.core.model.Ids;
import swarm.core.model.TlsInfo;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.store.View;
import swarm.io.transport.ProxiedRequest;
import swarm.io.transport.RpcOutcome;
import swarm.io.wire.Protocol;
import swarm.node.membership.RpcDecision;
import swarm.runtime.NodeTimeouts;

/// Requests to managers, from clients and from other hosts. The daemon's own classes decide:
/// `io.transport.ProxiedRequest` what a client is answered, `node.membership.RpcDecision` what the
/// leader answers to another host, and `core.links.LeaderSearch` which manager is asked next.
/// Only the links and the threads are simulated.
public final class SimRpc {
    public static final String VERSION = "1.41";
    /// During a period of faults, one connection in this many ends before its reply, after the
    /// request was performed.
    private static final int LOSES_REPLY = 20;

    private SimRpc() { }

    // Clients.

    /// Answers a client of this host's daemon.
    public static void serve(SimHost host, String requestId, ApiRequest request,
            Consumer<ApiResponse> done) {
        if (host.manager().isEmpty()) {
            done.accept(ApiResponse.error(503, "not a manager"));
            return;
        }
        switch (ApiRouter.route(request, VERSION)) {
            case Route.Refused refused -> done.accept(refused.answer());
            case Route.Swarm route -> proxy(host,
                    new ProxiedRequest(requestId, route instanceof Route.Write), request, route,
                    done);
            case Route other -> throw new Violation("not for a user of the world: " + other);
        }
    }

    /// Returns the deadline of a request that arrives now.
    private static long deadlineMs(SimHost at) {
        return at.clock.nowMs() + timeouts(at).requestMs();
    }

    private static NodeTimeouts timeouts(SimHost at) {
        return at.manager().map(own -> own.manager.timeouts()).orElse(at.savedTimeouts);
    }

    private static long ledTerm(SimHost at) {
        return at.manager().map(own -> own.manager.ledTerm()).orElse(0L);
    }

    /// Returns the receiver of a forwarded request's reply. The wait for it ends without a reply
    /// once another leader is known.
    private static Consumer<RpcOutcome> untilNextLeader(SimHost at, Consumer<RpcOutcome> done) {
        boolean[] ended = {false};
        Consumer<RpcOutcome> once = reply -> {
            if (!ended[0]) {
                ended[0] = true;
                done.accept(reply);
            }
        };
        long term = ledTerm(at);
        poll(at, () -> ended[0] || ledTerm(at) != term,
                () -> once.accept(new RpcOutcome.Unanswered()));
        return once;
    }

    private static void poll(SimHost at, BooleanSupplier met, Runnable then) {
        at.later(50_000, met.getAsBoolean() ? then : () -> poll(at, met, then));
    }

    private static void proxy(SimHost host, ProxiedRequest proxied, ApiRequest request,
            Route.Swarm route, Consumer<ApiResponse> done) {
        long deadlineMs = deadlineMs(host);
        run(host, LeaderSearch.forClient(timeouts(host), deadlineMs), (attempt, next) -> {
            if (attempt.toOwnManager()) {
                handle(host, proxied.id(), route, deadlineMs,
                        reply -> next.accept(Optional.of(proxied.fromOwn(reply))));
            } else {
                Consumer<RpcOutcome> fromOther = untilNextLeader(host,
                        reply -> next.accept(Optional.of(proxied.fromOther(reply))));
                new Call(host, Protocol.ASK, new RpcRequest.Forward(proxied.id(), request))
                        .send(attempt, () -> fromOther.accept(new RpcOutcome.NotSent()),
                                reply -> fromOther.accept(reply.isEmpty()
                                        ? new RpcOutcome.Unanswered()
                                        : new RpcOutcome.Replied(reply.get())));
            }
        }, result -> done.accept(proxied.response(result)));
    }

    /// Makes the attempts of a search. The outcome of each, and the result, is empty without a
    /// reply.
    private static void run(SimHost host, LeaderSearch search,
            BiConsumer<LeaderSearch.Attempt, Consumer<Optional<RpcReply>>> caller,
            Consumer<Optional<RpcReply>> done) {
        search.next(host.clock.nowMs()).ifPresentOrElse(attempt ->
                host.later(attempt.pauseMs() * 1000, () -> caller.accept(attempt, reply -> {
                    reply.ifPresentOrElse(search::onReply,
                            () -> search.onFailure(new IOException("no reply")));
                    run(host, search, caller, done);
                })), () -> done.accept(search.result()));
    }

    /// Handles a client's request with this host's own manager.
    private static void handle(SimHost at, String requestId, Route.Swarm route,
            long deadlineMs, Consumer<ManagerOutput.Reply> reply) {
        switch (route) {
            case Route.Read read -> at.manager().ifPresent(manager ->
                    manager.ask(token -> new ManagerInput.Read(token, deadlineMs),
                            latest -> reply.accept(
                                    latest instanceof ManagerOutput.ReadView(long token, View view,
                                            var quorum)
                                    ? new ManagerOutput.Answer(token, at.world.costs.checkRequest(
                                            () -> read.query().answer(view, quorum)))
                                    : latest)));
            case Route.Write write ->
                write(at, requestId, at.world.costs.checked(write.operation()), deadlineMs, reply);
            case Route.Stale other ->
                throw new Violation("not for a user of the world: " + other);
        }
    }

    private static void write(SimHost at, String requestId, WriteOperation operation,
            long deadlineMs, Consumer<ManagerOutput.Reply> reply) {
        at.manager().ifPresent(manager -> manager.ask(token ->
                new ManagerInput.Write(token, requestId, operation, deadlineMs), answer -> {
                    at.world.oracle.onAnswer(requestId, answer);
                    reply.accept(answer);
                }));
    }

    // Other hosts.

    /// A request of one host to managers.
    record Call(SimHost from, Protocol protocol, RpcRequest request) {
        /// Asks managers until the leader has answered. The reply is empty if there was no leader
        /// in time.
        void sendToLeader(List<String> managers, long timeoutMs,
                Consumer<Optional<RpcReply>> done) {
            run(from, LeaderSearch.among(managers, from.clock.nowMs() + timeoutMs),
                    (attempt, next) -> send(attempt, () -> next.accept(Optional.empty()), next),
                    done);
        }

        /// Asks the manager at an address. The reply is empty if none came in time; the manager may
        /// still perform the request. `unreachable` runs instead if the request was not sent.
        void send(LeaderSearch.Attempt attempt, Runnable unreachable,
                Consumer<Optional<RpcReply>> done) {
            boolean[] replied = {false};
            Consumer<Optional<RpcReply>> onReply = reply -> {
                if (!replied[0]) {
                    replied[0] = true;
                    done.accept(reply);
                }
            };
            from.world.network.dial(from, attempt.addr(), protocol, connection -> {
                connection.onEndAtDialer = () -> onReply.accept(Optional.empty());
                from.later(attempt.replyMs() * 1000, () -> onReply.accept(Optional.empty()));
                connection.send(true, () -> serve(connection, request, reply -> {
                    if (!from.world.calm && from.random.nextInt(LOSES_REPLY) == 0) {
                        connection.close(false);
                        return;
                    }
                    connection.send(false, () -> {
                        connection.close(true);
                        onReply.accept(Optional.of(reply));
                    });
                }));
            }, _ -> unreachable.run());
        }
    }

    /// Serves another host's request. A manager that has stopped does not reply.
    private static void serve(Connection link, RpcRequest request, Consumer<RpcReply> reply) {
        SimHost at = link.listener;
        SimHost caller = link.dialer;
        if (at.manager().filter(manager -> RpcDecision.refusal(link.protocol, request,
                manager.peerStatus(caller.node)).isPresent()).isPresent()) {
            decide(at, reply, view -> perform(at, RpcDecision.refuse(view, link.protocol, request,
                    Optional.of(caller.node)), reply));
            return;
        }
        switch (request) {
            case RpcRequest.Join join -> decide(at, reply, view -> perform(at,
                    RpcDecision.join(view, join, new RpcDecision.Caller(caller.node, caller.ip()),
                            at.wallClock(), _ -> certificate(view)), reply));
            case RpcRequest.JoinRaft joinRaft -> decide(at, reply, view ->
                    dialBack(at, caller, reply, () -> perform(at, RpcDecision.joinRaft(view,
                            joinRaft, caller.node, _ -> certificate(view)), reply)));
            case RpcRequest.IssueCertificate _ -> decide(at, reply, view ->
                    reply.accept(RpcDecision.issueCertificate(view, caller.node,
                            _ -> certificate(view))));
            // It is about all tasks of the node, so only the bound of the step applies.
            case RpcRequest.Leave leave when leave.stopped() ->
                writeUnchecked(at, RpcDecision.leave(leave, caller.node), reply);
            case RpcRequest.Leave leave -> write(at, RpcDecision.leave(leave, caller.node), reply);
            case RpcRequest.AttachContainer attach ->
                write(at, NetworkAttachments.attach(attach.network(), attach.container()), reply);
            case RpcRequest.DetachContainers gone ->
                write(at, NetworkAttachments.detach(caller.node, gone.ids(), gone.network()),
                        reply);
            case RpcRequest.UpdateContainers update ->
                write(at, NetworkAttachments.update(caller.node, update.statuses()), reply);
            case RpcRequest.Forward(String requestId, ApiRequest forwarded, long _, long _) -> {
                if (ApiRouter.route(forwarded, VERSION) instanceof Route.Swarm route) {
                    handle(at, requestId, route, deadlineMs(at),
                            answer -> reply.accept(RpcDecision.reply(answer)));
                }
            }
            case RpcRequest.DialBack _, RpcRequest.SubscribeLogs _,
                    RpcRequest.DeliverStream _, RpcRequest.PullImage _, RpcRequest.FindImage _,
                    RpcRequest.ReachContainer _, RpcRequest.PullVolume _ ->
                throw new Violation("never sent here: " + request);
        }
    }

    /// Has the leader decide on its latest view. Another manager replies who leads.
    private static void decide(SimHost at, Consumer<RpcReply> reply, Consumer<View> decision) {
        at.manager().ifPresent(manager -> manager.ask(token ->
                new ManagerInput.Read(token, deadlineMs(at)), latest -> {
            if (latest instanceof ManagerOutput.ReadView readView) {
                decision.accept(readView.view());
            } else {
                reply.accept(RpcDecision.reply(latest));
            }
        }));
    }

    private static void perform(SimHost at, RpcDecision decision, Consumer<RpcReply> reply) {
        switch (decision) {
            case RpcDecision.Reply(RpcReply now) -> reply.accept(now);
            case RpcDecision.Write(WriteOperation operation, Supplier<RpcReply> done) ->
                write(at, operation,
                        written -> reply.accept(written.done() ? done.get() : written));
        }
    }

    /// Performs a write for another host, under a new request id.
    private static void write(SimHost at, WriteOperation operation, Consumer<RpcReply> reply) {
        writeUnchecked(at, at.world.costs.checked(operation), reply);
    }

    private static void writeUnchecked(SimHost at, WriteOperation operation,
            Consumer<RpcReply> reply) {
        write(at, Ids.random(at.random), operation, deadlineMs(at),
                answer -> reply.accept(RpcDecision.reply(answer)));
    }

    /// Dials the host that is to become a manager, as the leader does.
    private static void dialBack(SimHost at, SimHost caller, Consumer<RpcReply> reply,
            Runnable reached) {
        at.world.network.dial(at, caller.addr(), Protocol.HELLO, connection -> {
            connection.close(true);
            reached.run();
        }, _ -> reply.accept(RpcReply.error(503, "not reached")));
    }

    /// Returns what stands for a certificate here: the CA that signs now.
    private static String certificate(View view) {
        Cluster cluster = view.cluster().orElseThrow();
        TlsInfo issuer = cluster.signer().next().map(Cluster.Rotation::tlsInfo)
                .orElse(cluster.tlsInfo());
        return issuer.certIssuerSubject() + " " + issuer.certIssuerPublicKey();
    }

    /// Returns what a node shows that trusts this root and has this certificate.
    static TlsInfo tlsInfo(String root, String certificate) {
        String[] issuer = certificate.split(" ");
        return new TlsInfo(root, issuer[0], issuer[1]);
    }
}
