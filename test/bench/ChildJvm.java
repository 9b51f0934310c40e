package bench;

import e2e.Lab;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Runs a part of a benchmark in a JVM of its own, and exchanges lines with it.
final class ChildJvm {
    /// The flags for a small heap.
    private static final List<String> JVM = List.of("-XX:+UseSerialGC", "-Xms8m", "-Xmx256m",
            "-XX:MaxHeapFreeRatio=20", "-XX:MinHeapFreeRatio=10", "-XX:-UsePerfData", "-Xss512k");

    private ChildJvm() {
    }

    static Process start(Class<?> program, String... args) throws IOException {
        return start(List.of(), program, args);
    }

    /// Starts a program under another one, such as `nsenter --net=FILE`.
    static Process start(List<String> under, Class<?> program, String... args)
            throws IOException {
        List<String> command = new ArrayList<>(under);
        command.add(Lab.java());
        command.addAll(JVM);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(List.of(args));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    static void send(Process process, String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        process.getOutputStream().flush();
    }

    static String readLine(BufferedReader from) throws IOException {
        String line = from.readLine();
        if (line == null) {
            throw new IOException("a measured process has ended");
        }
        return line;
    }
}
