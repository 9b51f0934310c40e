package swarm.io.transport;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Map;
import java.util.WeakHashMap;
import swarm.core.model.Dependency;

/// Interns the data of secrets and configs, as `String.intern` does for texts. A restore, a forced
/// cluster and an installed snapshot each read a state while the daemon still has its predecessor,
/// and the heap may not hold the data twice.
///
/// Invariants: keeps no data alive, and changes no value.
public final class FileContents {
    /// The data by the id of its object. Guarded by itself.
    private static final Map<String, WeakReference<byte[]>> KNOWN = new WeakHashMap<>();

    private FileContents() { }

    /// Returns an equal object, with the data of an earlier call if that is still in memory.
    public static Dependency intern(Dependency file) {
        synchronized (KNOWN) {
            // The entry is put again, because the earlier key may be collected before this one.
            WeakReference<byte[]> earlier = KNOWN.remove(file.id());
            byte[] known = earlier == null ? null : earlier.get();
            byte[] data = Arrays.equals(known, file.spec().data()) ? known : file.spec().data();
            KNOWN.put(file.id(), new WeakReference<>(data));
            return file.withData(data);
        }
    }
}
