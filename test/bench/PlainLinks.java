package bench;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.MessageCodec;
import swarm.core.raft.RaftInput;

/// Like `RaftLinks`, but without TLS and without reconnection. Each direction has its own
/// connection, with one thread that sends all waiting messages and one that receives.
final class PlainLinks {
    private static final int BUFFER_BYTES = 16 << 10;

    private final MemberId self;
    private final Map<MemberId, BlockingQueue<byte[]>> queues = new TreeMap<>();

    PlainLinks(MemberId self) {
        this.self = self;
    }

    /// Dials the other members, and passes their messages to raft.
    void start(Map<MemberId, Integer> others, ServerSocket listener, Consumer<RaftInput> raft)
            throws IOException {
        for (Map.Entry<MemberId, Integer> other : others.entrySet()) {
            queues.put(other.getKey(), new LinkedBlockingQueue<>());
            Socket socket = CommitNode.dial(other.getValue());
            CommitNode.thread(() -> writeAll(socket, queues.get(other.getKey())));
        }
        for (int i = 0; i < others.size(); i++) {
            Socket socket = listener.accept();
            CommitNode.thread(() -> readAll(socket, raft));
        }
    }

    void send(MemberId to, Message message) {
        queues.get(to).add(MessageCodec.encode(message));
    }

    private void writeAll(Socket socket, BlockingQueue<byte[]> queue) throws Exception {
        DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        out.writeLong(self.number());
        List<byte[]> all = new ArrayList<>();
        while (true) {
            all.add(queue.take());
            queue.drainTo(all);
            for (byte[] message : all) {
                out.writeInt(message.length);
                out.write(message);
            }
            out.flush();
            all.clear();
        }
    }

    private void readAll(Socket socket, Consumer<RaftInput> raft) throws Exception {
        DataInputStream in = new DataInputStream(
                new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        MemberId from = new MemberId(in.readLong());
        while (true) {
            byte[] message = in.readNBytes(in.readInt());
            raft.accept(new RaftInput.Received(from, MessageCodec.decode(message)));
        }
    }
}
