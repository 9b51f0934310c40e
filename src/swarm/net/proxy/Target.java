package swarm.net.proxy;

import java.net.InetSocketAddress;

/// A task behind a published port, and the address at which it listens.
public record Target(String task, InetSocketAddress address) { }
