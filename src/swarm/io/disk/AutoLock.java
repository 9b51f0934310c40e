package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Autolock: encrypts the node's two keys in one file that only the swarm's unlock key opens.
///
/// `locked.keys` has the data key and the node's own key, wrapped. Their own files are deleted, and
/// after an unlock the process reads the keys from memory. Files sealed with the data key do not
/// change: locking, unlocking for good and changing the unlock key only replace small files. The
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
    public void follow(Optional<byte[]> swarms) throws IOException {
        if (swarms.isEmpty()) {
            open(DATA_KEY, NODE_KEY);
        } else if (!Arrays.equals(swarms.get(), unlockKey)) {
            byte[] node = files.read(NODE_KEY).orElseThrow();
            byte[] both = ByteBuffer.allocate(Seal.KEY_BYTES + node.length)
                    .put(files.read(DATA_KEY).orElseThrow()).put(node).array();
            try {
                files.replace(FILE, cipher(Cipher.WRAP_MODE, swarms.get())
                        .wrap(new SecretKeySpec(both, "")));
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this Java has no AES key wrap", missing);
            }
            hold(both, swarms.get());
        }
    }

    /// Keeps the keys in memory and in the locked file, and deletes their own files.
    /// If this fails, `follow` repeats it.
    private void hold(byte[] both, byte[] with) throws IOException {
        keys = both;
        files.remove(DATA_KEY);
        files.remove(NODE_KEY);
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
            case DATA_KEY -> Optional.of(Arrays.copyOf(keys, Seal.KEY_BYTES));
            case NODE_KEY -> Optional.of(Arrays.copyOfRange(keys, Seal.KEY_BYTES, keys.length));
            default -> Optional.empty();
        };
    }

    private static Cipher cipher(int mode, byte[] key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/KWP/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), CHECK);
        return cipher;
    }
}
