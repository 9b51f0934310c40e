package swarm.cli.host;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import swarm.cli.command.Passphrase;

/// Reads a token, key or passphrase as one line of bytes. A terminal does not show what is typed.
///
/// An edge. It runs `stty`, because the JDK's console decodes by the locale, and exists only if
/// standard output is a terminal too.
final class SecretInput {
    private SecretInput() {
    }

    /// Reads a line from `in`, the stream of `device`. If the device is a terminal, `show` gets the
    /// prompt. Otherwise the result includes the blank lines before that line.
    static byte[] read(Redirect device, InputStream in, String prompt, Consumer<String> show)
            throws IOException {
        Optional<String> settings = stty(device, "-g");
        if (settings.isEmpty()) {
            return Passphrase.throughFirstText(in);
        }
        Runnable restore = () -> stty(device, settings.get());
        // For an interrupt. A command that finishes halts, and runs no hooks.
        Runtime.getRuntime().addShutdownHook(new Thread(restore));
        try {
            stty(device, "-echo");
            show.accept(prompt);
            return Passphrase.line(in);
        } finally {
            restore.run();
            show.accept("\n");
        }
    }

    /// Returns the output of `stty`; empty if the device is not a terminal.
    static Optional<String> stty(Redirect device, String argument) {
        try {
            Process stty = new ProcessBuilder("stty", argument).redirectInput(device)
                    .redirectError(Redirect.DISCARD).start();
            String out = new String(stty.getInputStream().readAllBytes(),
                    StandardCharsets.US_ASCII).strip();
            return stty.onExit().join().exitValue() == 0 ? Optional.of(out) : Optional.empty();
        } catch (IOException noTerminal) {
            return Optional.empty();
        }
    }
}
