package swarm.cli.host;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;

/// Prepares the JDK for unix sockets on a second core while the command line is parsed. This
/// accounts for 50 of the 70 ms that a command takes longer than an empty program: the first unix
/// socket loads the JDK's security providers, for a random number that is not needed here.
///
/// An edge.
public final class SocketWarmup extends Thread {
    public SocketWarmup() {
        super("early-socket");
        setDaemon(true);
        // Otherwise the JDK creates its channel provider through method handles, which takes 10 ms.
        System.setProperty("jdk.reflect.useNativeAccessorOnly", "true");
    }

    @Override
    public void run() {
        try {
            SocketChannel.open(StandardProtocolFamily.UNIX).close();
        } catch (IOException later) {
            // The command will get the same error and report it.
            interrupt();
        }
    }
}
