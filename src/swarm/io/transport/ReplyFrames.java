package swarm.io.transport;

import java.io.IOException;
import java.util.Optional;
import swarm.core.api.ApiResponse;
import swarm.core.protocol.RpcReply;
import swarm.io.wire.Link;
import swarm.json.Content;

/// A manager's reply on a link: one frame, or an [RpcReply.ResultInParts] and the parts of a long
/// list. No limit of a frame applies to such a list, and neither end has all of it in memory.
public final class ReplyFrames {

    private ReplyFrames() { }

    public static void send(Link link, RpcReply reply) throws IOException {
        if (reply instanceof RpcReply.Result(ApiResponse response)) {
            send(link, response);
        } else {
            link.send(reply.frame(link.release()));
        }
    }

    private static void send(Link link, ApiResponse response) throws IOException {
        Optional<byte[]> whole = BodyParts.sendIfLong(response.content(), () -> {
            link.send(new RpcReply.ResultInParts(response.with(new Content.Whole(new byte[0])))
                    .frame(link.release()));
            return link::send;
        });
        if (whole.isPresent()) {
            link.send(new RpcReply.Result(response.with(new Content.Whole(whole.get())))
                    .frame(link.release()));
        } else {
            link.goodbye();
        }
    }

    /// Returns the body that follows a `ResultInParts`; it can be written once. `done` runs at its
    /// end. If it is cut short, by the sender or by the reader, the link is closed instead.
    static Content body(Link link, Runnable done) {
        return out -> {
            try {
                long partMs = 3 * link.timeouts().requestMs();
                for (byte[] part = link.receive(partMs); part.length > 0;
                        part = link.receive(partMs)) {
                    out.write(part);
                }
            } catch (IOException e) {
                link.close();
                throw e;
            }
            done.run();
        };
    }
}
