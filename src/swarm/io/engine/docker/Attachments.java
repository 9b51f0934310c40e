package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.http.ClientResponse;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.http.Timeouts;
import swarm.io.disk.Directories;
import swarm.io.engine.ClientInput;
import swarm.io.engine.LogFrame;
import swarm.runtime.Time;

/// Connects the client of `service run` to the standard streams of its container, which is started
/// only after that. The body of the client's request is the input, and the body of the response is
/// the output, as [LogFrame]s. Both are sent in chunks, so a cut cannot be taken for the end.
///
/// The output passes through a [Spool], because the engine drops what it cannot deliver within two
/// seconds of a container's exit. (moby daemon/monitor.go, handleContainerExit)
/// The spool lasts as long as the container, so a client can resume the output, but not the input.
public final class Attachments {
    /// A command may be silent for any time.
    private static final Timeouts STREAM = new Timeouts(2_000, 120_000, 0);
    /// How long a start waits for the client before the agent asks again, or stops the task.
    private static final long START_WAIT_MS = 500;

    private final DockerApi api;
    private final Path spools;
    /// The spools that are being written, by the ids of their containers. Guarded by this.
    private final TreeMap<String, Spool> attached = new TreeMap<>();
    /// Those of these containers whose input has not reached its end. Guarded by this.
    private final TreeSet<String> reading = new TreeSet<>();

    Attachments(DockerApi api, Path spools) {
        this.api = api;
        this.spools = spools;
    }

    /// Serves a client until the end of the container's output.
    public void serve(Exchange exchange, String id) throws IOException {
        Files.createDirectories(spools, Directories.OWNER_ONLY);
        Spool spool = new Spool(Files.createDirectory(spools.resolve(id)));
        ClientResponse streams = post(id, "attach?stream=1&stdin=1&stdout=1&stderr=1");
        ClientResponse exit;
        try {
            exit = post(id, "wait?condition=next-exit");
        } catch (IOException lost) {
            streams.close();
            throw lost;
        }
        onAttached(id, spool);
        Thread.ofPlatform().daemon().name("run-output").start(() -> {
            spool.finish(receive(streams, exit, spool));
            onDetached(id);
        });
        OutputStream client = exchange.stream(200, Headers.NONE);
        exchange.inBackground(() -> passInput(id, exchange.body(), streams));
        spool.transferTo(client, 0);
    }

    /// Serves the rest of the output to a client that has received this many bytes of it.
    public void resume(Exchange exchange, String id, long from) throws IOException {
        Spool spool = resumable(id);
        String loss = spool.lossFrom(from);
        if (!loss.isEmpty()) {
            throw new HttpException(410, loss);
        }
        spool.transferTo(exchange.stream(200, Headers.NONE), from);
    }

    /// Returns whether a container may be started, after a short wait for its client.
    synchronized boolean await(String id) {
        return Time.await(this, Time.now() + START_WAIT_MS, () -> attached.containsKey(id));
    }

    /// Deletes the spools of the containers that were removed.
    void sweep() throws IOException {
        if (Files.exists(spools)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(spools)) {
                for (Path dir : all) {
                    if (api.ask("/containers/" + dir.getFileName() + "/json").status() == 404) {
                        Directories.delete(dir);
                    }
                }
            }
        }
    }

    private synchronized Spool resumable(String id) throws IOException {
        if (reading.contains(id)) {
            throw new HttpException(409, ClientInput.CUT);
        }
        return attached.containsKey(id) ? attached.get(id) : Spool.ended(spools.resolve(id));
    }

    private synchronized void onAttached(String id, Spool spool) {
        attached.put(id, spool);
        reading.add(id);
        notifyAll();
    }

    private synchronized void onInputEnded(String id) {
        reading.remove(id);
    }

    private synchronized void onDetached(String id) {
        attached.remove(id);
        reading.remove(id);
    }

    private void passInput(String id, InputStream input, ClientResponse streams)
            throws IOException {
        if (ClientInput.pass(input, streams.output())) {
            onInputEnded(id);
            streams.shutdownOutput();
        } else if (onInputCut(id)) {
            api.call(STREAM, "POST", "/containers/" + id + "/stop");
        }
    }

    /// Returns whether the command may still run.
    private synchronized boolean onInputCut(String id) {
        Optional<Spool> spool = Optional.ofNullable(attached.get(id));
        spool.ifPresent(its -> its.finish(ClientInput.CUT));
        return spool.isPresent();
    }

    /// Fills the spool, and returns why output is lost; "" if none is. The streams also end if the
    /// engine is killed. Only its report of the exit proves them whole.
    private String receive(ClientResponse streams, ClientResponse exit, Spool spool) {
        try (streams; exit) {
            copy(streams, spool);
            exit.transferTo(OutputStream.nullOutputStream());
            return "";
        } catch (IOException lost) {
            return "the engine was lost: " + lost.getMessage();
        }
    }

    /// Output that the spool refuses is dropped, since closing the streams would end the input.
    private void copy(ClientResponse streams, Spool spool) throws IOException {
        for (Optional<LogFrame> frame = next(streams); frame.isPresent(); frame = next(streams)) {
            try {
                spool.put(frame.get().bytes());
            } catch (IOException full) {
                spool.finish(String.valueOf(full.getMessage()));
                streams.transferTo(OutputStream.nullOutputStream());
            }
        }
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
