package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// What the system's programs print, and what happens if they hang.
class SubprocessTest {
    @Test void warningsAreNeitherOutputNorTheCauseOfAFailure() throws IOException {
        Subprocess.Result done = Subprocess.run("", 60, "sh", "-c",
                "printf -- '-A INPUT'; printf '# Warning\\nno such table\\n' >&2; echo; exit 1");
        assertEquals("-A INPUT", done.output());
        assertEquals("cannot read: no such table",
                assertThrows(IOException.class, () -> done.orFail("cannot read")).getMessage());
    }

    @Test void causeOnTheLineAfterTheProgramsNameIsReported() {
        Subprocess.Result done = new Subprocess.Result(false, "",
                "iptables-restore v1.8.9 (nf_tables): "
                + "\nline 2: CHAIN_DEL failed (Device or resource busy): chain b\nline 3: more");
        assertEquals("cannot write: iptables-restore v1.8.9 (nf_tables): line 2: CHAIN_DEL failed "
                + "(Device or resource busy): chain b",
                assertThrows(IOException.class, () -> done.orFail("cannot write")).getMessage());
    }

    @Test void programThatHangsIsKilledAndNamed() throws Exception {
        assertEquals("sleep did not end within 1 s and was killed",
                assertThrows(IOException.class,
                        () -> Subprocess.run("", 1, "sleep", "100")).getMessage());
        for (ProcessHandle child : ProcessHandle.current().descendants().filter(each ->
                each.info().commandLine().orElse("").endsWith("sleep 100")).toList()) {
            child.onExit().get(60, TimeUnit.SECONDS);
        }
    }

    @Test void programIsKilledIfItsCallerIsInterrupted() throws Exception {
        Thread caller = Thread.ofPlatform().start(() ->
                assertThrows(IOException.class, () -> Subprocess.run("", 600, "sleep", "600")));
        Lab.await("the program runs", () -> isRunning("sleep 600"));
        caller.interrupt();
        Lab.await("the program has ended", () -> !isRunning("sleep 600"));
    }

    private static boolean isRunning(String command) {
        return ProcessHandle.current().descendants()
                .anyMatch(each -> each.info().commandLine().orElse("").endsWith(command));
    }

    @Test void argumentsAndInputAreText() throws IOException {
        String text = "a 'b' \"c\" $HOME `d` $(e) \\0 \\ %s * ; ) }\n#\tf";
        assertEquals(text + "||" + text + "|",
                Subprocess.run("", 60, "printf", "%s|", text, "", text).output());
        assertEquals(text, Subprocess.run(text, 60, "cat").output());
        assertEquals(text.repeat(20_000), Subprocess.run(text.repeat(20_000), 60, "cat").output());
        assertEquals("", Subprocess.run("", 60, "cat").output());
        assertThrows(IOException.class, () -> Subprocess.run("", 60, "echo", "a\0b"));
    }

    @Test void largeInputBypassesTheShellInAPrivateFileThatIsDeleted() throws IOException {
        String[] input = Subprocess.run("x".repeat(200_000), 60, "sh", "-c",
                "stat -L -c '%F %a' /proc/self/fd/0; readlink /proc/self/fd/0").output()
                .split("\n");
        assertEquals("regular file 600", input[0]);
        assertFalse(Files.exists(Path.of(input[1])));
    }

    @Test void programThatIgnoresItsInputKeepsItsStatus() throws IOException {
        assertEquals(Subprocess.Result.NOTHING, Subprocess.run("x".repeat(200_000), 60, "true"));
    }

    @Test void shellIsReusedAndReplacedIfItDies() throws Exception {
        long shell = parent();
        assertNotEquals(ProcessHandle.current().pid(), shell);
        assertEquals(shell, parent());
        ProcessHandle.of(shell).orElseThrow().destroyForcibly();
        assertNotEquals(shell, parent());
        assertThrows(IOException.class, () -> Subprocess.run("", 60, "sh", "-c", "kill -9 $PPID"));
        assertEquals("next", Subprocess.run("", 60, "echo", "next").output());
    }

    private static long parent() throws IOException {
        return Long.parseLong(Subprocess.run("", 60, "sh", "-c", "echo $PPID").output());
    }
}
