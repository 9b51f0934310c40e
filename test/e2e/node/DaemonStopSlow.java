package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// `daemon --stop` ends the daemon of the state directory, and no other process.
class DaemonStopSlow {
    /// Locks the state directory as a daemon does. SIGTERM ends its first thread, but another one
    /// stays for two seconds, as if it waited for a disk, and then writes the file `ended`.
    private static final String SLOW_TO_END = """
            import ctypes, fcntl, os, signal, threading, time
            def end_later():
                time.sleep(2)
                open("ended", "w").close()
                os._exit(0)
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
            lock = open("lock", "w")
            fcntl.lockf(lock, fcntl.LOCK_EX)
            print(os.getpid(), file=lock, flush=True)
            print(flush=True)
            signal.sigwait([signal.SIGTERM])
            threading.Thread(target=end_later).start()
            ctypes.CDLL(None).pthread_exit(None)
            """;

    @Test
    void stopReturnsWhenTheDaemonHasEndedAndItsTasksRunOn() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            lab.init();
            lab.swarm("service", "create", "-d", "--name", "web", "x", "sleep", "1d").ok();
            Lab.await("the task runs", () -> lab.taskPids().size() == 1);
            List<Long> tasks = lab.taskPids();
            ProcessHandle daemon = ProcessHandle.of(lab.backgroundPid()).orElseThrow();
            assertTrue(daemon.info().commandLine().orElseThrow().contains(" -jar "),
                    "the JVM reads the manifest, which allows native calls");
            assertEquals("The daemon of " + lab.state() + " has stopped.",
                    lab.swarm("daemon", "--stop").ok().text());
            assertEquals(Optional.empty(), daemon.info().command());
            assertTrue(ProcessHandle.of(tasks.getFirst()).orElseThrow().isAlive());
            assertTrue(Files.readString(lab.state().resolve("swarm.log")).stripTrailing()
                    .endsWith("swarm daemon stopped"));
            lab.start();
            assertEquals(tasks, lab.taskPids());
        }
    }

    @Test
    void stopWaitsUntilTheLastThreadHasReleasedTheLock() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            Process daemon = new ProcessBuilder("python3", "-c", SLOW_TO_END)
                    .directory(Files.createDirectories(lab.state()).toFile()).start();
            try {
                assertEquals('\n', daemon.getInputStream().read());
                assertEquals("The daemon of " + lab.state() + " has stopped.",
                        lab.swarm("daemon", "--stop").ok().text());
                assertTrue(Files.exists(lab.state().resolve("ended")));
            } finally {
                daemon.destroyForcibly();
            }
        }
    }

    /// The file `lock` still has the process id of a killed daemon, which another process may have.
    @Test
    void withoutADaemonNothingIsStopped() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            String none = "No daemon uses the state directory " + lab.state() + ".";
            assertEquals(none, lab.swarm("daemon", "--stop").ok().text());
            Process other = new ProcessBuilder("sleep", "1d").start();
            try {
                Files.createDirectories(lab.state());
                Files.writeString(lab.state().resolve("lock"), other.pid() + "\n");
                assertEquals(none, lab.swarm("daemon", "--stop").ok().text());
                assertTrue(other.isAlive());
            } finally {
                other.destroyForcibly();
            }
        }
    }
}
