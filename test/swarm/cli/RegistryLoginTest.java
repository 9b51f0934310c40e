package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.cli.command.Environment;

/// `--with-registry-auth` finds the login that Docker's client finds. JSON is written with `'`.
class RegistryLoginTest {
    private static final String HUB = "https://index.docker.io/v1/";

    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    private int create(String config, String image) {
        world.saved.put("/root/.docker/config.json",
                config.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        return world.run("service", "create", "-d", "--with-registry-auth", image);
    }

    private void assertSent(String login) {
        assertEquals("X-Registry-Auth", world.headers.getFirst());
        assertEquals(login.replace('\'', '"'), new String(Base64.getUrlDecoder()
                .decode(world.headers.get(1)), StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"r.example:5000, r.example:5000/a/b, r.example:5000",
            "https://r.example/v2/, r.example/a, r.example", HUB + ", me/app, " + HUB,
            HUB + ", docker.io/me/app, " + HUB, HUB + ", index.docker.io/me/app, " + HUB})
    void storedLoginIsFoundByItsHost(String key, String image, String server) {
        assertEquals(0, create("{'auths':{'" + key + "':{'auth':'dXNlcjpwYXNz'}}}", image));
        assertSent("{'username':'user','password':'pass','serveraddress':'" + server + "'}");
    }

    @Test
    void storedIdentityTokenIsSentFromAFileWithAByteOrderMark() {
        create("\ufeff{'auths':{'r.example':{'auth':'dXNlcjo=','identitytoken':'t'}}}",
                "r.example/a");
        assertSent("{'username':'user','identitytoken':'t','serveraddress':'r.example'}");
    }

    @Test
    void helperOfTheRegistryComesFirstAndIsAskedOnce() {
        world.output = new Environment.Output(0, "{\"Username\":\"u\",\"Secret\":\"s\"}");
        create("{'credsStore':'all','credHelpers':{'r.example':'own'}}", "r.example/a");
        assertSent("{'username':'u','password':'s','serveraddress':'r.example'}");
        assertEquals(List.of("docker-credential-own get < r.example"),
                world.events.stream().filter(event -> event.startsWith("docker-")).toList());
    }

    @Test
    void storeMayHaveAnIdentityToken() {
        world.output = new Environment.Output(0, "{\"Username\":\"<token>\",\"Secret\":\"s\"}");
        create("{'credsStore':'all'}", "app");
        assertSent("{'identitytoken':'s','serveraddress':'" + HUB + "'}");
        assertEquals("docker-credential-all get < " + HUB, world.events.getFirst());
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', value = {"{'auths':{'r.example:5000':{'auth':'YTpi'}}}",
            "{'credsStore':'all'}", "``"})
    void missingLoginIsOneWarning(String config) {
        world.output = new Environment.Output(1, "credentials not found in native keychain\n");
        assertEquals(0, create(config, "r.example/a"));
        assertEquals(List.of(), world.headers);
        assertEquals(2, world.err.toString().split("no login for r.example;").length);
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', value = {"{'auths':{'r.example':{'auth':'Y2k6cA=='}}},ci,",
            "{'auths':{'other.example':{'auth':'Y2k6cA=='}}},file,",
            "{'auths':secret,file,malformed"})
    void variableComesBeforeTheFile(String variable, String user, String warning) {
        world.variables.put("DOCKER_AUTH_CONFIG", variable.replace('\'', '"'));
        create("{'auths':{'r.example':{'auth':'ZmlsZTpw'}}}", "r.example/a");
        assertSent("{'username':'" + user + "','password':'p','serveraddress':'r.example'}");
        assertEquals(warning != null, world.err.toString().contains("is malformed"));
    }

    @Test
    void failureOfAHelperIsReported() {
        world.output = new Environment.Output(1, "the keyring is locked\n");
        assertEquals(1, create("{'credsStore':'all'}", "app"));
        assertTrue(world.err.toString().endsWith("docker-credential-all: the keyring is locked\n"));
    }
}
