package swarm.io.engine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The input that the client of `service run` sends to its command.
public final class ClientInput {
    /// Why a command was stopped whose input broke off.
    public static final String CUT = "a new leader or a daemon's restart has cut its input; it "
            + "was stopped, and may have run in part";
    private static final int PART_BYTES = 64 << 10;

    private ClientInput() { }

    /// Copies all of it. Returns false if it breaks off. The command must then be stopped, and get
    /// no end of its input, because it would take the part for the whole.
    ///
    /// @throws IOException if the command takes no more
    public static boolean pass(InputStream client, OutputStream command) throws IOException {
        byte[] part = new byte[PART_BYTES];
        while (true) {
            int count;
            try {
                count = client.read(part);
            } catch (IOException broken) {
                return false;
            }
            if (count < 0) {
                return true;
            }
            command.write(part, 0, count);
            command.flush();
        }
    }
}
