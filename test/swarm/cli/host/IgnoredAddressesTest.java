package swarm.cli.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.cli.command.CommandException;

/// A stack whose port has an address is refused, unless its service has that address in its label.
class IgnoredAddressesTest {
    /// As Docker's client 28 prints it.
    private static final String CONFIG = """
            time="2027-01-05T10:59:03Z" level=warning msg="ignoring IP-address (%s) service \
            will listen on '0.0.0.0'"
            version: "3.13"
            services:
              admin:
                deploy:
                  labels:
                    swarm.publish-addr: %s
                image: x
                ports:
                  - mode: ingress
                    target: 80
                    published: 8081
                    protocol: tcp
              web:
                image: x
                labels:
                  swarm.publish-addr: loopback
                ports:
                  - mode: ingress
                    target: 80
                    published: 8082
                    protocol: tcp
            """;
    private static final String NO_LABEL =
            "remove that port, or only its address if all may reach it";

    private static String refusal(String port, String label) {
        return refusal(CONFIG.formatted(port, label));
    }

    private static String refusal(String config) {
        return assertThrows(CommandException.class, () -> IgnoredAddresses.check(config))
                .getMessage();
    }

    @Test void addressIsRefusedWithItsLabel() {
        assertEquals("cannot deploy: port 127.0.0.1:8082:80/tcp would be open at all addresses, "
                + "because Docker's client drops the address; remove it, and give the service "
                + "the label swarm.publish-addr=loopback under deploy.labels",
                refusal("127.0.0.1:8082:80/tcp", "loopback"));
        assertTrue(refusal("[::1]:8081:80/tcp", "10.0.0.0/8").contains("=loopback"));
        assertTrue(refusal("10.1.0.1:8081:80/tcp", "10.2.0.0/16").contains("=10.1.0.1 "));
    }

    @Test void labelIsOfferedOnlyIfAllPortsOfTheServiceHaveTheAddress() {
        String two = CONFIG.formatted("127.0.0.1:8082:80/tcp", "loopback") + """
                      - mode: ingress
                        target: 443
                        published: 443
                        protocol: tcp
                """;
        String other = "ignoring IP-address (%s:443:443/tcp)\n";
        assertTrue(refusal(two).endsWith(NO_LABEL), refusal(two));
        assertTrue(refusal(two + other.formatted("10.1.0.1")).endsWith(NO_LABEL));
        assertTrue(refusal(two + other.formatted("127.0.0.1")).contains("=loopback"));
        // An old client does not show the services.
        assertTrue(refusal(other.formatted("127.0.0.1")).contains(NO_LABEL + ". If all ports"));
    }

    @Test void stackIsAwaitedInEveryFormOfTheOption() {
        for (String rest : List.of("--detach=false s", "s -d=0 --resolve-image never",
                "-d -qd=False s --prune")) {
            assertEquals(Optional.of("s"), awaited(rest), rest);
        }
        for (String rest : List.of("s", "--detach=true s", "--detach=false -d s")) {
            assertEquals(Optional.empty(), awaited(rest), rest);
        }
    }

    private static Optional<String> awaited(String rest) {
        return DeployWords.parse(List.of(("stack deploy -c a " + rest).split(" ")))
                .filter(DeployWords::waits).map(DeployWords::stack);
    }

    @Test void addressMayStayBesideItsLabel() throws CommandException {
        IgnoredAddresses.check(CONFIG.formatted("127.0.0.1:8081:80/tcp", "loopback"));
        IgnoredAddresses.check(CONFIG.formatted("10.1.0.1:8081:80/tcp", "10.1.0.0/16"));
    }

    @Test void addressThatStandsForAllIsNoRestriction() throws CommandException {
        IgnoredAddresses.check(CONFIG.formatted(":::8082:80/tcp", "loopback"));
    }

    @Test void filesAreFoundInEveryFormOfTheOption() {
        assertEquals(Optional.of("stack deploy --compose-file=a --compose-file=b --compose-file=c "
                + "--compose-file=- --compose-file=e --compose-file=f -d --prune s"),
                words("stack deploy -c a,b -dcc --compose-file - -c=e --compose-file=f --prune s"));
        for (String other : List.of("stack config -c a", "stack deploy -c a --help",
                "exec web deploy -c a", "stack up s -c")) {
            assertEquals(Optional.empty(), words(other), other);
        }
    }

    private static Optional<String> words(String line) {
        return DeployWords.parse(List.of(line.split(" ")))
                .map(deploy -> String.join(" ", deploy.words()));
    }
}
