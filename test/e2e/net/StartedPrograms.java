package e2e.net;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import swarm.runtime.IoAction;

/// Traces the programs that `Subprocess` starts in this JVM. Its shell must run already.
final class StartedPrograms {
    private StartedPrograms() { }

    /// Returns a line for each program that starts during the action. `file` gets the trace.
    static List<String> during(Path file, IoAction action) throws IOException {
        List<String> command = new ArrayList<>(List.of("strace", "-f", "-e", "trace=execve", "-e",
                "signal=none", "-o", file.toString()));
        List<ProcessHandle> shells = ProcessHandle.current().children()
                .filter(child -> child.info().command().orElse("").endsWith("sh")).toList();
        shells.forEach(shell -> command.addAll(List.of("-p", "" + shell.pid())));
        Path errors = Path.of(file + ".err");
        Process strace = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        try {
            Lab.await("strace has attached", () -> Files.readAllLines(errors).stream()
                    .filter(line -> line.endsWith("attached")).count() >= shells.size());
            action.run();
        } finally {
            strace.destroy();
            strace.onExit().join();
        }
        return Files.readAllLines(file).stream().filter(line -> line.contains("execve(")).toList();
    }
}
