package swarm.io.wire;

import java.io.IOException;
import swarm.json.Since;

/// One end of a two-way stream of frames: a [Link], or a connection within one process. The empty
/// frame is a goodbye: its sender closes the channel on purpose.
public interface FrameChannel extends AutoCloseable {
    /// Waits for the next frame and returns it. Empty for a goodbye.
    byte[] receive() throws IOException;

    void send(byte[] frame) throws IOException;

    /// Announces that this end closes the channel on purpose.
    void goodbye() throws IOException;

    /// The latest release that both ends support. Anything that is `@Since`
    /// a later one is not sent.
    default int release() {
        return Since.RELEASE;
    }

    /// The IP address of the other end.
    String remoteAddress();

    /// Closes the channel for both ends. May be called from any thread.
    @Override void close();
}
