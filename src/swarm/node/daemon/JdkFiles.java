package swarm.node.daemon;

import java.lang.foreign.Linker;
import java.security.NoSuchAlgorithmException;
import java.util.TimeZone;
import javax.crypto.Cipher;
import jdk.net.ExtendedSocketOptions;
import swarm.runtime.Invariant;

/// Makes the daemon independent of the files of its JDK, which a package manager may replace or
/// remove at any time. The JVM keeps its classes and loaded libraries open, but opens other files
/// only at their first use. [JarClasses] does the same for the program's jar.
final class JdkFiles {
    private JdkFiles() { }

    /// Uses each of those files once. `Main` avoids the one that each start of a program would run.
    static void loadAll() {
        // lib/modules, which is opened a second time for resources such as Unicode's tables.
        Object.class.getResource("Object.class");
        // lib/libextnet.so, for the options of sockets.
        ExtendedSocketOptions.TCP_KEEPIDLE.name();
        // lib/tzdb.dat, for the dates of certificates.
        TimeZone.getDefault();
        try {
            // lib/libsyslookup.so, for calls of the C library.
            Linker.nativeLinker().defaultLookup().find("open");
        } catch (UnsupportedOperationException noLinker) {
            // The JDK has no such calls on this processor. Most nodes do not need them.
        }
        try {
            // conf/security, for all ciphers.
            Cipher.getMaxAllowedKeyLength("AES");
        } catch (NoSuchAlgorithmException e) {
            throw new Invariant.Violation("every JDK has AES");
        }
    }
}
