package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.cli.command.Passphrase;
import swarm.io.disk.Backup;
import swarm.json.Json;

/// One passphrase gives one text, and the files that 023258c sealed in each kind of locale open.
class PassphraseTest {
    private static String text(String typed, Charset encoding) {
        return Passphrase.text(typed.getBytes(encoding));
    }

    @Test
    void spellingsOfOnePassphraseGiveOneText() {
        assertEquals("päss", text(" päss\t", StandardCharsets.UTF_8));
        assertEquals("päss", text("pa\u0308ss", StandardCharsets.UTF_8));
        assertEquals("päss", text("päss", StandardCharsets.ISO_8859_1));
    }

    @Test
    void bytesThatAreNotUtf8StayDistinct() {
        Charset koi8 = Charset.forName("KOI8-R");
        assertNotEquals(text("пароль", koi8), text("привет", koi8));
    }

    private static List<String> candidates(byte[] input) throws IOException {
        return Passphrase.candidates(read(input), StandardCharsets.US_ASCII);
    }

    private static byte[] read(byte[] input) throws IOException {
        return Passphrase.throughFirstText(new ByteArrayInputStream(input));
    }

    @Test
    void asciiIsTriedOnceAndThenOnlyWithByteOrderMarks() throws IOException {
        assertEquals(List.of("ab", "\ufeffab", "ÿþa\0b\0", "þÿ\0a\0b\0", "þÿ\0a\0b"),
                candidates("ab\n".getBytes(StandardCharsets.UTF_8)));
    }

    /// In UTF-16, `č` and `上` have the byte of a line break.
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void fileFromWindowsGivesTheTypedText(String encoding) throws IOException {
        for (String rest : List.of("", "\n", "\r\nmore\r\n")) {
            byte[] file = ("\ufeffpäss č上 word" + rest).getBytes(encoding);
            assertEquals("päss č上 word", Passphrase.text(read(file)));
        }
    }

    /// The last column is the text that 0.13.0 has sealed with.
    @ParameterizedTest
    @CsvSource({"ab, UTF-8, \ufeffab", "ab, UTF-16LE, ÿþa_b_", "ab, UTF-16BE, þÿ_a_b_",
            "ačb, UTF-16LE, ÿþa_", "a€, windows-1252, a\u0080"})
    void oldFileOpensWithTheSameBytesAndWithTheTypedText(String typed, String encoding,
            String sealed) throws IOException {
        String start = encoding.startsWith("UTF") ? "\ufeff" : "";
        String old = sealed.replace('_', '\0');
        assertTrue(candidates((start + typed + "\r\n").getBytes(encoding)).contains(old));
        assertTrue(candidates(typed.getBytes(StandardCharsets.UTF_8)).contains(old));
    }

    @Test
    void lineAfterABlankOneIsNoPassphrase() throws IOException {
        assertEquals("", Passphrase.text(read("\nword\n".getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void wideTextWithoutAMarkSealsNoFile() {
        ScriptedEnvironment world = new ScriptedEnvironment("world.json");
        world.respondWith("GET /swarm/unlockkey", 200, Json.obj().with("UnlockKey", ""));
        world.input = "p\0a\0s\0s\0";
        assertEquals(1, world.run("backup", "file"));
        assertTrue(world.err.toString().contains("UTF-16 without a byte order mark"));
    }

    /// The file of a weakened passphrase would open with other passphrases too.
    @Test
    void weakenedPassphraseSealsNoNewFile() {
        ScriptedEnvironment world = new ScriptedEnvironment("world.json");
        world.respondWith("GET /swarm/unlockkey", 200, Json.obj().with("UnlockKey", ""));
        world.input = "p\ufffd\ufffdss";
        assertEquals(1, world.run("backup", "file"));
        assertEquals("cannot write the backup: the passphrase has the character U+FFFD, which "
                + "stands for text that was lost; give it in UTF-8\n", world.err.toString());
    }

    /// The columns: the file, what is typed now and in which encoding, the present locale, and
    /// whether the passphrase was weakened.
    @ParameterizedTest
    @CsvSource({
        "ascii-locale, пароль, UTF-8, UTF-8, true",
        "utf8-locale-decomposed, päss, UTF-8, US-ASCII, false",
        "utf8-locale-latin1-bytes, päss, ISO-8859-1, US-ASCII, true",
        "latin1-locale, päss, UTF-8, UTF-8, false",
        "koi8-locale, пароль, UTF-8, US-ASCII, false",
        "koi8-locale, пароль, KOI8-R, KOI8-R, false"})
    void filesOfTheThirdReleaseOpen(String name, String typed, Charset encoding, Charset locale,
            boolean weakened) throws IOException {
        byte[] file = Files.readAllBytes(ScriptedEnvironment.GOLDEN
                .resolveSibling("state/023258c-passphrases/" + name + ".backup"));
        assertEquals(weakened, Passphrase.weakened(Backup.read(name, file,
                Passphrase.candidates(typed.getBytes(encoding), locale)).passphrase()));
    }
}
