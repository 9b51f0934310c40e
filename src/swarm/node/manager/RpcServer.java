package swarm.node.manager;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import swarm.ca.Identity;
import swarm.ca.MalformedException;
import swarm.ca.NodeSubject;
import swarm.ca.SigningRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.ApiRouter;
import swarm.core.api.ClusterCa;
import swarm.core.api.NetworkAttachments;
import swarm.core.api.NodeAdmission;
import swarm.core.api.Route;
import swarm.core.api.WriteOperation;
import swarm.core.api.WriteResult;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.Ids;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;
import swarm.core.protocol.RpcReply;
import swarm.core.protocol.RpcRequest;
import swarm.core.raft.MemberId;
import swarm.core.raft.Witness;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.io.transport.ReplyFrames;
import swarm.io.transport.RpcClient;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.Link;
import swarm.io.wire.Protocol;
import swarm.json.JsonException;
import swarm.node.exec.ContainerForwarder;
import swarm.node.logs.LogSubscriber;
import swarm.node.membership.Credentials;
import swarm.node.membership.RpcDecision;
import swarm.runtime.Time;

/// Serves other nodes' requests: to join, to become a manager, to leave, and clients' requests that
/// other managers forward. Requests on one link are served in turn, on the link's own thread. A
/// manager that does not lead returns the leader's address. The leader decides by [RpcDecision].
record RpcServer(LocalManager manager, StreamBroker streams, Credentials credentials,
        SecureRandom random, Supplier<Optional<Problem>> lostAddress) {
    /// Timeout of the dial-back. A node that the leader cannot reach does not become a manager.
    private static final long DIAL_BACK_MS = 2_000;

    /// Serves requests until the caller closes the link. If this manager stops, it closes the link
    /// without a reply, because it does not know the outcome. The caller then asks another manager.
    void serve(Link link) throws IOException {
        try {
            for (byte[] frame = link.receive(); frame.length > 0; frame = link.receive()) {
                RpcRequest request = RpcRequest.of(frame);
                RpcReply reply = answer(link, request);
                boolean streamed = opensStream(request) && reply.done();
                if (streamed && link.hasStream() || manager.stopped()) {
                    return;
                }
                if (!streamed) {
                    ReplyFrames.send(link, reply);
                }
            }
        } catch (JsonException | MalformedException e) {
            throw new IOException("a question from " + link.remoteAddress() + " cannot be read: "
                    + e.getMessage(), e);
        }
    }

    /// Whether the link carries a stream after this request. The stream has ended when the request
    /// is done, and no reply follows it.
    private static boolean opensStream(RpcRequest request) {
        return request instanceof RpcRequest.SubscribeLogs
                || request instanceof RpcRequest.ReachContainer
                || request instanceof RpcRequest.PullImage
                || request instanceof RpcRequest.PullVolume
                || request instanceof RpcRequest.DeliverStream;
    }

    private RpcReply answer(Link link, RpcRequest request) throws IOException, MalformedException {
        if (RpcDecision.refusal(link.protocol(), request, manager.standing(link.peer()))
                .isPresent()) {
            return decide(view -> RpcDecision.refuse(view, link.protocol(), request,
                    link.peer().map(name -> new NodeId(name.nodeId()))));
        }
        return switch (request) {
            case RpcRequest.Join join -> join(join, link);
            case RpcRequest.JoinRaft joinRaft -> joinRaft(joinRaft, link);
            case RpcRequest.Leave leave -> write(RpcDecision.leave(leave, link.peerNode()));
            case RpcRequest.DialBack back -> dialBackError(back.addr(), back.node())
                    .map(why -> RpcReply.error(503, why)).orElse(RpcReply.Result.DONE);
            case RpcRequest.IssueCertificate issueCertificate ->
                issueCertificate(requestOf(issueCertificate.request(), link));
            case RpcRequest.Forward forward -> handle(forward);
            case RpcRequest.AttachContainer attach -> write(NetworkAttachments
                    .attach(attach.network(), attach.container().on(link.peerNode())));
            case RpcRequest.DetachContainers gone ->
                write(NetworkAttachments.detach(link.peerNode(), gone.ids(), gone.network()));
            case RpcRequest.UpdateContainers update ->
                write(NetworkAttachments.update(link.peerNode(), update.statuses()));
            case RpcRequest.SubscribeLogs subscribeLogs ->
                RpcDecision.reply(manager.logs(subscribeLogs.target(), LogSubscriber.at(link)));
            case RpcRequest.ReachContainer reach -> RpcDecision.reply(
                    manager.reachContainer(reach.node(), link.peerNode(),
                            ContainerForwarder.at(link)));
            case RpcRequest.PullImage pull -> manager.image(keptAlive(link), pull.image());
            case RpcRequest.PullVolume pull -> manager.volume(link, pull);
            case RpcRequest.FindImage find -> manager.findImage(keptAlive(link), find.image());
            case RpcRequest.DeliverStream deliver -> streams.serve(link, deliver.stream());
        };
    }

    /// Sends heartbeats on the link, because the reply takes as long as another node needs.
    private static Link keptAlive(Link link) {
        link.sendHeartbeats();
        return link;
    }

    /// Reads a signing request. A member proves its id by its certificate. If the certificate has
    /// expired, the request comes without it, and the id follows from the key. The exception is
    /// this node itself, whose id is known.
    private SigningRequest requestOf(String pem, Link link) throws MalformedException {
        SigningRequest request = SigningRequest.fromPem(pem);
        Identity own = credentials.identity();
        return link.protocol() == Protocol.ASK ? request.by(link.peerNode().text())
                : own.key().publicKey().equals(request.key()) ? request.by(own.node().nodeId())
                : request;
    }

    private RpcReply join(RpcRequest.Join join, Link link) throws MalformedException {
        Optional<Problem> unreachable = NodeAdmission.roleOf(manager.view(), join.token())
                .filter(Node.Role.MANAGER::equals).flatMap(_ -> lostAddress.get());
        if (unreachable.isPresent()) {
            return RpcReply.error(503, "cannot join as a manager while the manager at that address "
                    + "reports: " + unreachable.get().text());
        }
        SigningRequest request = SigningRequest.fromPem(join.request());
        RpcDecision.Caller caller = new RpcDecision.Caller(new NodeId(request.nodeId()),
                link.remoteAddress());
        return decide(view ->
                RpcDecision.join(view, join, caller, Time.wall(), signer(view, request)));
    }

    private RpcReply joinRaft(RpcRequest.JoinRaft joinRaft, Link link)
            throws IOException, MalformedException {
        NodeId node = link.peerNode();
        SigningRequest request = SigningRequest.fromPem(joinRaft.request()).by(node.text());
        if (manager.isCopy(joinRaft.member())) {
            return RpcReply.error(409, "this manager's state is in use by the manager that was "
                    + "asked, and the asking one has a copy of it");
        }
        return decide(view -> {
            if (link.release() < view.release()) {
                return new RpcDecision.Reply(RpcReply.error(501, "this node runs an older version "
                        + "than the swarm's managers; upgrade it first"));
            }
            RpcDecision.Write write =
                    RpcDecision.joinRaft(view, joinRaft, node, signer(view, request));
            // The rights come first: only a future manager may have the managers dial an address.
            if (write.operation().decide(view, new Moment(Time.now(), Time.wall(), random))
                    instanceof WriteResult.Refuse(ApiResponse answer)) {
                return new RpcDecision.Reply(new RpcReply.Result(answer));
            }
            return unreachable(view, joinRaft.member().addr(), node)
                    .<RpcDecision>map(why -> new RpcDecision.Reply(RpcReply.error(503, why)))
                    .orElse(write);
        });
    }

    /// Signs a new certificate. The request itself proves that the caller has a member's key.
    private RpcReply issueCertificate(SigningRequest request) {
        return decide(view -> new RpcDecision.Reply(RpcDecision.issueCertificate(view,
                new NodeId(request.nodeId()), signer(view, request))));
    }

    /// Returns why the node cannot become a manager, if some manager cannot dial it. It would
    /// count as a voter, but never be reached. This manager dials back, and asks every other
    /// running manager to do so.
    private Optional<String> unreachable(View view, String addr, NodeId node) {
        Optional<String> why = dialBackError(addr, node);
        for (Node other : view.nodes()) {
            if (why.isEmpty() && other.status().state() == Node.State.READY
                    && !other.id().equals(node)) {
                why = other.manager().filter(raftMember -> !manager.advertises(raftMember.addr()))
                        .flatMap(raftMember ->
                                dialBackError(raftMember.addr(),
                                        new RpcRequest.DialBack(addr, node)));
            }
        }
        return why.map(sentence -> "a manager must be reached by the others, and this one is not: "
                + sentence + "; open the port, or name another address with --advertise-addr");
    }

    /// Returns the error that another manager reports; empty if that
    /// manager does not answer itself.
    private Optional<String> dialBackError(String other, RpcRequest.DialBack question) {
        try (Link link = credentials.dialer().dial(other, Protocol.ASK, DIAL_BACK_MS)) {
            return RpcClient.ask(link, question, 4 * manager.timeouts().unitMs())
                    instanceof RpcReply.Result(var answer) && answer.status() >= 300
                    ? Optional.of("from the manager at " + other + ": " + answer.message())
                    : Optional.empty();
        } catch (IOException away) {
            return Optional.empty();
        }
    }

    private Optional<String> dialBackError(String addr, NodeId node) {
        String why;
        try (Link link = credentials.dialer().dial(addr, Protocol.HELLO, DIAL_BACK_MS)) {
            String found = link.peer().map(NodeSubject::nodeId).orElse("nobody");
            if (found.equals(node.text())) {
                return Optional.empty();
            }
            why = "node " + found + " answers there";
        } catch (IOException e) {
            why = e.getMessage();
        }
        return Optional.of("not at " + addr + ": " + why);
    }

    private RpcReply handle(RpcRequest.Forward forward) {
        return switch (ApiRouter.route(forward.request())) {
            case Route.Refused refused -> new RpcReply.Result(refused.answer());
            case Route.Read read when forward.term() > 0 -> RpcDecision.reply(manager.answer(read,
                    new Witness(new MemberId(forward.raftId()), forward.term())));
            case Route.Swarm asked -> RpcDecision.reply(manager.handle(forward.requestId(), asked,
                    manager.deadline()));
            case Route.Backup backup -> RpcDecision.reply(manager.handle(forward.requestId(),
                    backup.index(), manager.deadline()));
            case Route.Membership _, Route.Logs _, Route.Events _, Route.Local _,
                    Route.PassThrough _ ->
                RpcReply.error(400, "only reads and writes of the swarm's state are forwarded "
                        + "to the leader");
        };
    }

    /// Performs what is decided on a view with every acknowledged write.
    private RpcReply decide(Function<View, RpcDecision> decision) {
        ManagerOutput.Reply latest = manager.read(manager.deadline());
        if (!(latest instanceof ManagerOutput.ReadView readView)) {
            return RpcDecision.reply(latest);
        }
        return switch (decision.apply(readView.view())) {
            case RpcDecision.Reply(RpcReply reply) -> reply;
            case RpcDecision.Write(WriteOperation operation, Supplier<RpcReply> done) -> {
                RpcReply reply = write(operation);
                yield reply.done() ? done.get() : reply;
            }
        };
    }

    private RpcReply write(WriteOperation operation) {
        return RpcDecision.reply(manager.write(Ids.random(random), operation,
                manager.deadline()));
    }

    private RpcDecision.Signer signer(View view, SigningRequest request) {
        return role -> ClusterCa.sign(view.cluster().orElseThrow(), request, role, Time.wall(),
                random);
    }
}
