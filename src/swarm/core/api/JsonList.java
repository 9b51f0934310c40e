package swarm.core.api;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.json.Content;
import swarm.json.Json;

/// The body of a list. Each object is made, written and dropped before the next one, so the memory
/// that a list needs does not grow with its length.
record JsonList(Supplier<Stream<? extends Json>> objects) implements Content {
    private static final byte[] END = {']', '\n'};

    @Override public void writeTo(OutputStream out) throws IOException {
        out.write('[');
        finish(objects.get().iterator(), true, out);
    }

    /// Returns a list with more objects at its end. The list is copied without being parsed.
    static Content extended(Content list, List<? extends Json> more) {
        return out -> {
            WithoutEnd start = new WithoutEnd(out);
            list.writeTo(start);
            start.passRest();
            finish(more.iterator(), start.passed == 1, out);
        };
    }

    /// Writes objects and the end of the list. `first` says that no object was written yet.
    private static void finish(Iterator<? extends Json> objects, boolean first, OutputStream out)
            throws IOException {
        for (boolean comma = !first; objects.hasNext(); comma = true) {
            if (comma) {
                out.write(',');
            }
            out.write(objects.next().text().getBytes(StandardCharsets.UTF_8));
        }
        out.write(END);
    }

    /// Passes on all bytes of a list except its end.
    private static final class WithoutEnd extends OutputStream {
        private final OutputStream out;
        /// The last bytes that were written, which may be the end.
        private byte[] held = {};
        /// The number of bytes that were passed on.
        private long passed;

        WithoutEnd(OutputStream out) {
            this.out = out;
        }

        /// Passes on the last byte before the bracket, if the list has no line end.
        void passRest() throws IOException {
            if (held[held.length - 1] == ']') {
                write('\n');
            }
        }

        @Override public void write(int single) throws IOException {
            write(new byte[] {(byte) single});
        }

        @Override public void write(byte[] bytes, int offset, int length) throws IOException {
            byte[] all = Arrays.copyOf(held, held.length + length);
            System.arraycopy(bytes, offset, all, held.length, length);
            int count = Math.max(0, all.length - END.length);
            out.write(all, 0, count);
            passed += count;
            held = Arrays.copyOfRange(all, count, all.length);
        }
    }
}
