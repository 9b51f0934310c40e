package sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import swarm.runtime.IoAction;

/// Runs work with a simulated disk. A failure is unchecked, and ends the process ([SimProcess]).
public final class Io {
    public interface Call<T> {
        T run() throws IOException;
    }

    private Io() { }

    public static <T> T call(Call<T> call) {
        try {
            return call.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void run(IoAction action) {
        call(() -> {
            action.run();
            return action;
        });
    }
}
