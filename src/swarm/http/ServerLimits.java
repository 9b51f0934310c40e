package swarm.http;

/// The limits of a server for its clients:
/// - `connectionsMax`: concurrent connections. Streams get nine tenths of them.
/// - `idleMs`: time between two requests on a connection.
/// - `headMs`: time from the first to the last byte of a head.
/// - `bodyMs`: time for a body that the handler reads as a whole.
/// - `halfClosedMs`: time in which the engine must respond after the client has closed its end.
///   Such a client has nearly always gone. Only a tunnel continues with one direction.
public record ServerLimits(int connectionsMax, long idleMs, long headMs, long bodyMs,
        long halfClosedMs) {
    /// A thousand connections need at most about 10 MiB: 1.7 KiB per parked thread and 8 KiB per
    /// buffer. Clients that keep connections expect them to stay open for about a minute.
    public static final ServerLimits STANDARD =
            new ServerLimits(1_000, 60_000, 10_000, 30_000, 60_000);
}
