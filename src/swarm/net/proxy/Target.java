package swarm.net.proxy;

import java.net.InetSocketAddress;
import swarm.core.model.TaskId;

/// A task behind a published port, its name, and the address at which it listens.
public record Target(TaskId id, String task, InetSocketAddress address) { }
