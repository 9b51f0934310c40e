package swarm.io.disk;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import swarm.runtime.Invariant;

/// A backup of the swarm's state in one file, which a passphrase seals. The swarm's unlock key may
/// be the passphrase.
///
/// The file is a sealed file like a snapshot, without the META record. Its data key is not stored,
/// but derived from the passphrase and the salt in the header. `core.store.Snapshot` defines the
/// content.
///
/// Leaves to others: where the bytes go (`cli.host.BackupFile`), and what text a passphrase is.
/// Source: RFC 8018 §5.2 (PBKDF2), swarm-state(5).
public final class Backup {
    /// What OWASP's Password Storage Cheat Sheet advises for HMAC-SHA512. Part of the format.
    private static final int ITERATIONS = 210_000;
    private static final int PART_BYTES = 1 << 20;

    private Backup() { }

    /// The key of a backup, and the passphrase that gave it.
    public static final class Opened {
        private final String place;
        private final Seal.FileKey key;
        private final String passphrase;

        private Opened(String place, Seal.FileKey key, String passphrase) {
            this.place = place;
            this.key = key;
            this.passphrase = passphrase;
        }

        public String passphrase() {
            return passphrase;
        }

        /// Returns the content of the file, which `file` has from its beginning. The stream fails
        /// with a one-sentence message where the file is damaged, and ends only if it is whole.
        public InputStream content(InputStream file) throws IOException {
            file.readNBytes(FileHeader.BYTES);
            SealedRecords records = new SealedRecords(place, key, file);
            return new PartStream(() -> {
                try {
                    return records.next().orElse(new byte[0]);
                } catch (CorruptLogException damaged) {
                    throw new IOException(damaged.damage, damaged);
                }
            });
        }
    }

    /// Writes the sealed content. If the content breaks off, the output lacks its last record.
    public static void write(OutputStream out, String passphrase, RandomGenerator random,
            InputStream content) throws IOException {
        byte[] salt = new byte[FileHeader.SALT_BYTES];
        random.nextBytes(salt);
        Seal.FileKey key = seal(passphrase, salt).begin(FileHeader.Kind.BACKUP, 0, 0, salt);
        out.write(key.header().encode());
        int number = 0;
        for (byte[] part = content.readNBytes(PART_BYTES); part.length > 0;
                part = content.readNBytes(PART_BYTES)) {
            out.write(record(key, number++, Snapshots.part(part)));
        }
        out.write(record(key, number, Snapshots.LAST));
    }

    /// Returns a sealed record, which is a batch of its own.
    private static byte[] record(Seal.FileKey key, int number, byte[] plain) {
        ByteBuffer sealed = ByteBuffer.allocate(RecordHeader.bytesOf(plain.length));
        RecordHeader.write(sealed, key, number, number, plain);
        return sealed.array();
    }

    /// Returns the offset at which a backup begins in these bytes; -1 if none does.
    public static int start(byte[] bytes) {
        byte[] about = FileHeader.about(FileHeader.Kind.BACKUP, 0, 0);
        // The magic and the high byte of the format, a zero, which no typed text has.
        return new String(bytes, StandardCharsets.ISO_8859_1)
                .indexOf(new String(about, 0, Long.BYTES + 1, StandardCharsets.ISO_8859_1));
    }

    /// Returns whether these bytes have the beginning of a backup that was converted to UTF-16.
    public static boolean isReencoded(byte[] bytes) {
        return start(new String(bytes, StandardCharsets.UTF_16LE)
                .getBytes(StandardCharsets.ISO_8859_1)) >= 0;
    }

    /// Opens the file at `place`, which begins with `head`, with the first passphrase that fits.
    ///
    /// @throws IOException with a one-sentence message if no passphrase fits or the header is
    /// damaged or of another version
    public static Opened read(String place, byte[] head, List<String> passphrases)
            throws IOException {
        try {
            FileHeader header = FileHeader.decode(FileHeader.Kind.BACKUP, place, head);
            for (String passphrase : passphrases) {
                Optional<Seal.FileKey> key = seal(passphrase, header.salt()).key(header);
                if (key.isPresent()) {
                    return new Opened(place, key.get(), passphrase);
                }
            }
            throw new IOException("this is not the passphrase or unlock key of " + place);
        } catch (CorruptLogException damaged) {
            throw new IOException(damaged.damage, damaged);
        }
    }

    private static Seal seal(String passphrase, byte[] salt) {
        try {
            byte[] dataKey = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(
                    new PBEKeySpec(passphrase.toCharArray(), salt, ITERATIONS,
                            Seal.KEY_BYTES * Byte.SIZE)).getEncoded();
            return new Seal(dataKey, () -> {
                throw new Invariant.Violation("the salt of a backup is drawn before its key");
            });
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java has no PBKDF2", missing);
        }
    }
}
