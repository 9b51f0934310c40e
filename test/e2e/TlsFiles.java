package e2e;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A CA in a directory, with a server's and a client's certificate, made by openssl as in Docker's
/// manual. The directory can be the DOCKER_CERT_PATH of that client.
public record TlsFiles(Path dir) {
    public static final String EC = "ecparam -name prime256v1 -genkey -out key";

    /// Makes the files in a new directory. `key` is the command of openssl that writes a key.
    public static TlsFiles make(Path dir, String key, String serverAddress) throws IOException {
        CommandResult.run("sh", "-euc", """
                mkdir -p "$1"; cd "$1"
                openssl $2; mv key ca-key.pem
                openssl req -new -x509 -days 2 -key ca-key.pem -subj /O=operator -out ca.pem
                sign() {
                    openssl $1; mv key "$2"
                    openssl req -new -key "$2" -subj "/O=operator.$3" -out request
                    printf '%s\\n' $4 > extensions
                    openssl x509 -req -days 2 -in request -CA ca.pem -CAkey ca-key.pem \\
                        -CAcreateserial -extfile extensions -out "$3"
                }
                sign "$2" server-key.pem server.pem \\
                    "subjectAltName=IP:$3 extendedKeyUsage=serverAuth"
                sign "$2" key.pem cert.pem extendedKeyUsage=clientAuth
                """, "make", dir.toString(), key, serverAddress).ok();
        return new TlsFiles(dir);
    }

    public String file(String name) {
        return dir.resolve(name).toString();
    }

    /// Returns the flags of a daemon that serves the API at this address, and these further ones.
    public String[] flags(String address, String... more) {
        return Stream.concat(Stream.of("--api-addr", address, "--tlscacert", file("ca.pem"),
                "--tlscert", file("server.pem"), "--tlskey", file("server-key.pem")),
                Stream.of(more)).toArray(String[]::new);
    }

    /// Returns the beginning of a command that has only the variables of `docker-machine env`.
    public List<String> environment(String address) {
        return List.of("env", "-i", "PATH=" + System.getenv("PATH"), "DOCKER_TLS_VERIFY=1",
                "DOCKER_HOST=tcp://" + address, "DOCKER_CERT_PATH=" + dir,
                "DOCKER_MACHINE_NAME=machine");
    }
}
