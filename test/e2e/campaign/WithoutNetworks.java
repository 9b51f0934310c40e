package e2e.campaign;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import swarm.io.wire.FrameChannel;

/// An agent's link that receives the tables of networks and drops them undecoded.
record WithoutNetworks(FrameChannel link) implements FrameChannel {
    private static final byte[] NETWORKS = "{\"Networks\":".getBytes(StandardCharsets.US_ASCII);

    @Override public byte[] receive() throws IOException {
        byte[] frame = link.receive();
        while (Arrays.mismatch(frame, NETWORKS) == NETWORKS.length) {
            frame = link.receive();
        }
        return frame;
    }

    @Override public void send(byte[] frame) throws IOException {
        link.send(frame);
    }

    @Override public void goodbye() throws IOException {
        link.goodbye();
    }

    @Override public String remoteAddress() {
        return link.remoteAddress();
    }

    @Override public void close() {
        link.close();
    }
}
