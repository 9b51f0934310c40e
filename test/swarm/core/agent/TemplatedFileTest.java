package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.Dependency;
import swarm.core.model.Mount;
import swarm.core.model.StoredObject;
import swarm.core.model.Version;
import swarm.json.Json;
import sim.TestObjects;

/// A secret or config that is a template gets the bytes that Go's templates give it. Each character
/// of the texts here stands for one byte.
class TemplatedFileTest {
    private static Dependency secret(String id, byte[] data, Optional<String> driver) {
        return new Dependency(id, Version.NONE, Instant.EPOCH, Instant.EPOCH,
                new Dependency.Spec(id, new TreeMap<>(), data,
                        driver.map(name -> new Mount.DriverConfig(name, new TreeMap<>()))),
                StoredObject.Kind.SECRET);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] expand(String template, byte[] other)
            throws DependencyStore.UnusableException {
        List<Dependency> files = List.of(secret("t", bytes(template), Optional.of("golang")),
                secret("s", other, Optional.empty()));
        DependencyStore store = new DependencyStore();
        files.forEach(store::hold);
        return store.of(TestObjects.task("t1", "n1", files), List.of("A=ü"), Json.obj())
                .getFirst().data();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        Müller {{ env "A" }};                                 x;        Müller Ã¼
        {{ secret "s" }}{{ `ÿ` }};                            þí²Ã;     þí²Ãÿ
        {{ $s := secret "s" }}{{ len $s }} {{ slice $s 0 3 }}; grÃ¼n;   5 grÃ
        {{ secret "s" | upper }};                             grÃ¼nÿ;   GRÃ\u009cNÿ
        {{ secret "s" | urlquery }};                          a@/ &~ÿ;  a%40%2F+%26~%FF
        {{ printf "%x %X" (secret "s") (secret "s") }};       aÿ;       61ff 61FF
        {{ secret "s" | printf "%q" }};                       Ã¼"ÿ\1a;  "Ã¼\\"\\xff\\x01a"
        {{define "x"}}[{{.}}{{$}}]{{end}}{{template "x" 1}};  x;        [11]
        {{$a := 1}}{{template "x" 2}}{{$a}}{{define "x"}}{{$a := .}}{{$a}}{{end}}; x; 21
        """)
    void fileHasTheBytesThatItHasInDocker(String template, String other, String expected)
            throws DependencyStore.UnusableException {
        assertEquals(expected,
                new String(expand(template, bytes(other)), StandardCharsets.ISO_8859_1));
    }

    @Test void largeBinaryFilePassesThrough() throws DependencyStore.UnusableException {
        byte[] binary = new byte[1_000_000];
        new Random(1).nextBytes(binary);
        assertArrayEquals(binary, expand("{{ secret \"s\" }}", binary));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{template \"x\"}}", "{{if 1}}{{define \"x\"}}{{end}}{{end}}",
            "{{define \"x\"}}{{template \"x\"}}{{end}}{{template \"x\"}}",
            "{{$a := 1}}{{define \"x\"}}{{$a}}{{end}}", "{{template}}"})
    void wrongOrEndlessTemplateRejectsTheTask(String template) {
        assertThrows(DependencyStore.UnusableException.class, () -> expand(template, bytes("x")));
    }
}
