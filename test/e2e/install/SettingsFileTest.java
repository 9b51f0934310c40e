package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import run.TestPaths;

/// The reader of `/etc/default/swarm` gives the values that systemd gives, or names the line that
/// systemd would misread.
class SettingsFileTest {
    @TempDir
    private Path dir;

    private CommandResult read(String verb, String text, String encoding) throws IOException {
        Path file = Files.write(dir.resolve("swarm"), text.getBytes(encoding));
        return CommandResult.run("sh", TestPaths.dir().resolveSibling("src/install/settings.sh")
                .toString(), verb, file.toString());
    }

    @Test void linesThatSystemdUnderstandsAreRead() throws IOException {
        String text = """
                \ufeff# it's a comment\r
                ; another

                  A = /data/my swarm \r
                B="x # \\"y\\" \\$z"
                C='$HOME'
                D=-Xmx1g \\
                -Da=b#c
                E="one
                two"
                F=
                G=Bücher""";
        assertEquals(List.of("A=/data/my swarm", "B=x # \"y\" $z", "C=$HOME", "D=-Xmx1g -Da=b#c",
                "E=one two", "F=", "G=Bücher"), read("print", text, "UTF-8").ok().lines());
        assertEquals("", read("check", text, "UTF-8").ok().out());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        export SWARM_GROUP=word     | (SWARM_GROUP) begins with `export`
        SWARM_GROUP=word # the team | (SWARM_GROUP) has a comment
        DOCKER_HOST="word" # a      | (DOCKER_HOST) has a comment
        SWARM_GROUP=word B=2        | (SWARM_GROUP) has a comment or other text
        \ufeffSWARM_GROUP=word      | (SWARM_GROUP) begins with a byte order mark
        SWARM_GROUP: word           | is not NAME=value
        SWARM_GROUP="word           | (SWARM_GROUP) has a quote that is not closed
        JAVA_HOME=$HOME/word        | (JAVA_HOME) needs a shell
        SWARM_TLSKEY=~/word         | (SWARM_TLSKEY) needs a shell
        SWARM_GROUP=“word”          | (SWARM_GROUP) has a curly quote
        SWARM_GROUP=word\u00a0      | (SWARM_GROUP) has a curly quote, a no-break space
        SWARM_DATADIR=/word         | (SWARM_DATADIR) does not begin with a variable
        swarm_data_dir=/word        | (swarm_data_dir) does not begin with a variable
        TZ=UTC SWARM_GROUP=word     | (TZ) does not begin with a variable
        . /etc/word                 | needs a shell to read another file
        SWARM_DATA_DIR=word         | (SWARM_DATA_DIR) is not an absolute path
        """)
    void lineThatSystemdWouldMisreadIsNamed(String line, String cause) throws IOException {
        CommandResult result = read("check", "# first\n" + line + "\nZ=1\n", "UTF-8");
        assertEquals(1, result.status());
        assertTrue(result.err().contains("line 2 " + cause), result.err());
        assertFalse(result.err().contains("=word"), result.err());
    }

    @Test void lineThatACommentWouldSwallowIsNamed() throws IOException {
        assertRefused("# a \\\nSWARM_GROUP=a\n", "line 2 (SWARM_GROUP) follows");
    }

    @Test void otherLineThatWouldSwallowASettingIsNamed() throws IOException {
        assertRefused("export A=\"b\nSWARM_GROUP=a\n", "line 1 (A) continues into line 2");
        assertRefused("A=b\\\nSWARM_GROUP=a\n", "line 1 (A) continues into line 2");
    }

    @Test void carriageReturnsAloneAreRefused() throws IOException {
        assertRefused("# a\rSWARM_GROUP=a\r", "carriage return");
        assertRefused("SWARM_GROUP=a\rTZ=UTC\r", "carriage return");
    }

    @Test void linesAboutOtherVariablesAreLeftToSystemd() throws IOException {
        String text = """
                [Service]
                HTTPS_PROXY=http://ops:pa$word@swarm_proxy:3128
                export TZ=UTC
                A=“b” # c
                SWARM_DATA_DIR="/srv/Bücher"
                """;
        assertEquals(List.of("HTTPS_PROXY=http://ops:pa$word@swarm_proxy:3128", "A=“b” # c",
                "SWARM_DATA_DIR=/srv/Bücher"), read("print", text, "UTF-8").ok().lines());
    }

    private void assertRefused(String text, String cause) throws IOException {
        CommandResult result = read("check", text, "UTF-8");
        assertEquals(1, result.status());
        assertTrue(result.err().contains(cause), result.err());
    }

    @Test void otherEncodingIsRefusedInAnyLine() throws IOException {
        assertTrue(read("check", "A=ü\n", "ISO-8859-1").err().contains("line 1 (A) is not UTF-8"));
        assertTrue(read("check", "A=1\r\n", "UTF-16").err().contains("line 1 (A) is not UTF-8"));
    }
}
