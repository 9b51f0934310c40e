package swarm.cli.host;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import swarm.http.HttpClient;

/// The body of a request that is read from a stream. It keeps the stream's failure, which would
/// otherwise be reported as one of the connection.
final class Upload implements HttpClient.Parts {
    private static final int PART_BYTES = 64 << 10;

    private final InputStream source;
    /// Empty while the stream has not failed.
    private Optional<IOException> failure = Optional.empty();

    Upload(InputStream source) {
        this.source = source;
    }

    @Override public byte[] next() throws IOException {
        try {
            return source.readNBytes(PART_BYTES);
        } catch (IOException e) {
            failure = Optional.of(e);
            throw e;
        }
    }

    /// Throws the failure of the stream, if it has failed.
    void throwFailure() throws IOException {
        if (failure.isPresent()) {
            throw failure.get();
        }
    }
}
