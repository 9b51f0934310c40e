package swarm.cli.host;

import java.util.List;

/// The flags of the daemon's JVM. The installed launcher has them too: the Makefile gives the
/// installer the lines that begin with `-`.
///
/// The flags only tune the JVM, so a JDK that does not know one of them ignores it.
final class JvmFlags {
    /// With its counters, the JVM would keep writing to a file in /tmp, and leave it after a crash.
    private static final String GENERAL = """
            -XX:+IgnoreUnrecognizedVMOptions -XX:-UsePerfData
            """;

    /// G1 collects old objects while the daemon runs, also for the `IdleCollector`. The serial
    /// collector would stop a large swarm's leader for as long as an election timeout. It is turned
    /// off by name, because the environment may turn it on. The thread for refinement would wake
    /// twenty times a second, and has little to do for immutable objects.
    private static final String COLLECTOR = """
            -XX:-UseSerialGC -XX:+UseG1GC -XX:G1HeapRegionSize=1m -XX:G1ConcRefinementThreads=0
            -XX:+ExplicitGCInvokesConcurrent -Dswarm.concurrentGc=true
            """;

    /// A small heap that grows if needed and shrinks again. With its usual goal for the time in
    /// pauses, G1 grows the heap of a busy leader to ten times what it needs. A heap above the
    /// limit would have no compressed pointers, which the class cache needs.
    private static final String MEMORY = """
            -Xms12m -XX:MaxRAMPercentage=50 -XX:ErgoHeapSizeLimit=28g
            -XX:GCTimeRatio=1 -XX:MaxHeapFreeRatio=40 -XX:MinHeapFreeRatio=15
            -XX:TrimNativeHeapInterval=30000
            """;

    /// The slow compiler waits five times as long as usual: it would work on code that only the
    /// start runs. It also inlines less, because the daemon runs much code and has no hot loop.
    /// The fast compiler must go on profiling, or the slow one's code lists tasks half as fast.
    private static final String COMPILER = """
            -XX:Tier4InvocationThreshold=25000 -XX:Tier4MinInvocationThreshold=3000
            -XX:Tier4CompileThreshold=75000 -XX:Tier4BackEdgeThreshold=200000
            -XX:MaxInlineLevel=5 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600
            """;

    static final List<String> DAEMON =
            List.of((GENERAL + COLLECTOR + MEMORY + COMPILER).split("\\s+"));

    private JvmFlags() { }
}
