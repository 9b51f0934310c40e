package swarm.io.engine.process;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.io.engine.ClientInput;
import swarm.io.engine.LogFrame;
import swarm.runtime.Time;

/// Connects the client of `service run` to a task whose `script` was started with a pipe as its
/// input. The output is read from the task's files, so a slow client delays nothing.
record ProcessStreams(ProcessContainer task, Process script) {
    private static final long FOLLOW_MS = 10;
    private static final int PART_BYTES = 64 << 10;

    /// Serves the client until the end of the output.
    void serve(Exchange exchange) throws IOException {
        OutputStream client = exchange.stream(200, Headers.NONE);
        exchange.inBackground(() -> passInput(exchange.body()));
        try (InputStream out = open("out"); InputStream err = open("err")) {
            boolean hasEnded = false;
            while (!hasEnded) {
                Time.pause(FOLLOW_MS);
                hasEnded = !script.isAlive();
                copy(out, LogFrame.STDOUT, client);
                copy(err, LogFrame.STDERR, client);
            }
        }
    }

    private void passInput(InputStream input) throws IOException {
        if (ClientInput.pass(input, script.getOutputStream())) {
            script.getOutputStream().close();
        } else {
            task.signal(ProcessContainer.KILL);
        }
    }

    private InputStream open(String name) throws IOException {
        return Files.newInputStream(Files.write(task.file(name), new byte[0], CREATE, APPEND));
    }

    private static void copy(InputStream file, int stream, OutputStream client) throws IOException {
        for (byte[] part = file.readNBytes(PART_BYTES); part.length > 0;
                part = file.readNBytes(PART_BYTES)) {
            client.write(new LogFrame(stream, part).bytes());
        }
    }
}
