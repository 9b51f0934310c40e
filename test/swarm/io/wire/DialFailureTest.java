package swarm.io.wire;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import org.junit.jupiter.api.Test;
import swarm.http.Endpoint;
import swarm.http.ReverseProxy;

/// The cause of a failed dial is recognized in any language of the C library.
class DialFailureTest {
    @Test
    void translatedRefusalShowsThatTheProcessHasStopped() {
        assertInstanceOf(ConnectException.class, DialFailure.connecting("10.0.0.1:2377",
                new ConnectException("Verbindungsaufbau abgelehnt")));
    }

    @Test
    void translatedDenialGetsItsRemedy() {
        ConnectException failure = new ConnectException();
        failure.initCause(new BindException("Keine Berechtigung"));
        assertTrue(ReverseProxy.unreachable(Endpoint.unix("/s"), failure).contains("as root"));
    }

    @Test
    void rejectionByIcmpNamesTheFirewall() {
        String message = DialFailure.connecting("10.0.0.1:2377",
                new NoRouteToHostException("Keine Route zum Zielrechner")).getMessage();
        assertTrue(message.contains("2377: the machine is off, or its firewall rejects"), message);
    }
}
