package swarm.runtime;

import java.io.IOException;

/// Takes a value to a disk or a connection, which may fail.
public interface IoConsumer<T> {
    void accept(T value) throws IOException;
}
