package e2e.node;

import static e2e.node.JdkUpdateSlow.assertWorksAfter;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A daemon keeps working when a package manager removes its JDK.
class JdkUpdateSoak {
    @Test
    void daemonWorksAfterItsJdkWasRemoved() throws IOException {
        assertWorksAfter("rm -r jdk");
    }
}
