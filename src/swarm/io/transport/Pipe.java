package swarm.io.transport;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import swarm.io.wire.FrameChannel;

/// One end of a link within this process, between a node's own agent and its own manager. A swarm
/// of one node therefore needs no connection to itself.
record Pipe(BlockingQueue<byte[]> in, BlockingQueue<byte[]> out, String remoteAddress)
        implements FrameChannel {
    private static final int FRAMES_MAX = 16;
    private static final byte[] GOODBYE = {};

    Pipe(String addr) {
        this(new LinkedBlockingQueue<>(FRAMES_MAX), new LinkedBlockingQueue<>(FRAMES_MAX), addr);
    }

    Pipe otherEnd() {
        return new Pipe(out, in, remoteAddress);
    }

    @Override public byte[] receive() throws IOException {
        try {
            return in.take();
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }

    @Override public void send(byte[] frame) throws IOException {
        try {
            out.put(frame);
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }

    @Override public void goodbye() {
        while (!out.offer(GOODBYE)) {
            out.clear();
        }
    }

    @Override public void close() {
        goodbye();
        otherEnd().goodbye();
    }
}
