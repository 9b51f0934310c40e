package swarm.io.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/// One record in a file: a header of 32 bytes with its own checksum, the sealed bytes, and 0xFF up
/// to the next multiple of 32.
///
///      0  8  tag: the first 8 bytes of the file's salt
///      8  4  number of this record in the file, from 0; also its nonce
///     12  4  number of the first record that was written together with this one
///     16  4  bytes sealed
///     20  4  CRC-32C of the sealed bytes and the padding
///     24  4  zero
///     28  4  CRC-32C of bytes 0..27
///
/// Records begin at multiples of 32, so a header is always within one sector: a torn write
/// leaves it complete or zero. The padding is not zero, so a sector with any part of a record is
/// never all zero after it was written. `SegmentScan` relies on both. `LogRecord` and
/// `Snapshots` define the contents.
///
/// Source: leveldb's doc/log_format.md for records that can be found again after damage.
record RecordHeader(long tag, int number, int batch, int sealedBytes, int crc) {
    static final int HEADER_BYTES = 32;
    static final byte PADDING = (byte) 0xFF;

    private static final int HEADER_CRC_AT = 28;
    private static final int AUTHENTICATED_BYTES = 16;

    /// Returns the size in a file of a record with `plainBytes` of content.
    static int bytesOf(int plainBytes) {
        return aligned(HEADER_BYTES + plainBytes + Seal.TAG_BYTES);
    }

    /// Returns the size of this record in its file.
    int bytes() {
        return aligned(HEADER_BYTES + sealedBytes);
    }

    private static int aligned(int bytes) {
        return (bytes + HEADER_BYTES - 1) & -HEADER_BYTES;
    }

    /// Seals `plain` as record `number` and writes header, sealed bytes and padding to `out`.
    static void write(ByteBuffer out, Seal.FileKey key, int number, int batch, byte[] plain) {
        long tag = key.header().tag();
        byte[] sealed = key.seal(number, authenticated(tag, number, batch), plain);
        int padded = aligned(sealed.length);
        byte[] body = Arrays.copyOf(sealed, padded);
        Arrays.fill(body, sealed.length, padded, PADDING);
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(tag).putInt(number)
                .putInt(batch).putInt(sealed.length).putInt(crc(body, 0, padded)).putInt(0);
        header.putInt(crc(header.array(), 0, HEADER_CRC_AT));
        out.put(header.array()).put(body);
    }

    /// Decodes the header at `offset`. Returns empty if it is damaged or the record
    /// would end after `bytes`.
    static Optional<RecordHeader> at(byte[] bytes, int offset) {
        return decode(bytes, offset)
                .filter(header -> header.sealedBytes <= bytes.length - offset - HEADER_BYTES);
    }

    /// The same for a header whose record has not been read yet.
    static Optional<RecordHeader> decode(byte[] bytes, int offset) {
        if (offset + HEADER_BYTES > bytes.length) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, HEADER_BYTES);
        RecordHeader header =
                new RecordHeader(in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
        boolean possible = header.sealedBytes >= Seal.TAG_BYTES && header.bytes() > 0;
        return in.getInt() == 0 && possible && in.getInt() == crc(bytes, offset, HEADER_CRC_AT)
                ? Optional.of(header) : Optional.empty();
    }

    /// Whether the sealed bytes after the header at `offset` match their checksum.
    boolean intact(byte[] bytes, int offset) {
        return offset + bytes() <= bytes.length
                && crc(bytes, offset + HEADER_BYTES, bytes() - HEADER_BYTES) == crc;
    }

    /// Decrypts the record. Returns empty if it was not sealed with this file's key.
    Optional<byte[]> plain(Seal.FileKey key, byte[] bytes, int offset) {
        int begin = offset + HEADER_BYTES;
        return key.unseal(number, authenticated(tag, number, batch),
                Arrays.copyOfRange(bytes, begin, begin + sealedBytes));
    }

    private static byte[] authenticated(long tag, int number, int batch) {
        return ByteBuffer.allocate(AUTHENTICATED_BYTES)
                .putLong(tag).putInt(number).putInt(batch).array();
    }

    static int crc(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
