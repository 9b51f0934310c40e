package swarm.node.manager;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.Messages;
import swarm.core.api.NodeUpdate;
import swarm.core.api.Route;
import swarm.core.links.LeaderSearch;
import swarm.core.manager.Manager;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Ids;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.store.View;
import swarm.http.HttpException;
import swarm.io.transport.LeaderRpc;
import swarm.io.transport.ProxiedRequest;
import swarm.io.transport.RpcClient;
import swarm.io.transport.RpcOutcome;
import swarm.io.transport.StreamBroker;
import swarm.json.Json;
import swarm.node.logs.LogSubscriber;
import swarm.node.membership.Credentials;
import swarm.node.membership.LocalNode;
import swarm.runtime.Time;

/// Routes the requests of this node and of its clients to the leader. A client's request goes to
/// this node's own manager first, and then to the leader that it names. [LeaderSearch] chooses the
/// manager to ask.
///
/// Threads: any; the caller waits for the reply.
public final class LeaderRouter implements AutoCloseable {
    /// How often a wait checks for a new leader or role.
    private static final long POLL_MS = 50;
    /// The pause between the first reads of a manager that starts.
    private static final long RETRY_MS = 20;

    private final LocalNode self;
    private final CurrentManager current;
    private final Credentials credentials;
    private final RpcClient rpc;

    public LeaderRouter(LocalNode self, CurrentManager current) {
        this.self = self;
        this.current = current;
        this.credentials = self.credentials;
        this.rpc = new RpcClient(credentials::dialer);
    }

    /// Answers a client's read or write: from the leader, or from this manager where possible.
    public ApiResponse answer(ApiRequest request, Route.Swarm route) throws IOException {
        ProxiedRequest proxied =
                new ProxiedRequest(Ids.random(self.host.random()), route instanceof Route.Write);
        Optional<LocalManager> own = current.get();
        if (route instanceof Route.Write(NodeUpdate update) && own.isPresent()
                && update.awaitsRole(own.get().view(), self.state().node())) {
            ApiResponse answer = answer(request, route, proxied);
            if (answer.status() == 200) {
                own.get().awaitRole(proxied.id(), update);
            }
            return answer;
        }
        return answer(request, route, proxied);
    }

    private ApiResponse answer(ApiRequest request, Route.Swarm route, ProxiedRequest proxied)
            throws IOException {
        return askLeader((part, deadline) -> handle(part, proxied.id(), route, deadline),
                (leader, replyMs) -> forward(leader, forwarded(proxied.id(), request), replyMs),
                proxied);
    }

    /// Has this node's manager handle a request. A read that it would only redirect does not wake
    /// its thread.
    private static ManagerOutput.Reply handle(LocalManager own, String requestId,
            Route.Swarm route, long deadline) {
        Optional<Manager.Redirect> redirect = own.loop().redirect();
        return route instanceof Route.Read && redirect.isPresent()
                ? new ManagerOutput.NotLeader(0, redirect.get().addr())
                : own.handle(requestId, route, deadline);
    }

    /// Returns a client's request for the leader, with this manager as its witness if possible.
    private RpcRequest.Forward forwarded(String requestId, ApiRequest request) {
        return current.get().flatMap(own -> own.loop().redirect()).map(Manager.Redirect::witness)
                .map(witness -> new RpcRequest.Forward(requestId, request,
                        witness.member().number(), witness.term()))
                .orElseGet(() -> new RpcRequest.Forward(requestId, request));
    }

    /// Waits until the leader has answered a read, for `ms` at most. To hear a leader is not
    /// enough: it steps down if this manager's reply comes too late.
    public void awaitLeader(long ms) {
        Time.awaitEnd(Thread.ofVirtual().name("first-read").start(() -> readUntilAnswered(ms)), ms);
    }

    private void readUntilAnswered(long ms) {
        long deadline = Time.now() + ms;
        try {
            while (Time.now() < deadline && read("/swarm").status() == 503) {
                Time.pause(RETRY_MS);
            }
        } catch (IOException e) {
            self.host.log().warn("cannot read from the leader", e);
        }
    }

    /// Returns this manager's store, once it has all that the leader has committed by now. The
    /// leader answers the request for a backup with its index.
    ///
    /// @throws HttpException if no leader answers, or this manager stays behind it
    public View awaitLatestView() throws IOException {
        ApiRequest request = ApiRequest.of("GET", "/swarm/backup", new TreeMap<>());
        ApiResponse index = answer(request, ((Route.Backup) ApiRouter.route(request)).index());
        if (index.status() != 200) {
            throw new HttpException(index.status(), index.message());
        }
        return current.get().flatMap(own -> own.view(Json.parseOrNull(index.body()).asNum()))
                .orElseThrow(() -> new HttpException(503, "this manager is behind the leader; try "
                        + "again later, or on another manager"));
    }

    /// Waits until this node's manager has stopped, if the leader has demoted or removed the node.
    /// Returns whether it has stopped for such a reason.
    public boolean awaitDemotion() throws IOException {
        ApiResponse record = readOwnRecord();
        boolean demoted = record.status() == ProxiedRequest.FORBIDDEN
                || Json.parseOrNull(record.body()).asObj().obj("Spec").str("Role").equals("worker");
        if (demoted) {
            Time.poll(Time.now() + self.timeouts().leaderMs(), POLL_MS,
                    () -> current.get().isEmpty());
        }
        return current.get().isEmpty() && self.superseded().isEmpty();
    }

    /// Whether this manager is one of several that have a leader. A read proves that. Without its
    /// answer, this waits longer than a manager needs to notice the loss of its quorum.
    public boolean hasQuorum() {
        BooleanSupplier lost = () -> current.get().filter(LocalManager::hasQuorum).isEmpty();
        FutureTask<Boolean> read = new FutureTask<>(() -> readOwnRecord().status() == 200);
        Thread.ofVirtual().name("quorum").start(read);
        Time.poll(Time.now() + 3 * self.timeouts().electionMs(), POLL_MS, () ->
                lost.getAsBoolean() || read.state() == Future.State.SUCCESS && read.resultNow());
        read.cancel(true);
        return !lost.getAsBoolean();
    }

    private ApiResponse readOwnRecord() throws IOException {
        return read("/nodes/" + self.state().node().text());
    }

    private ApiResponse read(String path) throws IOException {
        ApiRequest read = ApiRequest.of("GET", path, new TreeMap<>());
        return answer(read, (Route.Swarm) ApiRouter.route(read));
    }

    /// Like [RpcClient#ask], but without a reply as soon as another leader is known.
    private RpcOutcome forward(String leader, RpcRequest request, long replyMs) {
        long term = ledTerm();
        FutureTask<RpcOutcome> call = new FutureTask<>(() -> rpc.ask(leader, request, replyMs));
        Thread thread = Thread.ofVirtual().name("forward").start(call);
        while (!Time.awaitEnd(thread, POLL_MS)) {
            if (ledTerm() != term || Thread.currentThread().isInterrupted()) {
                thread.interrupt();
                Time.awaitEnd(thread);
            }
        }
        return call.resultNow();
    }

    private long ledTerm() {
        return current.get().map(part -> part.loop().now().ledTerm()).orElse(0L);
    }

    /// Sends the leader a request about this node, which may be a worker.
    public ApiResponse ask(RpcRequest request) {
        try {
            return self.askLeader(self.addresses.addresses(), request, RpcReply.Result.class,
                    self.timeouts().leaderMs()).response();
        } catch (HttpException refused) {
            return ApiResponse.error(refused.status(), refused.getMessage());
        } catch (IOException e) {
            return ApiResponse.error(503, e.getMessage());
        }
    }

    /// Sends a client the output of tasks. Returns status 200, or the error.
    public ApiResponse logs(Route.LogTarget target, LogSubscriber client) throws IOException {
        return askLeader((part, _) -> part.logs(target, client), (leader, replyMs) ->
                client.relay(rpc, leader, target, replyMs),
                new ProxiedRequest("", false));
    }

    /// Passes a link to a node's containers to a client. Returns status 200, or the error.
    public ApiResponse reachContainer(NodeId node, StreamBroker.Handler client) throws IOException {
        return askLeader((part, _) -> part.reachContainer(node, self.state().node(), client),
                (leader, _) -> rpc.stream(leader, new RpcRequest.ReachContainer(node),
                        4 * self.timeouts().requestMs(), client), new ProxiedRequest("", false));
    }

    /// Returns the number of other managers that accept a connection. Their node records are not
    /// updated while there is no leader.
    public long reachableManagers() {
        return rpc.reachable(self.otherManagers(), 2 * self.timeouts().replyMs());
    }

    /// Opens links for requests to the other managers in advance, because any of them may lead
    /// next. Called when a manager has connected: it may have been restarted.
    public void preconnect() {
        rpc.preconnect(self.otherManagers());
    }

    @Override public void close() {
        rpc.close();
    }

    /// Asks this node's own manager, which may name another manager to ask.
    private interface LocalCall {
        ManagerOutput.Reply ask(LocalManager manager, long deadline) throws IOException;
    }

    /// Asks the manager at an address.
    private interface RemoteCall {
        RpcOutcome ask(String addr, long replyMs) throws IOException;
    }

    /// Asks this node's own manager, which may have resigned since the last attempt.
    private ManagerOutput.Reply askOwn(LocalCall local, long deadline) throws IOException {
        Optional<LocalManager> part = current.get();
        return part.isPresent() ? local.ask(part.get(), deadline)
                : new ManagerOutput.NoLeader(0, ApiResponse.error(503, Messages.WORKER));
    }

    /// Returns the response to a client's request.
    ///
    /// @throws IOException if a stream was cut short after its start
    private ApiResponse askLeader(LocalCall local, RemoteCall remote, ProxiedRequest request)
            throws IOException {
        Optional<LocalManager> part = current.get();
        if (part.isEmpty() || self.superseded().isPresent()) {
            String why = self.superseded().map(Problem::text).orElse(Messages.WORKER);
            return ApiResponse.error(503, why);
        }
        long deadline = part.get().deadline();
        LeaderSearch search = LeaderSearch.forClient(self.timeouts(), deadline);
        LeaderRpc.run(search, attempt -> search.onReply(attempt.toOwnManager()
                ? request.fromOwn(askOwn(local, deadline))
                : request.fromOther(remote.ask(attempt.addr(), attempt.replyMs()))));
        ApiResponse answer = request.response(search.result());
        return answer.status() != 503 ? answer : credentials.epochs().conflict().map(split ->
                ApiResponse.error(503, answer.message() + " Also, " + split.text())).orElse(answer);
    }
}
