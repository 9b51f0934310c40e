package swarm.io.engine.docker;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import swarm.http.HttpReader;

/// The header of an entry of a tar file: its block, the last part of its path, and the size of the
/// content that follows. Only files, directories and links are read. Other entries can set the name
/// or the size of the next one, and so could hide it.
///
/// Source: POSIX pax, "ustar Interchange Format".
record TarHeader(byte[] block, String name, long size) {
    static final int BLOCK_BYTES = 512;
    static final int NAME_BYTES = 100;
    private static final int ID_MAX = 07777777;
    /// The offsets of the fields.
    private static final int SIZE = 124;
    private static final int CHECKSUM = 148;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;
    private static final int PREFIX = 345;
    /// The types of entries with and without content.
    private static final String FILES = "0\0";
    private static final String EMPTY = "0\000125";

    /// Reads the next header; empty at the block of zeros that ends the entries.
    ///
    /// @throws IOException if the stream ends before that, or has an entry of another type
    static Optional<TarHeader> read(InputStream in) throws IOException {
        byte[] block = exactly(in, BLOCK_BYTES);
        if (Arrays.equals(block, new byte[BLOCK_BYTES])) {
            return Optional.empty();
        }
        String entry = text(block, PREFIX, 155) + "/" + text(block, 0, NAME_BYTES);
        List<String> path = Arrays.stream(entry.split("/"))
                .filter(part -> !part.isEmpty() && !part.equals(".")).toList();
        String octal = text(block, SIZE, 12);
        long size = octal.length() == 11 ? HttpReader.number(octal, 8) : -1;
        boolean file = FILES.indexOf(block[TYPE]) >= 0 && !entry.endsWith("/");
        boolean plain = file ? size >= 0 : size == 0 && EMPTY.indexOf(block[TYPE]) >= 0;
        if (!plain || path.contains("..")) {
            throw new IOException("the image has an unexpected file: " + entry);
        }
        return Optional.of(new TarHeader(block, path.isEmpty() ? "" : path.getLast(), size));
    }

    /// Returns the number of bytes between this header and the next one.
    long paddedSize() {
        return padded(size);
    }

    /// Reads this number of bytes.
    static byte[] exactly(InputStream in, long count) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(count)];
        if (in.readNBytes(bytes, 0, bytes.length) < count) {
            throw new EOFException("the image is cut short");
        }
        return bytes;
    }

    /// Returns the entry of a file, with its content.
    static byte[] file(String path, byte[] content) {
        return entry(path, "0", 0, content);
    }

    /// Returns the entry of a symbolic link. A group that does not fit the field is left out.
    static byte[] link(String path, String target, int gid) {
        return entry(path, "2" + target, gid >= 0 && gid <= ID_MAX ? gid : 0, new byte[0]);
    }

    private static byte[] entry(String path, String typeAndTarget, int gid, byte[] content) {
        byte[] entry = new byte[BLOCK_BYTES + (int) padded(content.length)];
        put(entry, 0, path);
        put(entry, NAME_BYTES, octal(0777, 7) + octal(0, 7) + octal(gid, 7)
                + octal(content.length, 11) + octal(0, 11) + " ".repeat(8));
        put(entry, TYPE, typeAndTarget);
        put(entry, MAGIC, "ustar\00000");
        int sum = 0;
        for (int i = 0; i < BLOCK_BYTES; i++) {
            sum += entry[i] & 0xff;
        }
        put(entry, CHECKSUM, octal(sum, 6));
        System.arraycopy(content, 0, entry, BLOCK_BYTES, content.length);
        return entry;
    }

    private static long padded(long size) {
        return Math.ceilDiv(size, BLOCK_BYTES) * BLOCK_BYTES;
    }

    private static String octal(long value, int digits) {
        return Long.toOctalString(1L << 3 * digits | value).substring(1) + "\0";
    }

    private static void put(byte[] entry, int at, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(bytes, 0, entry, at, bytes.length);
    }

    /// Returns a text that ends before the first zero byte.
    private static String text(byte[] bytes, int from, int length) {
        String text = new String(bytes, from, length, StandardCharsets.UTF_8);
        return text.substring(0, (text + "\0").indexOf('\0'));
    }
}
