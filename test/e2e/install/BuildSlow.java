package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// The jar, the launcher and the installation that `make` promises.
class BuildSlow {
    static final Path ROOT = TestPaths.dir().getParent();
    static final String JAR = TestPaths.jar();

    @TempDir
    private Path scratch;

    @Test
    void oldJavaStartsTheProgramWithANewerOne() throws IOException {
        String old = CommandResult.run("sh", "-c", "for home in /usr/lib/jvm/*; do"
                + " grep -qsE 'JAVA_VERSION=\"(1\\.8|[89]|1[0-9]|2[0-4])[.\"]' $home/release"
                + " && [ -x $home/bin/java ] && echo $home/bin/java && break; done; true").text();
        assumeFalse(old.isEmpty(), "there is no old Java here");
        assertTrue(CommandResult.run(old, "-jar", JAR, "--version").ok().out()
                .startsWith("swarm version "));
        CommandResult wrong = CommandResult.run(old, "-jar", JAR, "nonsense");
        assertTrue(wrong.status() != 0 && wrong.err().contains("nonsense"), wrong.toString());
    }

    @Test
    void stagedInstallationNamesItsFinalPlaceAndNotThisMachine() throws IOException {
        String[] place = {"DESTDIR=" + scratch, "PREFIX=/usr", "UNITDIR=/etc/units"};
        make("install", place[0], place[1], place[2]);
        assertTrue(Files.readString(scratch.resolve("etc/units/swarm.service"))
                .contains("ExecStart=/usr/bin/swarm daemon\n"));
        assertEquals("await-clients.sh\nawait-mount.sh\ndocker-socket.sh\njdk.sh\nsettings.sh\n"
                + "stop-tasks.sh\nswarm.jar",
                CommandResult.run("ls", scratch + "/usr/lib/swarm").text());
        make("uninstall", place[0], place[1], place[2]);
        assertEquals("", CommandResult.run("find", scratch.toString(), "-type", "f").text());
    }

    @Test
    void pagesOfAnEarlierReleaseAreRemovedAndThoseOfOthersStay() throws IOException {
        Path pages = Files.createDirectories(scratch.resolve("usr/share/man/man7"));
        Path foreign = Files.writeString(pages.resolve("swarm-tools.7"), ".TH SWARM-TOOLS 7\n");
        for (String target : List.of("install", "uninstall")) {
            Path old = Files.writeString(pages.resolve("swarm-old.7"),
                    "'\\\" t\n.TH SWARM-OLD 7 \"\" swarm \"Swarm manual\"\n");
            make(target, "DESTDIR=" + scratch, "PREFIX=/usr");
            assertFalse(Files.exists(old), target);
            assertTrue(Files.exists(foreign), target);
            assertEquals(target.equals("install"), Files.exists(pages.resolve("swarm-net.7")));
        }
    }

    @Test
    void jarHasTheSizeThatTheReadmeStates() throws IOException {
        long megabytes = Math.round(Files.size(Path.of(JAR)) / 1e6);
        assertTrue(Files.readString(ROOT.resolve("README.md"))
                .contains("The jar has about " + megabytes + " MB"));
    }

    @Test
    void missingJavaIsReportedInOneSentence() throws IOException {
        TestEngine.need("root".equals(System.getProperty("user.name")), "hiding JDKs needs root");
        CommandResult result = CommandResult.run(Map.of("JAVA_HOME", "", "HOME", "/nonexistent"),
                List.of("unshare", "-m",
                        "sh", "-c",
                        "mount -t tmpfs none /usr/lib/jvm && mount -t tmpfs none /opt && . "
                        + ROOT + "/src/install/jdk.sh"));
        assertTrue(result.status() != 0);
        assertEquals("swarm needs a JDK 25 or newer: none in JAVA_HOME, /usr/lib/jvm, /opt,"
                + " ~/.sdkman or PATH; install one (on Debian 13: apt-get install"
                + " openjdk-25-jdk-headless), or set JAVA_HOME.\n", result.err());
    }

    @Test
    void jarStartsNoDaemonOnAnotherSystem() throws IOException {
        for (String words : List.of("-Dos.name=FreeBSD -jar '%s' daemon",
                "-Dsun.arch.data.model=32 -jar '%s' init")) {
            try (Lab lab = Lab.ofProcesses()) {
                String err = lab.shell("java " + words.formatted(JAR)).err();
                assertTrue(err.contains("; use 64-bit Linux"), err);
                assertFalse(Files.exists(lab.state()));
            }
        }
    }

    @Test
    void makeOnlyBuildsOnAnotherSystem() throws IOException {
        Path uname = Files.writeString(scratch.resolve("uname"), "#!/bin/sh\necho Darwin\n");
        assertTrue(uname.toFile().setExecutable(true));
        for (String target : List.of("all", "lab", "test")) {
            CommandResult result = CommandResult.run(Map.of("PATH", scratch + ":/usr/bin:/bin"),
                    List.of("make", "-n", "-C", ROOT.toString(), target));
            assertTrue(result.err().contains("Linux, and this is 64-bit Darwin"), result.err());
            assertEquals(target.equals("all"), result.status() == 0);
            assertEquals(target.equals("lab"), result.err().contains("examples/containers"));
        }
    }

    @Test
    void scriptsPassTheShellsLint() throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v shellcheck").status() == 0,
                "shellcheck is not here");
        CommandResult result =
                CommandResult.run("sh", "-c", "cd " + ROOT
                + " && shellcheck .ci/run src/install/*.sh"
                + " test/*/*.sh examples/*.sh examples/*/*.sh");
        assertEquals(0, result.status(), result.out());
    }

    static void make(String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("make", "-C", ROOT.toString()));
        command.addAll(List.of(args));
        CommandResult.run(Map.of(), command).ok();
    }
}
