package swarm;

import java.io.IOException;
import swarm.cli.Cli;

/// The entry point of every command, and of the daemon. `src/README.md` follows `init` and `join`
/// from here.
///
/// Invariants: is compiled for Java 8, like [Relaunch], and loads no other class before its check.
public final class Main {
    private Main() {
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        // By default the JDK starts programs through its lib/jspawnhelper, which refuses this JVM
        // once the JDK is updated (JDK-8325621). The first `System.getenv` reads the property.
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
        // Otherwise the JDK makes a class for each constructor and accessor of `RecordCodec`.
        System.getProperties().putIfAbsent("jdk.reflect.useNativeAccessorOnly", "true");
        Relaunch.ifNeeded(args);
        Cli.main(args);
    }
}
