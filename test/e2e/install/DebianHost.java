package e2e.install;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TestNetwork;
import e2e.examples.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import run.TestPaths;

/// A host with Debian 13 and systemd (`debian.sh`), which keeps its files in `dir`.
record DebianHost(TestNetwork net, int number, Path dir) {
    private static final Path ROOT = TestPaths.dir().getParent();
    private static final String SCRIPT = ROOT.resolve("test/e2e/debian.sh").toString();
    /// The hosts have no registry.
    private static final String IMAGE = """
            mkdir -p image/bin; cp busybox image/bin; chroot image /bin/busybox --install -s /bin
            tar -C image -c . | docker import - busybox
            """;

    static boolean isFetched() throws IOException {
        return CommandResult.run("sh", SCRIPT, "fetched").status() == 0;
    }

    /// Returns the README's commands below the comment that begins with these words.
    static String readme(String comment) throws IOException {
        return find("README.md", "# " + comment + ".*?\n(.*?)\n(\n|```)");
    }

    /// Returns the first group of a pattern in a page.
    private static String find(String page, String pattern) throws IOException {
        Matcher found = Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(Files.readString(ROOT.resolve(page)));
        assertTrue(found.find(), page + " has " + pattern);
        return found.group(1);
    }

    /// Starts a new host, installs it as swarm(1) says, and gives it the image `busybox`.
    void installFromClone() throws IOException {
        startWithClone("test");
        String commands = Document.block("man/swarm.1.md", "# In a clone on each host:");
        for (String line : commands.lines().skip(1).toList()) {
            sh("cd swarm; " + line);
        }
        sh(IMAGE);
    }

    /// The same with the bundle, which the host builds itself before it loses its Java.
    void installFromBundle() throws IOException {
        installPackages();
        installBuildTools();
        sh("make -C swarm bundle; mv swarm/build/swarm-linux-*.tar.gz .");
        sh("rm -r swarm; apt-get autopurge -y make 'openjdk-25-*'");
        for (Recipe.Command command : Recipe.of(GuideSoak.BUNDLE).commands()) {
            sh(command.text());
        }
    }

    /// Starts a new host with a clone that has the jar, the packages that the README names for
    /// every host, and the image `busybox`.
    void installPackages() throws IOException {
        startWithClone("swarm.jar");
        sh(readme("On every host").replaceAll("(?m)^(?!apt-get ).*", ""));
        sh(IMAGE);
    }

    /// Adds the packages that the README names for the clone, without Maven.
    void installBuildTools() throws IOException {
        sh(find("README.md", "sudo (apt-get .*?) maven"));
    }

    /// Lets this host and its copies node1 to node3 reach each other with ssh, by one key.
    void installSsh() throws IOException {
        sh("""
                apt-get install -y --no-install-recommends openssh-server
                ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
                cp .ssh/id_ed25519.pub .ssh/authorized_keys
                echo "node? $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > .ssh/known_hosts
                for n in 1 2 3; do echo 10.77.0.$n node$n >> /etc/hosts; done
                """);
    }

    /// The clone has the sources and one `further` file or folder of this tree.
    private void startWithClone(String further) throws IOException {
        Path clone = Files.createDirectories(file("/root/swarm"));
        CommandResult.run("sh", "-ec", "cp $(command -v busybox) \"$1/..\"; cd \"$0\"; "
                + "cp -r Makefile examples man src $2 \"$1\"", ROOT.toString(), clone.toString(),
                further).ok();
        start();
    }

    void start() throws IOException {
        CommandResult.run("sh", SCRIPT, "start", dir.toString(), "node" + (number + 1),
                net.name(number)).ok();
    }

    void stop() throws IOException {
        CommandResult.run("sh", SCRIPT, "stop", dir.toString()).ok();
    }

    void reboot() throws IOException {
        stop();
        startAgain();
    }

    void losePower() throws IOException {
        CommandResult.run("sh", SCRIPT, "kill", dir.toString()).ok();
    }

    void startAgain() throws IOException {
        // The test's network namespace outlives the host.
        net.sh(number, "nft flush ruleset; for link in $(ip -br link | grep -oE "
                + "'^(swarm|vx|br-|docker)[^ @]*'); do ip link del $link; done");
        start();
    }

    /// Gives another host the files of this one, which is stopped.
    void copyTo(DebianHost other) throws IOException {
        CommandResult.run("sh", SCRIPT, "copy", dir.toString(), other.dir().toString()).ok();
    }

    /// Returns where a file of the host can be put before its first start.
    Path file(String path) {
        return dir.resolve("files" + path);
    }

    /// Runs a script up to its first failure.
    CommandResult run(String script) throws IOException {
        return CommandResult.run("sh", SCRIPT, "run", dir.toString(), "set -e\n" + script);
    }

    String sh(String script) throws IOException {
        return run(script).ok().text();
    }

    void write(String path, String text) throws IOException {
        sh("mkdir -p $(dirname " + path + "); cat > " + path + " <<'END'\n" + text + "\nEND");
    }

    String address() {
        return net.address(number);
    }
}
