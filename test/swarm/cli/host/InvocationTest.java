package swarm.cli.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Hints can be typed as they are printed, however the program was started.
class InvocationTest {
    private static final String ADVICE =
            "`swarm join`, `swarm join-token`, `docker login`, `dmesg`, `man swarm`";

    private final Invocation installed = new Invocation("swarm", new File("/x/swarm"), "");

    @Test void printedJoinCommandWorksWithThisJar() {
        assertEquals("java -jar /opt/swarm.jar", program("/opt/swarm.jar", Map.of()));
        assertEquals("java -jar 'my files/it'\\''s.jar'", program("my files/it's.jar", Map.of()));
        assertEquals("swarm", program("build/classes", Map.of()));
    }

    @Test void launcherIsNamedByItsFileUnlessThePathFindsIt() {
        String bin = System.getProperty("java.home") + "/bin";
        assertEquals("java",
                Invocation.ofLauncher("java", bin + "/java", bin).forRoot(Map.of()).program());
        Invocation unpacked = Invocation.ofLauncher("java", "my bundle/java", bin);
        assertEquals("'my bundle/java'", unpacked.forRoot(Map.of()).program());
        assertEquals("`sudo 'my bundle/java' join`, `'my bundle/java' status`",
                unpacked.forUser(true).spell("`swarm join`, `swarm status`"));
    }

    @Test void wholePathIsPrintedOnlyIfSudoLacksIt() {
        String bin = System.getProperty("java.home") + "/bin";
        assertEquals("sudo java -jar s.jar",
                program("s.jar", Map.of("SUDO_USER", "ann", "PATH", "/x:" + bin)));
        assertEquals("sudo " + bin + "/java -jar s.jar",
                program("s.jar", Map.of("SUDO_USER", "ann", "PATH", "/x")));
    }

    @Test void underSudoEachCommandThatNeedsItHasIt() {
        assertEquals("`sudo /x/swarm join`, `sudo /x/swarm join-token`, `sudo docker login`, "
                + "`sudo dmesg`, `man swarm`", installed.forRoot(
                        Map.of("SUDO_USER", "ann", "SUDO_COMMAND", "./setup.sh")).spell(ADVICE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bin/bash", "/usr/bin/su -", "/usr/bin/su - root"})
    void shellOfRootNeedsNoSudo(String shell) {
        assertEquals(ADVICE,
                installed.forRoot(Map.of("SUDO_USER", "ann", "SUDO_COMMAND", shell)).spell(ADVICE));
    }

    @Test void memberOfTheSocketsGroupNeedsSudoOnlyForTheHost() {
        assertEquals("`sudo /x/swarm join`, `swarm join-token`, `docker login`, `sudo dmesg`, "
                + "`man swarm`", installed.forUser(true).spell(ADVICE));
        assertEquals(ADVICE, installed.forUser(false).spell(ADVICE));
    }

    private static String program(String classPath, Map<String, String> variables) {
        return Invocation.ofClassPath(classPath).forRoot(variables).program();
    }
}
