package e2e.examples;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import swarm.json.Json;
import swarm.json.JsonException;

/// A Chromium without a window that shows one page. Tests run scripts in the page to look at it.
///
/// It resolves no names, so that it reaches nothing but this machine.
///
/// Source: the Chrome DevTools Protocol, `Runtime.evaluate`.
final class Browser implements AutoCloseable {
    private static final List<String> COMMAND = List.of("chromium", "--headless=new",
            "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking",
            "--disable-component-update", "--disable-sync", "--remote-debugging-port=0",
            "--window-size=1920,1080",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");

    private final Path profile = TempDirectory.make("swb");
    private final HttpClient http = HttpClient.newHttpClient();
    private final LinkedBlockingQueue<String> replies = new LinkedBlockingQueue<>();
    private final Process process;
    private final WebSocket page;

    Browser(String url) throws IOException {
        List<String> command = new ArrayList<>(COMMAND);
        command.add("--user-data-dir=" + profile);
        command.add(url);
        process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(profile.resolve("log").toFile()).start();
        try {
            page = connect(url);
        } catch (IOException | AssertionError failed) {
            end();
            throw failed;
        }
    }

    /// Connects to the page once the browser has written its port to a file and opened the page.
    private WebSocket connect(String url) throws IOException {
        Path port = profile.resolve("DevToolsActivePort");
        Lab.await("the browser listens", () -> Files.exists(port)
                && Files.readString(port).contains("\n"));
        URI list = URI.create("http://127.0.0.1:" + Files.readAllLines(port).getFirst() + "/json");
        StringBuilder found = new StringBuilder();
        Lab.await("the browser shows the page", () -> {
            for (Json target : get(list).asArr()) {
                found.append(target.asObj().str("url").equals(url)
                        ? target.asObj().str("webSocketDebuggerUrl") : "");
            }
            return !found.isEmpty();
        });
        return http.newWebSocketBuilder().buildAsync(URI.create(found.toString()),
                new WebSocket.Listener() {
                    private final StringBuilder message = new StringBuilder();

                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence text,
                            boolean last) {
                        message.append(text);
                        if (last) {
                            replies.add(message.toString());
                            message.setLength(0);
                        }
                        from.request(1);
                        return null;
                    }
                }).join();
    }

    private Json get(URI uri) throws IOException {
        try {
            return Json.parse(http.send(HttpRequest.newBuilder(uri).build(),
                    HttpResponse.BodyHandlers.ofString()).body());
        } catch (InterruptedException | JsonException broken) {
            throw new IOException(broken);
        }
    }

    /// Runs a script in the page and returns its result as text.
    String run(String script) throws IOException {
        page.sendText(Json.obj().with("id", 1).with("method", "Runtime.evaluate").with("params",
                Json.obj().with("expression", "String(" + script + ")")).text(), true).join();
        try {
            String reply = replies.poll(Lab.PATIENCE_S, TimeUnit.SECONDS);
            if (reply == null) {
                throw new AssertionError("the browser does not answer: " + script);
            }
            return Json.parse(reply).asObj().obj("result").obj("result").str("value");
        } catch (InterruptedException | JsonException broken) {
            throw new IOException(broken);
        }
    }

    private void end() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        CommandResult.await(process.destroyForcibly(), Lab.PATIENCE_S);
        http.close();
        TempDirectory.remove(profile);
    }

    @Override
    public void close() throws IOException {
        page.abort();
        end();
    }
}
