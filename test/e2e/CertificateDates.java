package e2e;

import java.io.IOException;

/// The time in which a certificate of [TlsFiles] is valid.
public enum CertificateDates {
    VALID(2001, 2201), EXPIRED(2001, 2002), EARLY(2200, 2201);

    private final String flags;

    CertificateDates(int fromYear, int untilYear) {
        flags = "-startdate " + fromYear + "0101000000Z -enddate " + untilYear + "0101000000Z";
    }

    /// Signs a certificate again, with these dates.
    public void set(TlsFiles files, String certificate, String key) throws IOException {
        CommandResult.run("sh", "-euc", """
                cd "$1"; : > index
                printf '%s\\n' '[own]' database=index serial=serial copy_extensions=copy \\
                    '[any]' organizationName=optional > config
                openssl x509 -x509toreq -in "$2" -key "$3" -copy_extensions copy -out request
                openssl ca -batch -notext -config config -name own -policy any -md sha256 \\
                    -rand_serial -outdir . -cert ca.pem -keyfile ca-key.pem -in request -out new $4
                mv new "$2"
                """, "set", files.dir().toString(), certificate, key, flags).ok();
    }
}
