package e2e.hangs;

import static e2e.hangs.HangSite.SERVER;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// The things that can hang for minutes, and must stop only the tasks that need them. [HangPlay]
/// has the promise.
final class Hangs {
    /// More than a lane of the agent has places, on each of two hosts.
    private static final String MANY = "--replicas 20 --constraint node.hostname!=node2 ";
    private static final String SLEEP = " busybox:lab sleep 1d";
    /// The mount has only the script and its signals, so the tasks may leave a drained host.
    private static final String LOGGED = "--constraint node.hostname!=node2 --replicas 2 "
            + "--log-driver fluentd --log-opt fluentd-address=" + SERVER + ":5000 --mount "
            + "type=bind,src=DIR,dst=/d --label swarm.data=none busybox:lab sh /d/loud.sh";
    private static final String HUNG_CONTAINERS = "node1.*containers of waits hang";

    /// The small form of the share's rows, for the gate. The tasks of `waits` go to all managers.
    static final Hang SHARE = Hang.of("share", site -> {
        site.mountSilentShare();
        site.create("volume", "--replicas 9 --constraint node.hostname==node1 " + volume() + SLEEP);
        site.create("waits", "--replicas 6 --mount type=bind,src=DIR/nas/d,dst=/d" + SLEEP);
    }, "waits.*waiting for the file system of \\S*/nas/d", HangSite::unmountShare);

    /// What a task's mounts depend on.
    static final List<Hang> OF_MOUNTS = List.of(
            Hang.of("share by a path", site -> {
                site.mountSilentShare();
                site.create("waits", MANY + "--mount type=bind,src=DIR/nas/d,dst=/d" + SLEEP);
            }, SHARE.named(), HangSite::unmountShare),
            Hang.of("share by a volume", site -> {
                site.mountSilentShare();
                site.create("waits", MANY + "--label swarm.data=shared " + volume() + SLEEP);
            }, HUNG_CONTAINERS, HangSite::unmountShare),
            Hang.of("volume plugin", site -> {
                site.startServer("plugin", site.dir.resolve("volumes").toString());
                site.stopServer();
                site.create("waits", MANY + "--label swarm.data=none --mount "
                        + "src=v{{.Task.Slot}},dst=/d,volume-driver=lab" + SLEEP);
            }, "waits", HangSite::continueServer));

    /// What else a task's container depends on.
    static final List<Hang> OF_TASKS = List.of(
            Hang.of("log driver in an update", site -> {
                blockLogDriver(site);
                site.swarm("service update -d --force --update-parallelism 0 waits").ok();
            }, HUNG_CONTAINERS, HangSite::continueServer),
            Hang.of("log driver in a crash", site -> {
                blockLogDriver(site);
                site.killProcesses("waits");
            }, HUNG_CONTAINERS, HangSite::continueServer));

    /// What a host depends on.
    static final List<Hang> OF_HOSTS = List.of(
            new Hang("engine", site -> {
                site.create("waits", "--replicas 2 --constraint node.hostname!=node2" + SLEEP);
                site.awaitContainers("waits", 2);
                site.signalEngines("STOP");
            }, "node1 is disconnected", 1, "--network back",
                    site -> site.signalEngines("CONT")),
            Hang.of("name server", site -> {
                site.startServer("names", SERVER);
                site.stopServer();
                site.create("waits", "--replicas 2 --network back --health-interval 1s "
                        + "--health-cmd ping${IFS}-c1${IFS}db.example.org" + SLEEP);
            }, "waits", HangSite::continueServer),
            Hang.of("registry", site -> {
                site.startServer("registry", SERVER);
                site.stopServer();
                site.tagImage(SERVER + ":5000/app:1", 1);
                site.create("waits", MANY + SERVER + ":5000/app:1 sleep 1d");
            }, "waits", site -> {
                site.tagImage(SERVER + ":5000/app:1", 0);
                site.continueServer();
            }));

    /// What a daemon starts, or writes to.
    static final List<Hang> OF_DAEMONS = List.of(
            ofPrograms("iptables", "iptables", "iptables-save", "iptables-restore"),
            ofPrograms("other programs", "ip", "bridge", "nft", "mount", "nsenter", "systemctl"),
            Hang.of("reader of the log", HangSite::stopLogReaders,
                    "node1.*reader of its daemon's log", HangSite::continueLogReaders),
            Hang.of("client that reads no answer", site -> {
                site.create("waits", "--constraint node.hostname==node1 busybox:lab seq 999999");
                Lab.await("it has printed", () ->
                        site.swarm("service logs --raw --tail 1 waits").out().contains("999999"));
                site.requestWithoutReading("/services/waits/logs?stdout=1&follow=1",
                        "/events?since=1", "/swarm/raft/log?follow=1", "/swarm/backup", "/tasks");
                site.swarm("service update -d --args sleep\u00a01d waits").ok();
            }, "", HangSite::closeClients));

    private Hangs() { }

    private static String volume() {
        return "--mount src=media,dst=/d,volume-opt=type=none,volume-opt=o=bind,"
                + "volume-opt=device=DIR/nas/d";
    }

    /// A service on a new network needs these programs, and one without a network does not.
    private static Hang ofPrograms(String name, String... programs) {
        return new Hang(name, site -> {
            site.blockPrograms(programs);
            site.swarm("network create -d overlay front").ok();
            site.create("waits", "--replicas 3 --network front -p 8080:80" + SLEEP);
        }, "node1.*did not end", 0, "", HangSite::releasePrograms);
    }

    /// The containers print more than the collector's socket holds, once it has stopped.
    private static void blockLogDriver(HangSite site) throws IOException {
        Files.writeString(site.dir.resolve("loud.sh"), """
                [ ! -e /d/go ] || exec sleep 1d
                until [ -e /d/go ]; do sleep 0.2; done
                seq 999999 &
                until grep -q pipe /proc/$!/wchan && sleep 2 && grep -q pipe /proc/$!/wchan; do
                    sleep 0.2
                done
                touch "/d/blocked-$(hostname)"
                exec sleep 1d
                """);
        site.startServer("collector", SERVER);
        site.create("waits", LOGGED);
        site.awaitContainers("waits", 2);
        site.stopServer();
        Files.createFile(site.dir.resolve("go"));
        Lab.await("both containers are blocked",
                () -> site.sh("ls blocked-* | wc -l").text().equals("2"));
    }
}
