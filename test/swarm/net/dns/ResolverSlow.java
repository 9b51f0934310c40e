package swarm.net.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.net.FaultyNameServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A short name may be a host of the site. Its client takes "no such name" as final, so only a
/// server that stays silent or refuses it may lead to that reply.
class ResolverSlow {
    private static final int NO_ERROR = 0;

    private static int codeAfter(Integer... script) throws IOException, InterruptedException {
        return code("nas", FaultyNameServer.ADDRESS, script);
    }

    private static int code(String name, String server, Integer... script)
            throws IOException, InterruptedException {
        DnsMessage query = DnsMessage.parse(NamesTest.query(name, DnsMessage.A)).orElseThrow();
        try (FaultyNameServer _ = new FaultyNameServer(server, List.of(script))) {
            return DnsMessage.code(new Resolver(query, false).forward(List.of(server)));
        }
    }

    @Test void onlyAShortNameDoesNotExistIfTheServerRefusesIt()
            throws IOException, InterruptedException {
        assertEquals(DnsMessage.NAME_ERROR, codeAfter(DnsMessage.REFUSED));
        assertEquals(DnsMessage.SERVER_FAILURE,
                code("nas.test", FaultyNameServer.ADDRESS, DnsMessage.REFUSED));
    }

    @Test void failureOfSystemdResolvedIsItsRefusalOfAShortName()
            throws IOException, InterruptedException {
        assertEquals(DnsMessage.NAME_ERROR,
                code("db", UpstreamServers.RESOLVED, DnsMessage.SERVER_FAILURE));
        assertEquals(DnsMessage.SERVER_FAILURE,
                code("db.test", UpstreamServers.RESOLVED, DnsMessage.SERVER_FAILURE));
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
