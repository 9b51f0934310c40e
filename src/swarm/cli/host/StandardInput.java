package swarm.cli.host;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Standard input that is a file. It is read without moving the position that this process shares
/// with its shell, which may be reading a script or a list from the same file.
final class StandardInput extends InputStream {
    private static final Path PATH = Path.of("/dev/stdin");

    private final FileChannel file = new FileInputStream(FileDescriptor.in).getChannel();
    /// The number of bytes that were read.
    private long done;

    /// `nohup` replaces a terminal with /dev/null, opened only for writing. If the descriptor is
    /// closed, the JVM's first file gets its number.
    static InputStream open(boolean isTerminal) {
        if (isTerminal || is(Path.of("/dev/null"))
                || is(Path.of(System.getProperty("java.home"), "lib", "modules"))) {
            return nullInputStream();
        }
        return Files.isRegularFile(PATH) ? new StandardInput() : System.in;
    }

    private static boolean is(Path other) {
        try {
            return Files.isSameFile(PATH, other);
        } catch (IOException unknown) {
            return false;
        }
    }

    @Override public int read(byte[] into, int offset, int length) throws IOException {
        int count = file.read(ByteBuffer.wrap(into, offset, length), file.position() + done);
        done += Math.max(0, count);
        return count;
    }

    @Override public int read() throws IOException {
        byte[] one = readNBytes(1);
        return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
}
