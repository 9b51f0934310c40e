package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;
import swarm.core.raft.Entry;
import swarm.core.raft.Message;
import swarm.core.raft.Position;

/// `examples/Minimal.java` stays small, compiles against the jar without a warning, and shows
/// nothing before it is durable. The tour's table leads from its methods to methods that exist.
/// `MinimalSlow` runs it.
class MinimalTest {
    static final Path ROOT = TestPaths.dir().getParent();
    private static final Path SOURCE = ROOT.resolve("examples/Minimal.java");
    private static final int LINES_MAX = 550;
    /// The term in which `leader` wins, and its first session with the other voter.
    private static final long TERM = 2;
    private static final long SESSION = 1;
    /// The index of the first command. The voters and the leader's empty entry precede it.
    private static final long COMMAND = 3;

    /// Has the compiled example. Its parent is asked first, which may have a planted bug.
    private static URLClassLoader loader;

    @BeforeAll static void load(@TempDir Path classes) throws IOException {
        compile(classes);
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()},
                MinimalTest.class.getClassLoader());
    }

    @AfterAll static void unload() throws IOException {
        loader.close();
    }

    @Test void staysSmallWithItsComments() throws IOException {
        int lines = Files.readAllLines(SOURCE).size();
        assertTrue(lines <= LINES_MAX, "lines: " + lines);
    }

    @Test void voteAndAcknowledgementAreSentAfterTheSync() throws Exception {
        MinimalManager follower = new MinimalManager(loader.loadClass("Minimal"));
        Position last = new Position(1, 1);
        assertEquals(List.of("sync", "send"),
                follower.receive(new Message.VoteRequest(TERM, last, true)));
        assertEquals(List.of("sync", "send"), follower.receive(new Message.Append(TERM, SESSION,
                last, 0, List.of(new Entry(2, TERM, Entry.Kind.NOOP, new byte[0])))));
    }

    @Test void commitWaitsForAMajority() throws Exception {
        MinimalManager leader = leader();
        Future<String> answer = waitingCommit(leader);
        leader.receive(new Message.AppendAccepted(TERM, SESSION, COMMAND));
        assertTrue(answer.get().contains("committed"), answer.get());
    }

    @Test void commitOfADeposedLeaderIsRefused() throws Exception {
        MinimalManager leader = leader();
        Future<String> answer = waitingCommit(leader);
        leader.receive(new Message.Heartbeat(TERM + 1, 1, 0));
        Throwable refusal = assertThrows(ExecutionException.class, answer::get).getCause();
        assertEquals("this manager does not lead", refusal.getCause().getMessage());
    }

    private static MinimalManager leader() throws Exception {
        MinimalManager manager = new MinimalManager(loader.loadClass("Minimal"));
        manager.receive(new Message.TimeoutNow(TERM - 1));
        manager.receive(new Message.VoteReply(TERM, true));
        manager.receive(new Message.AppendAccepted(TERM, SESSION, COMMAND - 1));
        return manager;
    }

    private static Future<String> waitingCommit(MinimalManager leader) throws IOException {
        FutureTask<String> answer = new FutureTask<>(leader::commit);
        Thread caller = Thread.ofPlatform().daemon().start(answer);
        Lab.await("commit waits or returns",
                () -> answer.isDone() || caller.getState() == Thread.State.TIMED_WAITING);
        assertFalse(answer.isDone(), "commit has ended while only the leader had the entry");
        return answer;
    }

    /// The second column has `method`, of the example, and the third [Class.method](file).
    @Test void tourLeadsFromItsMethodsToRealOnes() throws IOException {
        String table = Files.readString(ROOT.resolve("src/README.md"))
                .split("## From the small swarm to the real one")[1].split("\n## ")[0];
        List<String> missing = new ArrayList<>();
        List<String[]> rows = table.lines().filter(line -> line.contains("](swarm/"))
                .map(line -> line.split("\\|")).toList();
        for (String[] row : rows) {
            for (var name : Pattern.compile("`(\\w+)`").matcher(row[2]).results().toList()) {
                missing.addAll(lacking(SOURCE, name.group(1)).toList());
            }
            for (var link : Pattern.compile("\\[\\w+[.]?(\\w*)]\\((.*?)\\)").matcher(row[3])
                    .results().toList()) {
                missing.addAll(lacking(ROOT.resolve("src/" + link.group(2)), link.group(1))
                        .toList());
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(rows.size() >= 10, "rows: " + rows.size());
    }

    private static Stream<String> lacking(Path file, String method) throws IOException {
        return Files.readString(file).contains(method.isEmpty() ? "" : " " + method + "(")
                ? Stream.empty() : Stream.of(file.getFileName() + " " + method);
    }

    static void compile(Path classes) {
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, messages, messages,
                "-Xlint:all", "-Werror", "-proc:none", "-cp", TestPaths.jar(),
                "-d", classes.toString(), SOURCE.toString());
        assertEquals(0, status, messages.toString(StandardCharsets.UTF_8));
    }
}
