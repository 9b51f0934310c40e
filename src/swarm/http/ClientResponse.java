package swarm.http;

import java.io.IOException;
import java.io.OutputStream;

/// A response whose head was received, with its body as a stream. Closing it returns the connection
/// to the client for the next call if the body was read to its end, and closes the connection
/// otherwise. Closing it from another thread ends a blocked read with an IOException.
public final class ClientResponse extends HttpBody {
    private final HttpClient client;
    private final HttpConnection connection;
    private final Response response;
    /// True after `close`: the connection no longer belongs to this call. Guarded by this.
    private boolean over;

    ClientResponse(HttpClient client, HttpConnection connection, Response response, String method)
            throws IOException {
        super(connection.in, response.length(method));
        this.client = client;
        this.connection = connection;
        this.response = response;
    }

    public Response response() {
        return response;
    }

    public int status() {
        return response.status();
    }

    public HttpBody body() {
        return this;
    }

    /// Returns the sending direction, for a server that has taken over the connection.
    public OutputStream output() {
        return connection.out;
    }

    public void shutdownOutput() throws IOException {
        connection.shutdownOutput();
    }

    @Override
    public synchronized void close() throws IOException {
        if (over) {
            return;
        }
        over = true;
        if (ended() && !untilClose && response.status() != 101
                && !response.headers().lists("Connection", "close")) {
            client.release(connection);
        } else {
            connection.close();
        }
    }
}
