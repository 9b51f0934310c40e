package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Autolock: encrypts the node's two keys in one file that only the swarm's unlock key opens.
///
/// `locked.keys` has the data key and the node's own key, wrapped. Their own files are deleted, and
/// after an unlock the process reads the keys from memory. Locking puts a new data key in front of
/// the old ones, which were on the disk in clear. These are kept, so no crash can leave a file
/// without its key; they open nothing once all files are sealed again ([Seal#renew]). The
/// node is locked if `locked.keys` exists and a key's own file does not.
///
/// The swarm's unlock key is stored in `Cluster`.
///
/// Threads: used by one thread at a time, like the keys.
/// Invariants: at every moment each key is on the disk, in its own file or in `locked.keys`.
/// Source: RFC 5649 (AES key wrap with padding), swarm-state(5).
public final class AutoLock {
    static final String FILE = "locked.keys";
    static final String DATA_KEY = "data.key";
    static final String NODE_KEY = "node.key";
    /// Initial value of the key wrap. It shows whether an unlock key is the
    /// right one (RFC 5649 §3).
    private static final IvParameterSpec CHECK =
            new IvParameterSpec(HexFormat.of().parseHex("a65959a6"));

    private final StateFiles files;
    /// Both keys, the data key first. Empty if the node has no lock, or is still locked.
    private byte[] keys = {};
    /// The unlock key of the file. Empty in the same cases.
    private byte[] unlockKey = {};
    /// The number of data keys that this process has drawn.
    private int rotations;

    AutoLock(StateFiles files) {
        this.files = files;
    }

    /// Whether the node needs an unlock key to continue. If the keys' own files exist too, a crash
    /// has interrupted locking or unlocking, and the locked file is deleted.
    public boolean locked() throws IOException {
        if (keys.length == 0 && files.read(DATA_KEY).isPresent()
                && files.read(NODE_KEY).isPresent()) {
            files.remove(FILE);
        }
        return keys.length == 0 && files.read(FILE).isPresent();
    }

    /// Decrypts the keys into memory. Returns false if this is not the right unlock key.
    public boolean unlock(byte[] with) throws IOException {
        byte[] wrapped = files.read(FILE).orElseThrow();
        try {
            hold(cipher(Cipher.UNWRAP_MODE, with).unwrap(wrapped, "", Cipher.SECRET_KEY)
                    .getEncoded(), with);
            return true;
        } catch (GeneralSecurityException wrong) {
            return false;
        }
    }

    /// Adopts the swarm's unlock key. From now on a start requires it, or no
    /// key if the swarm has none.
    public void follow(Optional<byte[]> swarms, RandomGenerator random) throws IOException {
        if (swarms.isEmpty()) {
            open(DATA_KEY, NODE_KEY);
        } else if (!Arrays.equals(swarms.get(), unlockKey)) {
            byte[] old =
                    joined(files.read(DATA_KEY).orElseThrow(), files.read(NODE_KEY).orElseThrow());
            byte[] drawn = new byte[unlockKey.length == 0 ? Seal.KEY_BYTES : 0];
            random.nextBytes(drawn);
            byte[] both = joined(drawn, old);
            try {
                files.replace(FILE, cipher(Cipher.WRAP_MODE, swarms.get())
                        .wrap(new SecretKeySpec(both, "")));
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this Java has no AES key wrap", missing);
            }
            // The new key must not be used while a start may still take the keys' own files.
            keys = old;
            hold(both, swarms.get());
            rotations += drawn.length / Seal.KEY_BYTES;
        }
    }

    /// Returns a number that grows with each new data key.
    public int rotations() {
        return rotations;
    }

    private static byte[] joined(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }

    /// Keeps the keys in memory and in the locked file, and deletes their own files.
    /// If this fails, `follow` repeats it.
    private void hold(byte[] both, byte[] with) throws IOException {
        files.remove(DATA_KEY);
        files.remove(NODE_KEY);
        keys = both;
        unlockKey = with;
    }

    /// Writes the named keys to their own files again, and deletes
    /// `locked.keys` with any other key.
    void open(String... names) throws IOException {
        if (keys.length > 0) {
            for (String name : names) {
                files.replace(name, key(name).orElseThrow());
            }
            files.remove(FILE);
            keys = new byte[0];
            unlockKey = new byte[0];
        }
    }

    /// Returns a key that is held in memory.
    Optional<byte[]> key(String name) {
        return keys.length == 0 ? Optional.empty() : switch (name) {
            case DATA_KEY -> Optional.of(Arrays.copyOf(keys, nodeKeyAt()));
            case NODE_KEY -> Optional.of(Arrays.copyOfRange(keys, nodeKeyAt(), keys.length));
            default -> Optional.empty();
        };
    }

    /// The node's key is in PEM, and follows at least one data key.
    private int nodeKeyAt() {
        return Math.max(Seal.KEY_BYTES,
                new String(keys, StandardCharsets.ISO_8859_1).indexOf("-----BEGIN"));
    }

    private static Cipher cipher(int mode, byte[] key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/KWP/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), CHECK);
        return cipher;
    }
}
