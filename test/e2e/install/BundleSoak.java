package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import e2e.CommandResult;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// The archive of `make bundle` on a host that has a shell and the C library, and no Java; in
/// a path with a space; and on an old processor.
class BundleSoak {
    private static final Path ROOT = TestPaths.dir().getParent();
    private static final long ARCHIVE_BYTES_MAX = 45_000_000;

    /// Unpacks the archive `$1` in the current directory, adds busybox and the libraries that the
    /// archive's programs ask for, and runs the script `$2` with this directory as its root.
    private static final String HOST = """
            set -eu
            mkdir bin dev etc proc root run tmp var
            tar -xzf "$1"
            cp "$(command -v busybox)" bin
            for applet in $(bin/busybox --list); do
                [ -e "bin/$applet" ] || ln -s busybox "bin/$applet"
            done
            echo 'root:x:0:0:root:/root:/bin/sh' > etc/passwd
            for library in $(ldd swarm/lib/swarm/java/bin/java swarm/lib/swarm/java/lib/*.so \\
                    swarm/lib/swarm/java/lib/server/*.so | grep -o '\\s/lib[^ ]*' | sort -u); do
                mkdir -p ".${library%/*}"
                cp -L "$library" ".$library"
            done
            for device in null random urandom; do
                : > dev/$device
                mount --bind /dev/$device dev/$device
            done
            mount -t proc proc proc
            exec chroot . /bin/env -i PATH=/bin sh -euxc "$2"
            """;

    @Test
    void hostWithoutJavaFormsASwarmAndRunsAService() throws IOException {
        TestEngine.need("root".equals(System.getProperty("user.name"))
                && CommandResult.run("sh", "-c", "command -v busybox").status() == 0,
                "this needs root and busybox");
        Path archive = archive();
        assertTrue(Files.size(archive) < ARCHIVE_BYTES_MAX, "" + Files.size(archive));
        Path host = TempDirectory.make("swb");
        CommandResult result = CommandResult.run("env", "-C", host.toString(), "unshare",
                "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", HOST, "host",
                archive.toString(), """
                ! command -v java docker
                export SWARM_ENGINE=process
                mkdir 'my programs' && mv swarm 'my programs' && cd 'my programs'
                swarm/bin/swarm init --advertise-addr 127.0.0.1 > /formed
                grep '^ *swarm/bin/swarm join ' /formed
                swarm/bin/swarm service create --name web x sleep 1d
                pidof sleep
                : 'without systemd it installs its Java too, and names the command'
                chown -R 12345 swarm
                TMPDIR=/nonexistent swarm/bin/swarm install > /installed
                [ -z "$(find /usr/local -user 12345)" ]
                grep -Fx '    env SWARM_ENGINE=process /usr/local/bin/swarm daemon' /installed
                rm -r swarm
                /usr/local/bin/swarm node ls
                /usr/local/bin/swarm uninstall
                [ -z "$(find /usr/local -type f)" ]
                """);
        assertEquals(0, result.status(), result.out() + result.err());
        TempDirectory.remove(host);
    }

    /// The class caches are made on the builder's processor. Nehalem, of 2008, lacks AVX.
    /// `AOTMode=on` makes a cache that is not used an error.
    @Test
    void cachesWorkOnAProcessorWithFewerFeatures() throws IOException {
        assumeTrue("amd64".equals(System.getProperty("os.arch")), "this is not an x86 machine");
        TestEngine.need(CommandResult.run("sh", "-c", "command -v qemu-x86_64").status() == 0,
                "this needs qemu-user");
        Path host = TempDirectory.make("swb");
        CommandResult.run("tar", "-C", host.toString(), "-xzf", archive().toString()).ok();
        Path lib = host.resolve("swarm/lib/swarm");
        for (String cache : List.of("swarm.aot", "daemon.aot")) {
            CommandResult result = CommandResult.run("env", "-C", host.toString(), "qemu-x86_64",
                    "-cpu", "Nehalem", lib + "/java/bin/java", "-XX:+UseSerialGC", "-Xmx64m",
                    "-XX:AOTMode=on", "-XX:AOTCache=" + lib.resolve(cache), "-jar",
                    lib + "/swarm.jar", "--version");
            assertTrue(result.out().startsWith("swarm version "), cache + ": " + result);
        }
        TempDirectory.remove(host);
    }

    static Path archive() throws IOException {
        CommandResult.run("make", "-C", ROOT.toString(), "bundle").ok();
        try (Stream<Path> made = Files.list(ROOT.resolve("build"))) {
            return made.filter(file -> file.toString().endsWith(".tar.gz")).findFirst()
                    .orElseThrow();
        }
    }
}
