package swarm.net.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.net.FaultyNameServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A short name may be a host of the site. Its client takes "no such name" as final, so only a
/// server that stays silent may lead to that reply.
class ResolverSlow {
    private static final int NO_ERROR = 0;

    private static int codeAfter(Integer... script) throws IOException, InterruptedException {
        DnsMessage query = DnsMessage.parse(NamesTest.query("nas", DnsMessage.A)).orElseThrow();
        try (FaultyNameServer _ = new FaultyNameServer(List.of(script))) {
            return new Resolver(query, false).forward(List.of(FaultyNameServer.ADDRESS))[3] & 15;
        }
    }

    @Test void lostQueryIsRepeated() throws IOException, InterruptedException {
        assertEquals(NO_ERROR, codeAfter(FaultyNameServer.DROP, NO_ERROR));
    }

    @Test void failureOfTheServerStaysAFailure() throws IOException, InterruptedException {
        assertEquals(DnsMessage.SERVER_FAILURE, codeAfter(DnsMessage.SERVER_FAILURE));
    }

    @Test void nameDoesNotExistIfTheServerStaysSilent() throws IOException, InterruptedException {
        assertEquals(DnsMessage.NAME_ERROR, codeAfter());
    }
}
