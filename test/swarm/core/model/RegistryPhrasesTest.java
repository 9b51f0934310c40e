package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The words with which GHCR, GitLab, ECR and Docker Hub demand a login.
class RegistryPhrasesTest {
    @ParameterizedTest
    @ValueSource(strings = {"error from registry: denied",
            "Head \"https://r.example/v2/app/manifests/1\": denied",
            "error from registry: access forbidden",
            "error from registry: Your authorization token has expired. Reauthenticate.",
            "error from registry: You have reached your unauthenticated pull rate limit."})
    void refusedLoginIsRecognized(String error) {
        assertTrue(Phrases.saysLoginRefused("No such image: app (" + error + ")"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Get \"https://r.example/v2/\": Forbidden",
            "mkdir /var/lib/docker/tmp: permission denied", "r.example/forbidden:1: not found"})
    void failureOfAProxyOrOfTheHostNeedsNoLogin(String error) {
        assertFalse(Phrases.saysLoginRefused("No such image: app (" + error + ")"));
    }
}
