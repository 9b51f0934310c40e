package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import swarm.core.routes.Translation;

/// The bytes of a prompt. `ConntrackSlow` shows that a kernel answers them.
class PromptTest {
    private static byte[] packet(long dialled, int port, long client, int clientPort) {
        Translation entry = new Translation("tcp", dialled, port, 0x0a00010c, 81, 0);
        return new Prompt(entry, client, clientPort).packet();
    }

    @Test void isASynAckFromTheDialledAddressAndPort() {
        String ip = "45000028" + "00000000" + "40060000" + "0a000102" + "c000020a";
        String tcp = "1538c350" + "00000000" + "00000000" + "5012ffff" + "0a3e0000";
        assertEquals(ip + tcp,
                HexFormat.of().formatHex(packet(0x0a000102, 5_432, 0xc000020aL, 50_000)));
    }

    /// A sum in ones' complement is the remainder of all bytes, as one number, by 0xffff.
    @Test void checksumIsRightForEveryPortOfAClient() {
        for (int port = 0; port <= 0xffff; port++) {
            byte[] packet = packet(0xfffffffeL, 0xffff, 0xc0a8fffeL, port);
            byte[] summed = ByteBuffer.allocate(32).put(packet, 12, 8).putChar((char) 6)
                    .putChar((char) 20).put(packet, 20, 20).array();
            assertEquals(BigInteger.ZERO,
                    new BigInteger(1, summed).mod(BigInteger.valueOf(0xffff)), "port " + port);
        }
    }
}
