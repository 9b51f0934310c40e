package swarm.io.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// The first 64 bytes of a log segment, a snapshot or a backup: the type of the file,
/// and the salt of its key.
///
///     0  8  "swarmlog", "swarmsnp" or "swarmbak"
///     8  2  format version, 1
///    10  2  cipher, 1 = ChaCha20-Poly1305
///    12  4  bytes in the file (a segment never changes its size), 0 in the others
///    16  8  the number in the file's name
///    24 16  salt
///    40  8  key check: distinguishes a wrong data key from damage
///    48 12  zero
///    60  4  CRC-32C of bytes 0..59
///
/// Invariants: the header is within one sector and the first record follows it. Numbers are
/// big-endian, here and in all files of this program.
record FileHeader(Kind kind, int fileBytes, long number, byte[] salt, byte[] keyCheck) {
    static final int BYTES = 64;
    static final int SALT_BYTES = 16;
    static final int TAG_AT = 24;
    static final int CHECK_BYTES = 8;
    static final short VERSION = 1;
    static final short CHACHA20_POLY1305 = 1;

    /// The types of file, with their first 8 bytes.
    enum Kind {
        LOG(0x737761726d6c6f67L), SNAPSHOT(0x737761726d736e70L), BACKUP(0x737761726d62616bL);

        final long magic;

        Kind(long magic) {
            this.magic = magic;
        }
    }

    /// Returns the first 24 bytes, which identify the file. The file's key
    /// is derived from them too.
    static byte[] about(Kind kind, int fileBytes, long number) {
        return ByteBuffer.allocate(24).putLong(kind.magic).putShort(VERSION)
                .putShort(CHACHA20_POLY1305).putInt(fileBytes).putLong(number).array();
    }

    byte[] about() {
        return about(kind, fileBytes, number);
    }

    /// Returns the first 8 bytes of the salt. Every record of the file repeats them.
    long tag() {
        return ByteBuffer.wrap(salt).getLong();
    }

    byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).put(about()).put(salt).put(keyCheck);
        bytes.putInt(BYTES - 4, RecordHeader.crc(bytes.array(), 0, BYTES - 4));
        return bytes.array();
    }

    /// Decodes the header of the file at `place`.
    static FileHeader decode(Kind kind, String place, byte[] bytes) throws CorruptLogException {
        if (bytes.length < BYTES) {
            throw new CorruptLogException(place, 0, "it ends in its header");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.getInt(BYTES - 4) != RecordHeader.crc(bytes, 0, BYTES - 4)) {
            throw new CorruptLogException(place, 0, "the header's checksum does not match");
        }
        if (in.getLong() != kind.magic) {
            throw new CorruptLogException(place, 0, "it is another kind of file");
        }
        short version = in.getShort();
        short cipher = in.getShort();
        if (version != VERSION || cipher != CHACHA20_POLY1305) {
            throw new CorruptLogException(place, "it has format " + version + " and cipher "
                    + cipher + ", this program reads format " + VERSION + " and cipher "
                    + CHACHA20_POLY1305);
        }
        return new FileHeader(kind, in.getInt(), in.getLong(),
                Arrays.copyOfRange(bytes, TAG_AT, TAG_AT + SALT_BYTES),
                Arrays.copyOfRange(bytes, 40, 40 + CHECK_BYTES));
    }
}
