package swarm.cli.host;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.BindException;
import java.net.ConnectException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.GlobalFlags;
import swarm.cli.command.Hints;
import swarm.cli.command.HostNode;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.io.disk.Backup;
import swarm.io.engine.docker.DockerContext;
import swarm.json.Json;
import swarm.node.daemon.Daemon;
import swarm.runtime.Time;

/// The environment of a real call: the daemon's socket, the terminal, files and the clock.
///
/// An edge. All requests of a command use one connection.
public final class HostEnvironment implements Environment {
    /// More than the daemon takes in a request. It ends the reading of an endless device.
    private static final int FILE_BYTES_MAX = 16 << 20;
    /// How long an interrupted command may clean up, if its daemon hangs.
    private static final long CLEANUP_MS = 90_000;
    private static final File TERMINAL = new File("/dev/tty");
    /// How long a wait lasts before a terminal shows its reason.
    private static final long NOTICE_MS = 3_000;
    private static final int STDOUT = 1;
    private static final int STDERR = 2;
    private static final Headers BYTES = Headers.of("Content-Type", "application/octet-stream");

    private final GlobalFlags global;
    /// Unlike System.out and System.err, these report why a write has failed.
    private final FileOutputStream rawOutput = new FileOutputStream(FileDescriptor.out);
    private final FileOutputStream rawError = new FileOutputStream(FileDescriptor.err);
    /// Empty unless standard error is a terminal.
    private final Optional<WaitNotice> notice = isTerminal(STDERR)
            ? Optional.of(new WaitNotice(NOTICE_MS, this::printError)) : Optional.empty();
    /// Whether the command shows its own progress, which a notice would disturb.
    private boolean showsProgress;
    /// The connection. Opened by the first request and kept until the process ends.
    private Optional<HttpClient> http = Optional.empty();
    /// What follows the error of a lost connection, once the command only waits; else empty.
    private String continuing = "";
    /// Whether the command cleans up after an interrupt.
    private boolean cleansUp;
    /// Whether a reader has closed a standard stream.
    private boolean readerLeft;

    public HostEnvironment(GlobalFlags global) {
        this.global = global;
    }

    @Override
    public Answer ask(String method, String target, Json body, Headers headers)
            throws CommandException {
        byte[] bytes = body == Json.NULL ? new byte[0]
                : body.text().getBytes(StandardCharsets.UTF_8);
        Request request = new Request(method, target, bytes.length == 0 ? headers
                : headers.with("Content-Type", "application/json"));
        return send(client -> client.send(request, bytes));
    }

    @Override
    public Answer upload(String target, InputStream body) throws IOException, CommandException {
        Upload parts = new Upload(body);
        try {
            return send(client -> client.send(new Request("POST", target, BYTES), parts));
        } finally {
            parts.throwFailure();
        }
    }

    @Override
    public Answer converse(String target, HttpClient.Parts body) throws CommandException {
        return send(client -> client.converse(new Request("POST", target, BYTES), body));
    }

    /// One of the ways to send a request.
    private interface Call {
        ClientResponse make(HttpClient client) throws IOException;
    }

    private Answer send(Call request) throws CommandException {
        try (Wait _ = showsProgress ? Wait.SILENT
                : waitFor("the daemon's answer; it may need the swarm's leader or the engine")) {
            if (http.isEmpty()) {
                findSocket();
                http = Optional.of(new HttpClient(endpoint(), Timeouts.NONE, 1));
            }
            ClientResponse call = request.make(http.get());
            String stale = call.response().headers().value("Swarm-Stale");
            String wrong = call.response().headers().value("Swarm-Warning");
            return new Answer(call.status(), call,
                    !stale.isEmpty() ? "stale: " + stale : wrong.isEmpty() ? "" : "Warning: "
                    + wrong);
        } catch (ConnectException nobody) {
            throw CommandException.of("Cannot connect to the swarm daemon at " + global.text("host")
                    + whyNot(nobody) + continuing);
        } catch (IOException broken) {
            throw CommandException.of("error during connect: " + broken.getMessage()
                    + (!global.remote() ? "" : endpoint().tls().isEmpty()
                    ? "; if the daemon uses TLS, set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH"
                    : "; if the daemon refuses the certificate, its log says why") + continuing);
        }
    }

    private void findSocket() throws CommandException {
        if (global.namesDirectory()) {
            NamedDaemon.resolve(global);
        }
    }

    private Endpoint endpoint() throws CommandException {
        try {
            return global.remote()
                    ? new DockerContext(System.getenv(), "").host(global.text("host"))
                    : Endpoint.parse(global.text("host"));
        } catch (IOException unusable) {
            throw CommandException.of("error during connect: " + unusable.getMessage());
        }
    }

    /// Returns the end of the message about a failed connection.
    private String whyNot(ConnectException failure) {
        if (global.remote()) {
            String cause = failure.getMessage().substring(failure.getMessage().indexOf(": "));
            if (cause.contains("PKIX path building failed") || cause.contains("does not chain")) {
                return ": its certificate is not signed by ca.pem; check DOCKER_CERT_PATH.";
            }
            return cause + (failure.getCause() instanceof SSLException
                    ? ". Is its certificate valid for this address, and signed by ca.pem?"
                    : ". Is it running with --api-addr?");
        }
        // The JDK reports EACCES as a BindException, also for a connect.
        if (failure.getCause() instanceof BindException) {
            return ": permission denied. Run as root or as a member of the socket's group.";
        }
        if (global.text("host").equals(HostNode.ADDRESS) && exists(HostNode.ENABLED_UNIT)) {
            return ". Is it running? Start it with `systemctl start swarm`; if that fails, see "
                    + "`journalctl -u swarm`.";
        }
        return ". Is it running? Start it with '%1$s init' or '%1$s daemon'."
                .formatted(hints().nodeProgram() + hints().daemon())
                + (global.isBesideHostNode() ? " For this host's own node, use sudo." : "")
                + (env("DOCKER_HOST").startsWith("tcp://")
                ? " For a daemon at DOCKER_HOST, set SWARM_HOST=$DOCKER_HOST." : "");
    }

    /// Writes to a standard stream. If the reader has closed it, that ends the process, or
    /// interrupts a command that cleans up.
    @Override
    public void write(boolean error, byte[] bytes) {
        PrintStream stream = error ? System.err : System.out;
        stream.write(bytes, 0, bytes.length);
        readerLeft |= stream.checkError();
        if (readerLeft && !cleansUp) {
            Runtime.getRuntime().halt(1);
        }
    }

    @Override
    public void writeOrFail(boolean error, byte[] bytes) throws IOException {
        (error ? rawError : rawOutput).write(bytes);
    }

    @Override
    public InputStream input() {
        return StandardInput.open(interactive());
    }

    @Override
    public boolean terminal() {
        return isTerminal(STDOUT);
    }

    private static boolean isTerminal(int descriptor) {
        try {
            String file = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
            return file.startsWith("/dev/pts/") || file.startsWith("/dev/tty");
        } catch (IOException unknown) {
            return false;
        }
    }

    /// Asks `stty`, because the JDK does not tell the size of a terminal.
    @Override
    public int rows() {
        String size = SecretInput.stty(Redirect.from(TERMINAL), "size").orElse("");
        return size.matches("\\d{1,5} \\d+") ? Integer.parseInt(size.split(" ")[0]) : 0;
    }

    @Override
    public boolean interactive() {
        return SecretInput.stty(Redirect.INHERIT, "-g").isPresent();
    }

    @Override
    public byte[] readHidden(String prompt) throws CommandException {
        try {
            return SecretInput.read(Redirect.INHERIT, System.in, prompt, this::prompt);
        } catch (IOException unreadable) {
            throw CommandException.of("read standard input", unreadable);
        }
    }

    @Override
    public byte[] readHiddenFromTerminal(String prompt) throws CommandException {
        try (InputStream in = new FileInputStream(TERMINAL)) {
            return SecretInput.read(Redirect.from(TERMINAL), in, prompt, this::prompt);
        } catch (IOException none) {
            throw CommandException.of("cannot ask for the passphrase: there is no terminal; put "
                    + "it on a line before the backup, or name a file");
        }
    }

    /// Shows a prompt. It stays out of redirected output.
    private void prompt(String text) {
        write(!terminal(), text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Charset localeEncoding() {
        return Charset.forName(System.getProperty("native.encoding"), StandardCharsets.UTF_8);
    }

    @Override
    public void writeBackup(String path, String passphrase, InputStream content)
            throws CommandException {
        try (content) {
            if (path.equals(STANDARD)) {
                Backup.write(rawOutput, passphrase, new SecureRandom(), content);
            } else {
                BackupFile.write(path(path), passphrase, content);
            }
        } catch (IOException failed) {
            throw CommandException.of("write the backup to "
                    + (path.equals(STANDARD) ? "standard output" : path), failed);
        }
    }

    @Override
    public boolean exists(String path) {
        return new File(path).exists();
    }

    @Override
    public boolean mayWrite(String path) {
        return new File(path).canWrite();
    }

    @Override
    public byte[] file(String path) throws CommandException {
        try (InputStream in = open(path)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IOException("it is larger than " + (FILE_BYTES_MAX >> 20) + " MiB");
            }
            return bytes;
        } catch (IOException unreadable) {
            throw CommandException.of("read " + path, unreadable);
        }
    }

    @Override
    public InputStream open(String path) throws CommandException {
        try {
            return path.equals(STANDARD) ? System.in : Files.newInputStream(path(path));
        } catch (IOException unreadable) {
            throw CommandException.of("read " + path, unreadable);
        }
    }

    /// Returns the path of a file. The JDK can name only files whose names the locale can encode.
    private static Path path(String name) throws IOException {
        try {
            return Path.of(name);
        } catch (InvalidPathException unmappable) {
            throw new IOException("the locale lacks characters of this name; set LC_ALL=C.UTF-8",
                    unmappable);
        }
    }

    @Override
    public String env(String name) {
        return Optional.ofNullable(System.getenv(name)).orElse("");
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public ZoneId zone() {
        return ZoneId.systemDefault();
    }

    @Override
    public void pause(long ms) {
        Time.pause(ms);
    }

    @Override
    public Wait waitFor(String awaited) {
        return notice.isPresent() ? notice.get().begin(awaited) : Wait.SILENT;
    }

    /// Prints the text when the JVM is interrupted. A shutdown hook can only print and set the exit
    /// status. A command that finishes normally halts, so this hook does not run then.
    @Override
    public void onInterrupt(String farewell) {
        showsProgress = true;
        continuing = ("\n" + farewell).stripTrailing();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            print(farewell);
            Runtime.getRuntime().halt(0);
        }));
    }

    /// The JVM ends when its hooks have ended, or when the command halts it.
    @Override
    public BooleanSupplier deferInterrupt() {
        Thread hook = new Thread(() -> pause(CLEANUP_MS));
        Runtime.getRuntime().addShutdownHook(hook);
        cleansUp = true;
        return () -> hook.isAlive() || readerLeft;
    }

    @Override
    public Output output(List<String> command, String input) throws CommandException {
        try {
            ArrayList<String> piped = new ArrayList<>(
                    List.of("/bin/sh", "-c", "printf %s \"$0\" | \"$@\"", input));
            piped.addAll(command);
            Process process = new ProcessBuilder(piped).redirectError(Redirect.INHERIT).start();
            byte[] out = process.getInputStream().readNBytes(FILE_BYTES_MAX);
            return new Output(process.onExit().join().exitValue(),
                    new String(out, StandardCharsets.UTF_8));
        } catch (IOException failed) {
            throw CommandException.of("run " + command.getFirst(), failed);
        }
    }

    @Override
    public int runDocker(List<String> words) throws CommandException {
        findSocket();
        return DockerClient.run(global, words);
    }

    @Override
    public int runInstaller(String verb) throws CommandException {
        requireLinux();
        return Installer.run(verb, global, hints());
    }

    @Override
    public void runDaemon(List<String> flags) throws CommandException {
        requireLinux();
        DaemonLauncher.serveUnit(global);
        ArrayList<String> all = new ArrayList<>(global.daemonFlags());
        all.addAll(flags);
        Daemon.main(all.toArray(new String[0]));
    }

    @Override
    public boolean startDaemon() throws CommandException {
        findSocket();
        if (global.remote()) {
            return false;
        }
        requireLinux();
        DaemonLauncher.warningAboutUnit(global).ifPresent(warning -> printError(warning + "\n"));
        try (Wait _ = waitFor("the daemon to start")) {
            return DaemonLauncher.start(global, global.standard(this));
        }
    }

    /// Refuses a system on which no daemon can run. A client of a remote daemon is not refused.
    private static void requireLinux() throws CommandException {
        String system = System.getProperty("sun.arch.data.model", "64") + "-bit "
                + System.getProperty("os.name");
        if (!system.equals("64-bit Linux")) {
            throw CommandException.of("cannot start the daemon: this Java is for " + system
                    + "; use 64-bit Linux, for example in a virtual machine");
        }
    }

    @Override
    public String stopDaemon() throws CommandException {
        if (global.remote()) {
            throw CommandException.of("cannot stop the daemon at " + global.text("host")
                    + "; run the command on that machine");
        }
        if (global.namesHost()) {
            NamedDaemon.resolve(global);
        }
        try (Wait _ = waitFor("the daemon to stop")) {
            return DaemonLauncher.stop(global);
        }
    }

    @Override
    public Hints hints() {
        Invocation invocation = Invocation.ofThisProcess();
        Hints hints = root() ? invocation.forRoot(System.getenv())
                : invocation.forUser(global.fellBack());
        return hints.withElsewhere(System.getProperty("swarm.program.other", hints.program()))
                .withDaemon(global.typedDaemon());
    }

    @Override
    public boolean root() {
        return System.getProperty("user.name", "").equals("root");
    }
}
