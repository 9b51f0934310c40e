package swarm.io.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Small files that are replaced as a whole. A reader has either the old bytes or the new
/// ones, also after a crash.
///
/// A file is written under a temporary name, synced and renamed, and then the directory is synced.
/// `StateDir` and the node define the names and contents. Some files are keys, which may be locked;
/// after an unlock they are read like any other file (`AutoLock`).
///
/// Source: rename(2), fsync(2); F38 in test/FAULTS.md.
public final class StateFiles {
    private static final String ASIDE = ".tmp";

    private final Disk disk;
    private final AutoLock lock = new AutoLock(this);

    public StateFiles(Disk disk) {
        this.disk = disk;
    }

    /// Returns the lock of the keys among these files.
    public AutoLock lock() {
        return lock;
    }

    /// Returns the bytes of a file, if it exists.
    public Optional<byte[]> read(String name) throws IOException {
        Optional<byte[]> key = lock.key(name);
        return key.isPresent() || !disk.list().contains(name) ? key
                : Optional.of(disk.read(name));
    }

    /// Replaces the content of a file by `bytes`, durably.
    public void replace(String name, byte[] bytes) throws IOException {
        String aside = name + ASIDE;
        try (Disk.DiskFile file = disk.create(aside)) {
            file.write(0, ByteBuffer.wrap(bytes));
            file.sync();
        }
        disk.rename(aside, name);
        disk.syncDirectory();
    }

    /// Adds bytes to an existing file, durably. A crash may leave a part of them.
    public void append(String name, byte[] bytes) throws IOException {
        try (Disk.DiskFile file = disk.open(name)) {
            file.write(file.size(), ByteBuffer.wrap(bytes));
            file.sync();
        }
    }

    /// Deletes the rest of an interrupted replacement of a file.
    public void removeUnfinished(String name) throws IOException {
        remove(name + ASIDE);
    }

    /// Deletes a file durably, if it exists, together with the rest of an interrupted replacement.
    public void remove(String name) throws IOException {
        List<String> there = new ArrayList<>(disk.list());
        there.retainAll(List.of(name, name + ASIDE));
        for (String each : there) {
            disk.delete(each);
        }
        if (!there.isEmpty()) {
            disk.syncDirectory();
        }
    }
}
