package swarm.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;

/// Records that the daemon ran out of memory while it loaded the node's state, before it served any
/// client. The next daemon with that heap would end in the same way. It answers its clients and
/// says what to do, but does not start the node. The daemon after that one tries again.
public record MemoryShortage(StateFiles files) {
    /// Records a shortage with the heap of this process.
    public void record() throws IOException {
        files.replace(StateDir.MEMORY, Long.toString(Runtime.getRuntime().maxMemory())
                .getBytes(StandardCharsets.US_ASCII));
    }

    /// Removes the record, and returns why the node cannot start with the heap of this process;
    /// empty if it can. The JVM rounds the size of the heap, so a little more is the same.
    Optional<String> reason() throws IOException {
        Optional<byte[]> recorded = files.read(StateDir.MEMORY);
        long max = Runtime.getRuntime().maxMemory();
        if (recorded.isEmpty()) {
            return Optional.empty();
        }
        files.remove(StateDir.MEMORY);
        if (max > 1.1 * Long.parseLong(new String(recorded.get(), StandardCharsets.US_ASCII))) {
            return Optional.empty();
        }
        return Optional.of("cannot start this node: its state needs more memory than the "
                + (max >> 20) + " MB that the daemon may use; start the daemon with more, for "
                + "example with JDK_JAVA_OPTIONS=-Xmx" + (max >> 19) + "m in its environment");
    }
}
