package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import swarm.runtime.Invariant;

/// Encryption at rest: one data key, from which a separate key is derived for every file.
///
/// A file's key is HKDF-SHA256(data key, the file's salt), and the nonce of a record is its
/// number in the file. No file is appended to after it was closed or after a crash. Therefore
/// no nonce is used twice with one key, and no counter has to be stored. ChaCha20 is used
/// instead of AES because it is three times as fast in a JVM that has just started, and a
/// start reads a whole segment.
///
/// `StateDir` stores the data key; `RecordHeader` seals the records.
///
/// Invariants: random numbers are used only for salts, one for each new file.
/// Source: RFC 5869 (HKDF), RFC 8439 §2.8 (AEAD; §4: unique nonces), swarm-state(5).
public final class Seal {
    /// Size of a data key in bytes.
    public static final int KEY_BYTES = 32;

    /// Bytes that sealing adds: the authentication tag.
    static final int TAG_BYTES = 16;

    private static final int NONCE_BYTES = 12;

    private final byte[] dataKeys;
    private final RandomGenerator random;

    /// Seals with the first of the `dataKeys`, and opens with any. Salts come from `random`, which
    /// is a SecureRandom in a daemon.
    public Seal(byte[] dataKeys, RandomGenerator random) {
        Invariant.check(areKeys(dataKeys), "a data key has 32 bytes: {} bytes of keys",
                dataKeys.length);
        this.dataKeys = dataKeys.clone();
        this.random = random;
    }

    static boolean areKeys(byte[] bytes) {
        return bytes.length > 0 && bytes.length % KEY_BYTES == 0;
    }

    /// Returns the key of a new file, with a new salt.
    FileKey begin(FileHeader.Kind kind, int fileBytes, long number) {
        byte[] salt = new byte[FileHeader.SALT_BYTES];
        random.nextBytes(salt);
        return begin(kind, fileBytes, number, salt);
    }

    /// Returns the key of a new file with this salt.
    FileKey begin(FileHeader.Kind kind, int fileBytes, long number, byte[] salt) {
        byte[] derived = derive(0, salt, FileHeader.about(kind, fileBytes, number));
        return new FileKey(
                new FileHeader(kind, fileBytes, number, salt, check(derived)), derived);
    }

    /// Returns the key of the file at `place`, which begins with these bytes.
    FileKey open(FileHeader.Kind kind, String place, byte[] bytes) throws CorruptLogException {
        return key(FileHeader.decode(kind, place, bytes))
                .orElseThrow(() -> new CorruptLogException(place,
                "it was sealed with another data key than this node's"));
    }

    /// Returns the key of the file with this header; empty if another data key sealed the file.
    Optional<FileKey> key(FileHeader header) {
        for (int at = 0; at < dataKeys.length; at += KEY_BYTES) {
            byte[] derived = derive(at, header.salt(), header.about());
            if (Arrays.equals(check(derived), header.keyCheck())) {
                return Optional.of(new FileKey(header, derived));
            }
        }
        return Optional.empty();
    }

    /// Whether the file with this header was sealed with the first data key.
    boolean isCurrent(FileHeader header) {
        return Arrays.equals(check(derive(0, header.salt(), header.about())), header.keyCheck());
    }

    /// Seals a finished file with the first data key, if it has another; returns whether it had.
    /// Each record keeps its place. The copy is written as `aside`, and then replaces the file.
    boolean renew(Disk disk, FileHeader.Kind kind, String name, String aside) throws IOException {
        String place = disk.pathOf(name);
        try (Disk.DiskFile file = disk.open(name)) {
            if (isCurrent(FileHeader.decode(kind, place, file.read(0, FileHeader.BYTES)))) {
                return false;
            }
        }
        byte[] bytes = disk.read(name);
        sealAgain(open(kind, place, bytes), place, bytes);
        Disk.DiskFile copy = disk.create(aside);
        try (copy) {
            for (int at = 0; at < bytes.length; at += PreparedSegment.SLICE_BYTES) {
                copy.write(at, ByteBuffer.wrap(bytes, at,
                        Math.min(PreparedSegment.SLICE_BYTES, bytes.length - at)).slice());
            }
            copy.sync();
        } catch (IOException failure) {
            disk.delete(aside);
            throw failure;
        }
        disk.rename(aside, name);
        disk.syncDirectory();
        return true;
    }

    private void sealAgain(FileKey old, String place, byte[] bytes) throws CorruptLogException {
        FileKey key = begin(old.header.kind(), old.header.fileBytes(), old.header.number());
        ByteBuffer out = ByteBuffer.wrap(bytes).put(key.header.encode());
        for (var next = RecordHeader.at(bytes, out.position()); next.isPresent();
                next = RecordHeader.at(bytes, out.position())) {
            byte[] plain = next.get().plain(old, bytes, out.position()).orElseThrow(
                    () -> new CorruptLogException(place, out.position(), "a record is damaged"));
            RecordHeader.write(out, key, next.get().number(), next.get().batch(), plain);
        }
    }

    private static byte[] check(byte[] derived) {
        return Arrays.copyOfRange(derived, KEY_BYTES, derived.length);
    }

    private byte[] derive(int keyAt, byte[] salt, byte[] about) {
        byte[] dataKey = Arrays.copyOfRange(dataKeys, keyAt, keyAt + KEY_BYTES);
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(
                    HKDFParameterSpec.ofExtract().addIKM(dataKey).addSalt(salt)
                    .thenExpand(about, KEY_BYTES + FileHeader.CHECK_BYTES));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java has no HKDF-SHA256", missing);
        }
    }

    /// The key of one file. Used by one thread at a time.
    static final class FileKey {
        private final FileHeader header;
        private final SecretKeySpec key;
        private final Cipher cipher;

        private FileKey(FileHeader header, byte[] derived) {
            this.header = header;
            this.key = new SecretKeySpec(derived, 0, KEY_BYTES, "ChaCha20");
            try {
                this.cipher = Cipher.getInstance("ChaCha20-Poly1305");
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this Java has no ChaCha20-Poly1305", missing);
            }
        }

        FileHeader header() {
            return header;
        }

        /// Seals record `number`. `open` is authenticated but not encrypted.
        byte[] seal(int number, byte[] open, byte[] plain) {
            try {
                cipher.init(Cipher.ENCRYPT_MODE, key, nonce(number));
                cipher.updateAAD(open);
                return cipher.doFinal(plain);
            } catch (GeneralSecurityException bug) {
                throw new IllegalStateException("sealing failed", bug);
            }
        }

        /// Decrypts record `number`. Returns empty if this key did not seal
        /// these bytes as that record.
        Optional<byte[]> unseal(int number, byte[] open, byte[] sealed) {
            try {
                cipher.init(Cipher.DECRYPT_MODE, key, nonce(number));
                cipher.updateAAD(open);
                return Optional.of(cipher.doFinal(sealed));
            } catch (AEADBadTagException forged) {
                return Optional.empty();
            } catch (GeneralSecurityException bug) {
                throw new IllegalStateException("unsealing failed", bug);
            }
        }

        private static IvParameterSpec nonce(int number) {
            byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                    .putInt(NONCE_BYTES - Integer.BYTES, number).array();
            return new IvParameterSpec(nonce);
        }
    }
}
