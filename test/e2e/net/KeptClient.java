package e2e.net;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A program that keeps its connection, and prints a line to `log` for each answer.
record KeptClient(Process process, Path log) implements AutoCloseable {
    /// Starts a script after a prefix that leads to a machine or a container.
    static KeptClient start(List<String> on, String script, Path log) throws IOException {
        List<String> words = new ArrayList<>(on);
        words.addAll(List.of("sh", "-c", script));
        return new KeptClient(new ProcessBuilder(words).redirectOutput(log.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start(), log);
    }

    List<String> answers() throws IOException {
        return Files.readAllLines(log);
    }

    /// Waits until each client has got this many further answers.
    static void awaitAnswers(List<KeptClient> clients, int more) throws IOException {
        Map<KeptClient, Integer> wanted = new LinkedHashMap<>();
        for (KeptClient client : clients) {
            wanted.put(client, client.answers().size() + more);
        }
        for (KeptClient client : clients) {
            Lab.await("the client " + client.log.getFileName() + " gets answers",
                    () -> client.answers().size() >= wanted.get(client));
        }
    }

    /// Waits until a client that does not connect again has got an error, or the end of its data.
    void awaitEnd() throws IOException {
        Lab.await("the connection of " + log.getFileName() + " ends", () -> !process.isAlive());
    }

    @Override public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
