package swarm.cli.command;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import swarm.core.model.ImageReference;
import swarm.http.Headers;
import swarm.json.Json;
import swarm.json.JsonException;

/// Finds the login for an image's registry where `docker login` has stored it. Docker's
/// `config.json` names a credential helper for the registry (`credHelpers`) or for all of them
/// (`credsStore`), or has the login itself (`auths`). The `auths` in the variable
/// `DOCKER_AUTH_CONFIG`, which CI systems set, come first.
///
/// Source: Docker CLI, cli/config/configfile and cli/config/credentials; the protocol of
/// docker-credential-helpers.
final class RegistryLogin {
    private static final String HUB = "docker.io";
    /// The name under which Docker stores the login for `HUB`.
    private static final String HUB_SERVER = "https://index.docker.io/v1/";
    /// A helper's user name for a secret that is an identity token.
    private static final String TOKEN_USER = "<token>";
    /// A helper's answer if it has no login.
    private static final String NOT_FOUND = "credentials not found";

    private RegistryLogin() {
    }

    /// Returns the name under which Docker stores the login for an image.
    static String server(String image) {
        String first = ImageReference.of(image).registry();
        return first.isEmpty() || host(first).equals(HUB) ? HUB_SERVER : first;
    }

    /// Returns the header with the login. Without a login, prints a warning and returns none.
    static Headers header(String server, Environment environment) throws CommandException {
        String registry = host(server);
        Json.Obj login = inVariable(server, environment);
        login = login.isEmpty() ? inFile(server, environment) : login;
        if (login.isEmpty()) {
            environment.printError("Warning: --with-registry-auth sends nothing, because there is "
                    + "no login for " + registry + "; run `docker login " + registry + "`\n");
            return Headers.NONE;
        }
        return Headers.of("X-Registry-Auth", Base64.getUrlEncoder().encodeToString(
                login.with("serveraddress", server).text().getBytes(StandardCharsets.UTF_8)));
    }

    /// A malformed variable is skipped, as by Docker. The warning quotes nothing of the secret.
    private static Json.Obj inVariable(String server, Environment environment) {
        String text = environment.env("DOCKER_AUTH_CONFIG");
        try {
            return text.isBlank() ? Json.obj()
                    : stored(entry(Json.parse(text).asObj().obj("auths"), server).asObj());
        } catch (JsonException | IllegalArgumentException broken) {
            environment.printError("Warning: DOCKER_AUTH_CONFIG is malformed and is not used; "
                    + "expected {\"auths\":{\"REGISTRY\":{\"auth\":\"BASE64\"}}}\n");
            return Json.obj();
        }
    }

    private static Json.Obj inFile(String server, Environment environment)
            throws CommandException {
        String directory = environment.env("DOCKER_CONFIG");
        String path = (directory.isEmpty() ? environment.env("HOME") + "/.docker" : directory)
                + "/config.json";
        try {
            String text = environment.exists(path) ? Text.file(path, environment) : "";
            return find(text.isBlank() ? Json.obj() : Json.parse(text).asObj(), server,
                    environment);
        } catch (JsonException | IllegalArgumentException broken) {
            throw CommandException.of("cannot read " + path + ": " + broken.getMessage());
        }
    }

    private static Json.Obj find(Json.Obj config, String server, Environment environment)
            throws CommandException {
        Json own = entry(config.obj("credHelpers"), server);
        String helper = own == Json.NULL ? config.str("credsStore") : own.asStr();
        return helper.isEmpty() ? stored(entry(config.obj("auths"), server).asObj())
                : ask("docker-credential-" + helper, server, environment);
    }

    /// Returns the value for a server. Its key may be a URL; the exact name comes first.
    private static Json entry(Json.Obj byServer, String server) {
        Json found = Json.NULL;
        for (var entry : byServer.members().entrySet()) {
            if (entry.getKey().equals(server)
                    || found == Json.NULL && host(entry.getKey()).equals(host(server))) {
                found = entry.getValue();
            }
        }
        return found;
    }

    private static String host(String server) {
        String host = server.toLowerCase(Locale.ROOT).replaceAll("^https?://|/.*", "");
        return List.of("index." + HUB, "registry-1." + HUB).contains(host) ? HUB : host;
    }

    private static Json.Obj stored(Json.Obj entry) {
        String[] pair = new String(Base64.getDecoder().decode(Text.pasted(entry.str("auth"))),
                StandardCharsets.UTF_8).split(":", 2);
        Json.Obj all = pair.length < 2 ? entry
                : entry.with("username", pair[0]).with("password", pair[1]);
        Json.Obj login = Json.obj();
        for (String field : List.of("username", "password", "identitytoken", "registrytoken")) {
            login = all.str(field).isEmpty() ? login : login.with(field, all.str(field));
        }
        return login;
    }

    private static Json.Obj ask(String helper, String server, Environment environment)
            throws CommandException {
        Environment.Output output = environment.output(List.of(helper, "get"), server);
        if (output.status() != 0 && output.text().contains(NOT_FOUND)) {
            return Json.obj();
        }
        String failure = "cannot get the login for " + server + " from " + helper + ": ";
        if (output.status() != 0) {
            throw CommandException.of(failure + (output.text().isBlank()
                    ? "exit status " + output.status() : output.text().strip()));
        }
        try {
            Json.Obj found = Json.parse(output.text()).asObj();
            return stored(found.str("Username").equals(TOKEN_USER)
                    ? Json.obj().with("identitytoken", found.str("Secret"))
                    : Json.obj().with("username", found.str("Username"))
                            .with("password", found.str("Secret")));
        } catch (JsonException broken) {
            throw CommandException.of(failure + "its answer is not JSON");
        }
    }
}
