package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The engine that a node uses for given settings of the docker command.
class DockerContextTest {
    private static final String ROOTLESS = "unix:///run/user/1000/docker.sock";
    /// SHA-256 of "rootless" and of "remote".
    private static final String ROOTLESS_ID =
            "12b961af5feb3e9d39f93b2cefb9a1a944f18d02cca0cac2f04f5a982240605f";
    private static final String REMOTE_ID =
            "b71199ebd070b36beab7317920c2c2f1d777df8d05e5527d8458fda57cb17a7a";

    @TempDir
    private Path dir;

    @BeforeEach
    void makeContexts() throws IOException {
        context(ROOTLESS_ID, ROOTLESS);
        context(REMOTE_ID, "tcp://192.0.2.1");
    }

    @Test
    void defaultPortIsDockers() throws IOException {
        assertEquals("tcp://192.0.2.1:2375", endpoint("none", "DOCKER_HOST", "tcp://192.0.2.1"));
        assertEquals("tcp://[::1]:2375", endpoint("none", "DOCKER_HOST", "tcp://[::1]"));
        assertEquals("tcp://192.0.2.1:99", endpoint("none", "DOCKER_HOST", "tcp://192.0.2.1:99"));
    }

    @Test
    void contextThatTheEnvironmentNamesIsUsed() throws IOException {
        assertEquals(ROOTLESS, endpoint("none", "DOCKER_CONTEXT", "rootless"));
        assertEquals("tcp://192.0.2.1:2375", endpoint("none", "DOCKER_CONTEXT", "remote"));
        assertTrue(assertThrows(IOException.class,
                () -> endpoint("none", "DOCKER_CONTEXT", "missing")).getMessage()
                .startsWith("the docker context \"missing\" names no engine in " + dir));
    }

    @Test
    void currentContextIsUsedWithoutTheDefaultSocket() throws IOException {
        String none = dir.resolve("none").toString();
        assertEquals("unix://" + none, endpoint("none", "UNSET", ""));
        use("rootless");
        assertEquals(ROOTLESS, endpoint("none", "UNSET", ""));
        assertEquals("unix://" + none, endpoint("none", "DOCKER_CONTEXT", "default"));
        Files.createFile(dir.resolve("usual"));
        assertEquals("unix://" + dir.resolve("usual"), endpoint("usual", "UNSET", ""));
        use("remote");
        assertEquals("unix://" + none, endpoint("none", "UNSET", ""));
    }

    private String endpoint(String socket, String name, String value) throws IOException {
        return new DockerContext(Map.of("DOCKER_CONFIG", dir.toString(), name, value),
                dir.resolve(socket).toString()).endpoint().text();
    }

    private void use(String context) throws IOException {
        Files.writeString(dir.resolve("config.json"), "{\"currentContext\":\"" + context + "\"}");
    }

    private void context(String id, String host) throws IOException {
        Path meta = Files.createDirectories(dir.resolve("contexts/meta").resolve(id));
        Files.writeString(meta.resolve("meta.json"), "{\"Name\":\"x\",\"Metadata\":{},"
                + "\"Endpoints\":{\"docker\":{\"Host\":\"" + host + "\"}}}");
    }
}
