package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeSet;
import swarm.http.ClientResponse;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.Timeouts;
import swarm.io.engine.LogFrame;
import swarm.runtime.Time;

/// Connects the client of `service run` to the standard streams of its container, which is started
/// only after that. The body of the client's request is the input, and the body of the response is
/// the output, as [LogFrame]s. Both are sent in chunks, so a cut cannot be taken for the end.
///
/// The output passes through a [Spool], because the engine drops what it cannot deliver within two
/// seconds of a container's exit. (moby daemon/monitor.go, handleContainerExit)
public final class Attachments {
    /// A command may be silent for any time.
    private static final Timeouts STREAM = new Timeouts(2_000, 120_000, 0);
    /// How long a start waits for the client before the agent asks again, or stops the task.
    private static final long START_WAIT_MS = 500;

    private final DockerApi api;
    private final Path spools;
    /// The ids of the containers whose output is being received. Guarded by this.
    private final TreeSet<String> attached = new TreeSet<>();

    Attachments(DockerApi api, Path spools) {
        this.api = api;
        this.spools = spools;
    }

    /// Serves a client until the end of the container's output.
    public void serve(Exchange exchange, String id) throws IOException {
        try (Spool spool = new Spool(spools)) {
            ClientResponse streams = post(id, "attach?stream=1&stdin=1&stdout=1&stderr=1");
            Thread.ofPlatform().daemon().name("run-output")
                    .start(() -> receive(id, streams, spool));
            OutputStream client = exchange.stream(200, Headers.NONE);
            exchange.inBackground(() -> passInput(exchange.body(), streams));
            spool.transferTo(client);
        }
    }

    /// Returns whether a container may be started, after a short wait for its client.
    synchronized boolean await(String id) {
        return Time.await(this, Time.now() + START_WAIT_MS, () -> attached.contains(id));
    }

    private synchronized void onAttached(String id) {
        attached.add(id);
        notifyAll();
    }

    private synchronized void onDetached(String id) {
        attached.remove(id);
    }

    /// An input that breaks off gets no end, because the command would take its part for the whole.
    private static void passInput(InputStream input, ClientResponse streams) throws IOException {
        int first = -1;
        try {
            first = input.read();
        } finally {
            if (first < 0) {
                streams.shutdownOutput();
            }
        }
        if (first >= 0) {
            streams.output().write(first);
            input.transferTo(streams.output());
            streams.shutdownOutput();
        }
    }

    /// The streams also end if the engine is killed. Only its report of the exit proves them whole.
    private void receive(String id, ClientResponse streams, Spool spool) {
        try (streams; ClientResponse exit = post(id, "wait?condition=next-exit")) {
            onAttached(id);
            if (copy(streams, spool)) {
                exit.transferTo(OutputStream.nullOutputStream());
                spool.finish(new byte[0]);
            }
        } catch (IOException lost) {
            spool.finish(LogFrame.error("the engine was lost: " + lost.getMessage()).bytes());
        } finally {
            onDetached(id);
        }
    }

    /// Returns whether the spool has taken all output. Otherwise the rest is dropped, since closing
    /// the streams would end the command's input.
    private boolean copy(ClientResponse streams, Spool spool) throws IOException {
        for (Optional<LogFrame> frame = next(streams); frame.isPresent(); frame = next(streams)) {
            try {
                spool.put(frame.get().bytes());
            } catch (IOException fullOrClosed) {
                spool.finish(LogFrame.error(String.valueOf(fullOrClosed.getMessage())).bytes());
                streams.transferTo(OutputStream.nullOutputStream());
                return false;
            }
        }
        return true;
    }

    /// The engine resets a connection with unread input. A unix socket has delivered all by then.
    private Optional<LogFrame> next(ClientResponse streams) throws IOException {
        try {
            return LogFrame.read(streams);
        } catch (SocketException reset) {
            if (api.endpoint.unix()) {
                return Optional.empty();
            }
            throw reset;
        }
    }

    private ClientResponse post(String id, String operation) throws IOException {
        ClientResponse answer = api.send(STREAM, "POST", "/containers/" + id + "/" + operation);
        if (answer.status() != 200) {
            throw new IOException(EngineResponse.by(answer).message());
        }
        return answer;
    }
}
