#!/bin/sh
# swarm: starts the jar with a JDK that is new enough and with flags for what is asked: a command
# wants to be over soon, the daemon to stay small. The word `daemon` anywhere picks the daemon's
# flags; where it is only a name, that costs a command some milliseconds.
lib="@LIB@"
[ "${1:-}" != docker-socket ] || exec sh "$lib/docker-socket.sh" "${2:-}"
# shellcheck disable=SC2034 # for jdk.sh
[ ! -r "$lib/java-home" ] || read -r INSTALLED_WITH < "$lib/java-home"
# shellcheck source=src/install/jdk.sh
. "$lib/jdk.sh" || exit 1
# A command ends before compiling pays. A later JDK silently ignores the flags that it has dropped.
flags='-XX:+IgnoreUnrecognizedVMOptions -XX:-PrintWarnings
    -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:CompileThresholdScaling=10'
# A command need not open the jar: with -cp Java reads no manifest, and with Linux's provider of
# channels named it searches for no other. A later JDK may have renamed that class.
[ "$feature" != 25 ] \
    || flags="$flags -Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider"
# Only the slow compiler uses the processor's AES, which is thirty times as fast. Left to itself, it
# takes the cipher after hundreds of megabytes. A later JDK may refuse to start with this option.
early=-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider
cipher="-XX:CompileCommand=quiet $early.GHASH::update,0.005 $early.CounterMode::crypt,0.005"
[ "$feature" = 25 ] || cipher=
cache=$lib/swarm.aot start=-cp main=swarm.Main
for word; do
    case $word in
    # They are those of cli/host/JvmFlags.java.
    daemon) flags="@DAEMON_FLAGS@ $cipher" cache=$lib/daemon.aot start=-jar main='' ;;
    esac
done
# A class cache has the date of the jar that it was made from. Java before 25.0.4 would run the
# cache's classes with any jar.
# shellcheck disable=SC3013 # POSIX has -nt and -ot since 2024
if [ ! -r "$cache" ] || [ "$cache" -nt "$lib/swarm.jar" ] || [ "$cache" -ot "$lib/swarm.jar" ]; then
    cache=
fi
# Without a locale Java garbles all text outside ASCII, such as the name of a secret's file.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in C | POSIX) export LC_ALL=C.UTF-8 ;; esac
# One heap for all threads (mallopt(3)): the daemon, also one that `init` starts, is 4 MiB smaller.
export MALLOC_ARENA_MAX=1
# shellcheck disable=SC2086 # the flags are words
exec "$JDK/bin/java" $flags ${cache:+-Xlog:disable "-XX:AOTCache=$cache"} \
    -Dswarm.program=swarm "-Dswarm.launcher=$0" $start "$lib/swarm.jar" $main "$@"
