package swarm.ca;

import java.security.cert.CertificateException;

/// Input that is not what it should be: a certificate, a key, a signing request or a join
/// token. The message has what was found, where, and what was expected. It never repeats the
/// input, which may be a secret.
public final class MalformedException extends CertificateException {
    private static final long serialVersionUID = 1;

    public MalformedException(String message) {
        super(message);
    }
}
