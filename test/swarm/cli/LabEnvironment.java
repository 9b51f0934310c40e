package swarm.cli;

import e2e.CommandResult;
import e2e.Lab;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import run.TestPaths;
import swarm.cli.command.Environment;
import swarm.cli.command.GlobalFlags;
import swarm.cli.host.HostEnvironment;
import swarm.cli.host.Invocation;
import swarm.http.HttpClient;

/// Runs a command against a real daemon, in the JVM of the test. A JVM of its own would cost 0.15
/// to 0.5 s of processor time. The environment is the real one, except for what belongs to a
/// process: variables, standard streams and signals.
public final class LabEnvironment implements InvocationHandler {
    /// The variable with the path of the jar as the user has typed it.
    public static final String JAR_NAME = "JAR_NAME";
    /// The commands that need nothing but the daemon's socket and files.
    private static final List<String> CLIENTS = List.of("ca", "config", "join-token", "leave",
            "node", "raft", "secret", "service", "status", "unlock-key", "update");
    /// The commands that also start a daemon if none answers.
    private static final List<String> STARTERS = List.of("init", "join");

    private final GlobalFlags global = new GlobalFlags();
    private final HostEnvironment host = new HostEnvironment(global);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> variables;

    private LabEnvironment(Map<String, String> variables) {
        this.variables = variables;
    }

    /// Returns whether a command can do without a process of its own.
    public static boolean canRun(List<String> words, Lab.Condition daemonAnswers)
            throws IOException {
        return !words.isEmpty() && !words.contains(Environment.STANDARD)
                && (CLIENTS.contains(words.getFirst())
                || STARTERS.contains(words.getFirst()) && daemonAnswers.holds());
    }

    /// Runs a command with these further variables. If it takes too long, the test fails.
    public static CommandResult run(Map<String, String> variables, List<String> words,
            LongSupplier clockNs) {
        LabEnvironment lab = new LabEnvironment(variables);
        FutureTask<CommandResult> command = new FutureTask<>(() -> lab.run(words, clockNs));
        Thread.ofPlatform().daemon().start(command);
        try {
            return command.get(CommandResult.TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            command.cancel(true);
            throw new AssertionError("no result of " + words + "\n" + lab.out + lab.err, e);
        }
    }

    private CommandResult run(List<String> words, LongSupplier clockNs) throws Exception {
        long begunNs = clockNs.getAsLong();
        int status = Cli.run(words, global, (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(), new Class<?>[] {Environment.class}, this));
        closeConnection();
        return new CommandResult(words, status, out.toString(StandardCharsets.UTF_8),
                err.toString(StandardCharsets.UTF_8), (clockNs.getAsLong() - begunNs) / 1_000_000);
    }

    /// Does what the program leaves to the end of its process.
    private void closeConnection() throws Exception {
        Field http = HostEnvironment.class.getDeclaredField("http");
        http.setAccessible(true);
        if (((Optional<?>) http.get(host)).orElse(null) instanceof HttpClient client) {
            client.close();
        }
    }

    @Override public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
        try {
            return switch (method.getName()) {
                case "write", "writeOrFail" -> {
                    ((boolean) args[0] ? err : out).writeBytes((byte[]) args[1]);
                    yield null;
                }
                case "env" -> variables.getOrDefault(args[0], host.env((String) args[0]));
                case "terminal", "interactive", "startDaemon" -> false;
                case "readHidden" -> new byte[0];
                case "open" -> args[0].equals(Environment.STANDARD) ? InputStream.nullInputStream()
                        : host.open((String) args[0]);
                case "input" -> InputStream.nullInputStream();
                case "onInterrupt" -> null;
                case "deferInterrupt" -> (BooleanSupplier) () -> false;
                case "hints" -> Invocation.ofClassPath(
                        variables.getOrDefault(JAR_NAME, TestPaths.jar()))
                        .forRoot(Map.of());
                default -> method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, args)
                        : method.invoke(host, args);
            };
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
