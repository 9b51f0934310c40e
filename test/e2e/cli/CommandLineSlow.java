package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// What the command needs of a real host: its locale, its terminal and other programs.
class CommandLineSlow {
    /// Runs a script without a locale, and returns all of its output. The script is read from a
    /// file, because this JVM encodes arguments by its own locale.
    private static String run(Lab lab, String script) throws IOException {
        Path file = Files.writeString(lab.dir().resolve("script"), script);
        return lab.shell("cd " + lab.dir() + "; export LC_ALL=C; set +e; . " + file + " 2>&1")
                .out();
    }

    /// The daemon that `init` starts has a state directory and a socket outside ASCII too.
    @Test
    void textOutsideAsciiNeedsNoLocale() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            assertEquals("""
                    Müller|é|ßстуш 'q' \\0101 $x|geheim
                    größe
                    cannot read "A=M\ufffdller": it is not UTF-8
                    cannot read /dev/zero: it is larger than 16 MiB
                    """, run(lab, """
                    export SWARM_DATA_DIR=$PWD/zuständig SWARM_HOST=unix://$PWD/söcket B=é
                    export JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1
                    exec 2>errors
                    swarm init --hostname größe --advertise-addr 127.0.0.1:%d >/dev/null
                    echo geheim >schlüssel
                    swarm secret create key schlüssel >/dev/null
                    swarm service create -q --mode replicated-job -e A=Müller -e B \\
                        --secret source=key,target=/ö x sh -c \\
                        'printf "%%s|" "$A" "$B" "$1" >$0; cat $SWARM_FILES/ö >>$0' \\
                        $PWD/out "ßстуш 'q' \\0101 \\$x" >/dev/null
                    cat out
                    swarm node ls --format '{{.Hostname}}'
                    swarm service create -e "$(printf 'A=M\\374ller')" x
                    swarm secret create zero /dev/zero
                    swarm daemon --stop >/dev/null
                    grep -v '^Picked up' errors | cut -d ';' -f 1
                    """.formatted(Lab.freePort())));
        }
    }

    @Test
    void oneOffCommandRunsOnTheProcessEngine() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            assertEquals("b\nerror\n3\nsame\n", run(lab, """
                    swarm service create -q -e A=b --name w x sleep 1d >/dev/null
                    swarm service run w sh -c 'echo $A; echo error >&2; exit 3' 2>said
                    status=$?; cat said; echo $status
                    head -c 3000000 /dev/urandom >sent
                    cat sent | swarm service run w cat | cmp - sent && echo same
                    """));
        }
    }

    /// Nothing at its start shows that it will meet such text, and a supervisor knows its process.
    @Test
    void daemonWithoutALocaleUsesPathsOutsideAscii() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(List.of("env", "LC_ALL=xx_XX.UTF-8")).init()) {
            assertEquals("geheim\n", run(lab, """
                    export LC_ALL=C.UTF-8
                    mkdir Bücher
                    echo geheim | swarm secret create key - >/dev/null
                    swarm service create -q --mode replicated-job --restart-condition none \\
                        --workdir $PWD/Bücher --secret source=key,target=/ö x \\
                        sh -c 'cat $SWARM_FILES/ö >out' >/dev/null
                    cat Bücher/out
                    """));
            assertEquals("" + lab.pid(), Files.readString(lab.state().resolve("lock")).strip());
        }
    }

    /// The port is open before the daemon replaces its program to get a locale.
    @Test
    void daemonWithoutALocaleStartsWithAJmxPort() throws IOException {
        String options = "@port=%d @host=127.0.0.1 @authenticate=false @ssl=false"
                .formatted(Lab.freePort()).replace("@", "-Dcom.sun.management.jmxremote.");
        try (Lab lab = Lab.ofProcesses()
                .start(List.of("env", "LC_ALL=C", "JDK_JAVA_OPTIONS=" + options)).init()) {
            lab.swarm("node", "ls").ok();
        }
    }

    @Test
    void nodesOnOneMachineDifferInTheirNamesAndTheirAdvice() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            String output = run(lab, """
                    export JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1
                    token=$(swarm join-token -q worker 2>/dev/null)
                    manager=$(swarm node inspect -f '{{.ManagerStatus.Addr}}' self 2>/dev/null)
                    unset SWARM_HOST SWARM_DATA_DIR SWARM_HOSTNAME
                    second="swarm --data-dir n2 -H unix://$PWD/n2.sock"
                    $second --engine process join --token $token $manager --listen-addr 127.0.0.1:%d
                    $second daemon --stop
                    $second node ls
                    """.formatted(Lab.freePort()));
            assertTrue(output.contains(" --data-dir n2 --host unix://" + lab.dir()
                    + "/n2.sock init'"), output);
            String names = lab.swarm("node", "ls", "--format", "{{.Hostname}}").ok().out();
            assertTrue(names.contains("-n2\n"), names);
        }
    }

    /// Stand-ins for docker and its credential helper show what they are given.
    @Test
    void otherProgramsGetTerminalFilesAndInput() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            String output = run(lab, """
                    mkdir bin; echo '{"credsStore":"own"}' >config.json
                    cat >bin/docker <<'END'
                    #!/bin/sh
                    [ -t 0 ] && [ -t 1 ] && echo "on a terminal: $1 $2 $3 $(cat "$4")"; exit 7
                    END
                    echo '#!/bin/sh\necho "asked to $1 $(cat)"; exit 1' >bin/docker-credential-own
                    chmod +x bin/*
                    export DOCKER_CONFIG=$PWD
                    (PATH=$PWD; swarm info; echo status $?)
                    PATH=$PWD/bin:$PATH
                    swarm service create --with-registry-auth r.example/a
                    SHELL=bash script -qec "%s -jar %s -H unix:///ü stack <(echo piped)" /dev/null
                    echo status $?
                    """.formatted(Lab.java(), TestPaths.jar()));
            assertEquals("""
                    cannot run `info`: it needs the program docker, which is not on the \
                    PATH; install Docker's client
                    status 1
                    cannot get the login for r.example from docker-credential-own: asked to get \
                    r.example
                    on a terminal: --host unix:///ü stack piped\r
                    status 7
                    """, output);
        }
    }

    @Test
    void serviceRunsOnANetworkWithItsOomScore() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            lab.start().init();
            lab.swarm("network", "create", "-d", "overlay", "back").ok();
            lab.swarm("service", "create", "-d", "--name", "web", "--network",
                    "name=back,alias=shop", "--oom-score-adj", "500", "--stop-grace-period", "0s",
                    "busybox:lab", "sleep", "1d").ok();
            Lab.await("the task runs", () -> lab.docker("service", "ls").out().contains("1/1"));
            CommandResult exec = lab.swarm("exec", lab.docker("ps", "-qf", "name=web.1").text(),
                    "sh", "-c", "cat /proc/1/oom_score_adj; exit 7");
            assertEquals("7 500", exec.status() + " " + exec.text());
            lab.swarm("service", "update", "-d", "--network-rm", "back", "--network-add", "host",
                    "web").ok();
            assertEquals("[{\"Target\":\"host\"}]", lab.docker("service", "inspect", "-f",
                    "{{json .Spec.TaskTemplate.Networks}}", "web").text());
        }
    }

    /// The warning lasts from the arrival of a task to its rejection.
    @Test
    void processEngineIsNotSaidToBeElsewhere() throws IOException {
        try (Lab lab = Lab.ofProcesses()) {
            lab.start().init();
            lab.docker("network", "create", "-d", "overlay", "back").ok();
            lab.docker("service", "create", "-d", "--network", "back", "--replicas", "3",
                    "--restart-delay", "100ms", "x", "sleep", "1d").ok();
            StringBuilder warning = new StringBuilder();
            try (ApiClient api = new ApiClient(lab)) {
                Lab.await("the node warns", () -> !warning.append(api.read("/info").ok().json()
                        .asObj().obj("Swarm").str("Error")).isEmpty());
            }
            assertTrue(warning.toString().endsWith("it has no Docker engine"), warning::toString);
        }
    }
}
