package swarm.runtime;

import java.io.IOException;

/// Work with a disk or a connection that has a result, and may fail.
public interface IoSupplier<T> {
    T get() throws IOException;
}
