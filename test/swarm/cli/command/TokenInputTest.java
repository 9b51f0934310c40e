package swarm.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A token or key on standard input is decoded as one in a file is.
class TokenInputTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void tokenIsTheFirstLineThatIsNotBlank(String encoding) throws IOException {
        var in = new ByteArrayInputStream("\ufeff\r\n \r\nSWMTKN-1-a\nrest".getBytes(encoding));
        assertEquals("SWMTKN-1-a", Passphrase.token(Passphrase.throughFirstText(in)));
        assertEquals("rest", new String(in.readAllBytes(), encoding));
    }
}
