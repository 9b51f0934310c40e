#!/bin/sh
# swarm: starts the jar with a JDK that is new enough and with flags for what is asked: a command
# wants to be over soon, the daemon to stay small. The word `daemon` anywhere picks the daemon's
# flags; where it is only a name, that costs a command some milliseconds.
lib="@LIB@"
[ "${1:-}" != docker-socket ] || exec sh "$lib/docker-socket.sh" "${2:-}"
# shellcheck source=src/install/jdk.sh
. "$lib/jdk.sh" || exit 1
# A command ends before compiling pays. It also need not open the jar: with -cp Java reads no
# manifest, and with Linux's provider of channels named it searches for no other.
flags='-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:CompileThresholdScaling=10
    -Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider'
cache=$lib/swarm.aot start=-cp main=swarm.Main
for word; do
    case $word in
    daemon) flags='-XX:-UseSerialGC -XX:+UseG1GC -XX:G1HeapRegionSize=1m
            -XX:+ExplicitGCInvokesConcurrent -Dswarm.concurrentGc=true
            -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=1
            -Xms12m -XX:MaxRAMPercentage=50 -XX:GCTimeRatio=1
            -XX:MaxHeapFreeRatio=40 -XX:MinHeapFreeRatio=15 -XX:-G1UseAdaptiveIHOP
            -XX:InitiatingHeapOccupancyPercent=70 -XX:G1ConcRefinementThreads=0
            -XX:TrimNativeHeapInterval=30000 -XX:-UsePerfData -Xss512k
            -XX:Tier4InvocationThreshold=25000 -XX:Tier4MinInvocationThreshold=3000
            -XX:Tier4CompileThreshold=75000 -XX:Tier4BackEdgeThreshold=200000
            -XX:MaxInlineLevel=5 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600'
            cache=$lib/daemon.aot start=-jar main='' ;;
    esac
done
# The class caches of `make install`. Java ignores them with another jar or JDK.
[ -r "$cache" ] || cache=
# Without a locale Java garbles all text outside ASCII, such as the name of a secret's file.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in C | POSIX) export LC_ALL=C.UTF-8 ;; esac
# One heap for all threads (mallopt(3)): the daemon, also one that `init` starts, is 4 MiB smaller.
export MALLOC_ARENA_MAX=1
# shellcheck disable=SC2086 # the flags are words
exec "$JDK/bin/java" $flags ${cache:+-Xlog:disable "-XX:AOTCache=$cache"} \
    -Dswarm.program=swarm $start "$lib/swarm.jar" $main "$@"
