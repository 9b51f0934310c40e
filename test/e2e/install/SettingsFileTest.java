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
        export A=word      | UTF-8      | (A) begins with `export`
        A=word # the disk  | UTF-8      | (A) has a comment
        A="word" # a       | UTF-8      | (A) has a comment
        A=word B=2         | UTF-8      | (A) has a comment or other text
        \ufeffA=word       | UTF-8      | (A) begins with a byte order mark
        A=wordü            | ISO-8859-1 | (A) is not UTF-8
        A: word            | UTF-8      | is not NAME=value
        A="word            | UTF-8      | (A) has a quote that is not closed
        A=$HOME/word       | UTF-8      | (A) needs a shell
        A=~/word           | UTF-8      | (A) needs a shell
        """)
    void lineThatSystemdWouldMisreadIsNamed(String line, String encoding, String cause)
            throws IOException {
        CommandResult result = read("check", "# first\n" + line + "\nZ=1\n", encoding);
        assertEquals(1, result.status());
        assertTrue(result.err().contains("line 2 " + cause), result.err());
        assertFalse(result.err().contains("=word"), result.err());
    }

    @Test void lineThatACommentWouldSwallowIsNamed() throws IOException {
        assertTrue(read("check", "# a \\\nA=1\n", "UTF-8").err().contains("line 2 (A) follows"));
    }

    @Test void utf16IsRefused() throws IOException {
        assertTrue(read("check", "A=1\r\n", "UTF-16").err().contains("line 1 (A) is not UTF-8"));
    }
}
