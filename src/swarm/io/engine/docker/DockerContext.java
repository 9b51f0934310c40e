package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import swarm.ca.SigningKey;
import swarm.http.Endpoint;
import swarm.io.engine.docker.DockerTls.Verify;
import swarm.json.Json;
import swarm.json.JsonException;

/// Finds the engine that the docker command would use:
/// 1. The engine in `DOCKER_HOST`. With `DOCKER_TLS_VERIFY` it uses TLS and the files
///    in `DOCKER_CERT_PATH`. With only `DOCKER_TLS` it does not verify the engine.
/// 2. The engine of the context in `DOCKER_CONTEXT`.
/// 3. The usual socket.
///
/// An empty variable counts as unset.
///
/// Departs: the context of `docker context use` is used only if the user cannot use the usual
/// socket, and only if its engine is on this machine, as with rootless Docker and Docker Desktop.
/// That command is for a person's next commands; it must not move a node's containers.
/// Source: Docker CLI, `cli/context/store`: a context is a directory named by its name's SHA-256.
public record DockerContext(Map<String, String> environment, String usualSocket) {
    private static final String DEFAULT = "default";
    private static final int PORT = 2375;
    private static final int TLS_PORT = 2376;

    /// @throws IOException if the configured engine cannot be used; the message is one sentence
    public Endpoint endpoint() throws IOException {
        String host = variable("DOCKER_HOST");
        if (!host.isEmpty()) {
            return host(host);
        }
        String named = variable("DOCKER_CONTEXT");
        if (!named.isEmpty()) {
            return named.equals(DEFAULT) ? Endpoint.unix(usualSocket) : context(named);
        }
        if (!Files.isWritable(Path.of(usualSocket))) {
            String current = read(directory().resolve("config.json")).str("currentContext");
            Endpoint used = current.isEmpty() || current.equals(DEFAULT)
                    ? Endpoint.unix(usualSocket) : context(current);
            if (used.unix()) {
                return used;
            }
        }
        return Endpoint.unix(usualSocket);
    }

    /// Returns the endpoint at an address, with TLS if the variables ask for it.
    public Endpoint host(String host) throws IOException {
        if (!usesTls(host)) {
            return address(host);
        }
        String named = variable("DOCKER_CERT_PATH");
        return address(host).withTls(DockerTls.in(named.isEmpty() ? directory() : Path.of(named))
                .client(variable("DOCKER_TLS_VERIFY").isEmpty() ? Verify.NEVER : Verify.BY_CA));
    }

    /// Returns the address with its port. Departs: with TLS the default is 2376, where engines
    /// serve it. Docker's client tries 2375.
    public Endpoint address(String host) throws IOException {
        return Endpoint.parse(host, usesTls(host) ? TLS_PORT : PORT);
    }

    private boolean usesTls(String host) {
        return !host.startsWith("unix:")
                && !(variable("DOCKER_TLS") + variable("DOCKER_TLS_VERIFY")).isEmpty();
    }

    private Endpoint context(String name) throws IOException {
        String id = HexFormat.of().formatHex(SigningKey.digest("SHA-256",
                name.getBytes(StandardCharsets.UTF_8)));
        Path contexts = directory().resolve("contexts");
        Json.Obj engine = read(contexts.resolve("meta").resolve(id).resolve("meta.json"))
                .obj("Endpoints").obj("docker");
        String host = engine.str("Host");
        if (host.isEmpty()) {
            throw new IOException("the docker context \"" + name + "\" names no engine in "
                    + contexts + "; name one with DOCKER_HOST");
        }
        Path certificates = contexts.resolve("tls").resolve(id).resolve("docker");
        boolean skip = engine.bool("SkipTLSVerify");
        if (host.startsWith("unix:") || !skip && !Files.isDirectory(certificates)) {
            return Endpoint.parse(host, PORT);
        }
        DockerTls files = DockerTls.in(certificates);
        Verify verify = Files.notExists(files.ca()) ? Verify.BY_HOST : Verify.BY_CA;
        return Endpoint.parse(host, TLS_PORT).withTls(files.client(skip ? Verify.NEVER : verify));
    }

    /// Returns the object in a file of Docker's client. Empty if there is no file.
    private static Json.Obj read(Path file) throws IOException {
        try {
            return Json.parse(Files.readAllBytes(file)).asObj();
        } catch (NoSuchFileException unset) {
            return Json.obj();
        } catch (JsonException malformed) {
            throw new IOException("cannot read " + file + ": " + malformed.getMessage(), malformed);
        }
    }

    private Path directory() {
        String named = variable("DOCKER_CONFIG");
        return named.isEmpty() ? Path.of(environment.getOrDefault("HOME", "/"), ".docker")
                : Path.of(named);
    }

    private String variable(String name) {
        return environment.getOrDefault(name, "");
    }
}
