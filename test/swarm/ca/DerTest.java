package swarm.ca;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Encodes DER from its notation, and extracts elements. `RootCaTest` compares whole
/// certificates with golden files.
final class DerTest {
    private static final HexFormat HEX = HexFormat.of();

    @Test void bracesBecomeLengthsAndCommentsAreIgnored() {
        assertEquals("30060101ff020105", HEX.formatHex(Der.of("""
            30{               -- SEQUENCE {of two}
                01{ff} 02{?}  -- is it?
            }
            """, new byte[] {5})));
        assertEquals("3000", HEX.formatHex(Der.of("30{}")));
        assertEquals("30023000", HEX.formatHex(Der.of("30{ 30{} }")));
    }

    @Test void writesLengthsInTheirShortestForm() {
        assertEquals("047f", start(127));
        assertEquals("048180", start(128));
        assertEquals("0481ff", start(255));
        assertEquals("04820100", start(256));
        assertEquals("0482ffff", start(65535));
    }

    private static String start(int length) {
        byte[] written = octets(length);
        return HEX.formatHex(written, 0, written.length - length);
    }

    private static byte[] octets(int length) {
        return Der.of("04{?}", new byte[length]);
    }

    @Test void elementsAreReadBack() throws MalformedException {
        for (int length = 0; length < 60_000; length += length < 300 ? 1 : 997) {
            byte[] value = octets(length);
            assertArrayEquals(value, Der.part(Der.of("30{ 01{ff} ? }", value), 1));
        }
    }

    @Test void elementEndsInsideTheBytesThatWereGiven() {
        for (String wrong : List.of("", "30", "3000", "300302", "30030203", "30060101ff0202ff",
                "30078005ffffffffff", "300684ffffffff00", "3006847fffffff00")) {
            assertThrows(MalformedException.class, () -> Der.part(HEX.parseHex(wrong), 1), wrong);
        }
    }

    @Test void damagedBytesAreRefusedOrParsed() throws Exception {
        byte[] seed = Certificate.listFromPem(GoldenFiles.text("docker-root.pem")).getFirst().x509()
                .getEncoded();
        SplittableRandom random = new SplittableRandom(1);
        int accepted = 0;
        for (int i = 0; i < 100_000; i++) {
            byte[] bytes = Fuzz.damaged(seed, random);
            try {
                assertTrue(Der.part(Der.part(bytes, 0), random.nextInt(9)).length <= bytes.length);
                accepted++;
            } catch (MalformedException e) {
                assertFalse(e.getMessage().isEmpty());
            }
        }
        assertTrue(accepted > 1000, "too few mutants get through to mean anything: " + accepted);
    }
}
