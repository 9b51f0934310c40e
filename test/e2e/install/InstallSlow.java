package e2e.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// An installed swarm on a host that systemd has started (`systemd.sh`).
class InstallSlow {
    static final Path ROOT = TestPaths.dir().getParent();
    static final String JDK = System.getProperty("java.home");
    /// What an administrator does first. The unit's daemon does not see the shell's variables.
    private static final String INSTALL = """
            set -eux
            export JAVA_HOME='%s' SWARM_HOSTNAME=
            mkdir /etc/default
            printf 'SWARM_ENGINE=process\\nJAVA_HOME=%%s\\n' "$JAVA_HOME" > /etc/default/swarm
            JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 make -C '%s' install > /installed
            main() { systemctl show --property=MainPID --value swarm; }
            """.formatted(JDK, ROOT);

    /// An engine with the units of Docker's package, but without networks.
    static final String DOCKER = """
            sed -i /SWARM_ENGINE/d /etc/default/swarm
            no_networks='--bridge none --iptables=false --ip-forward=false'
            cd /etc/systemd/system
            printf '%s\n' '[Socket]' ListenStream=/run/docker.sock SocketMode=0660 \
                    '[Install]' WantedBy=sockets.target > docker.socket
            printf '%s\n' '[Unit]' After=docker.socket Requires=docker.socket '[Service]' \
                    Type=notify KillMode=process Delegate=yes \
                    "ExecStart=/usr/sbin/dockerd -H fd:// $no_networks" \
                    '[Install]' WantedBy=multi-user.target > docker.service
            systemctl enable --now docker.socket docker swarm
            """;

    @Test
    void initStartsTheUnitAndARestartReturnsWhenTheDaemonAnswers() throws IOException {
        run("""
            grep -F 'Next: `systemctl enable --now swarm`' /installed
            : 'a line that systemd would misread is refused by the commands and by the unit'
            echo 'export SWARM_DATA_DIR=/data' >> /etc/default/swarm
            swarm init 2>&1 | grep -F 'line 3 (SWARM_DATA_DIR) begins with `export`'
            swarm install 2>&1 | grep '^cannot install swarm: .* line 3 '
            if systemctl start swarm; then false; fi
            systemctl stop swarm
            sed -i /export/d /etc/default/swarm
            swarm init --advertise-addr 127.0.0.1 2> /warned
            grep -F 'this node will not start at boot. Run `swarm install`' /warned
            first=$(main)
            swarm --data-dir /trial uninstall 2>&1 | grep -F "/trial is not that of this host's"
            [ "$first" = "$(cat /var/lib/swarm/lock)" ]
            : 'the jar has the same files as make, and enables the unit'
            swarm install | grep -Fx 'All files are already in place.'
            systemctl is-enabled swarm
            [ "$(main)" = "$first" ]
            swarm status | grep -F 'no problems'
            systemctl restart swarm
            swarm node ls
            kill -KILL "$(main)"
            until [ "$(systemctl show --property=NRestarts --value swarm)" = 1 ]; do sleep 0.1; done
            systemctl start swarm
            swarm node ls
            [ "$(systemctl show --property=StartLimitIntervalUSec --value swarm)" = 0 ]
            [ "$(systemctl show --property=OOMScoreAdjust --value swarm)" = -500 ]
            [ "$(systemctl show --property=MemorySwapMax --value swarm)" = 0 ]
            """);
    }

    /// `InstallSoak` also restarts the units and the host. Without a temporary directory no class
    /// caches are made, which takes long.
    @Test
    void dockersClientReachesTheSwarmWhileTheDaemonHasItsSocket() throws IOException {
        runAfter(INSTALL.replace("make -C", "TMPDIR=/nonexistent make -C"), """
            echo JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 >> /etc/default/swarm
            """ + DOCKER + """
            swarm docker-socket on
            hostname renamed
            docker swarm init --advertise-addr 127.0.0.1
            [ "$(docker node ls --format {{.Hostname}})" = renamed ]
            : 'clients find a member by the name that it has in the swarm'
            hostname later
            [ "$(docker info --format {{.Name}})" = renamed ]
            swarm docker-socket off
            [ "$(docker info --format '{{.Swarm.LocalNodeState}}')" = inactive ]
            swarm node ls
            [ -d /var/lib/swarm-secrets ]
            SUDO_USER=ann swarm uninstall > /removed 2>&1
            head -n 1 /removed | grep '^Warning: .*`sudo swarm leave --force`'
            [ ! -e /var/lib/swarm-secrets ]
            """);
    }

    /// Runs an installation and the first script on a new host, and each other script after
    /// another start of the host.
    static void run(String... scripts) throws IOException {
        runAfter(INSTALL, scripts);
    }

    /// The same, with `first` in place of the installation.
    static void runAfter(String first, String... scripts) throws IOException {
        boolean root = "root".equals(System.getProperty("user.name"));
        TestEngine.need(root && Files.exists(Path.of("/usr/lib/systemd/systemd")),
                "this needs root and systemd");
        Path dir = TempDirectory.make("swi");
        String before = first;
        for (String script : scripts) {
            Path file = Files.writeString(dir.resolve("script"), before + script);
            CommandResult result = CommandResult.run("sh", ROOT + "/test/e2e/systemd.sh",
                    dir.toString(), file.toString(), ROOT.toString(), JDK);
            assertEquals(0, result.status(), result.out() + result.err());
            before = "";
        }
        TempDirectory.remove(dir);
    }
}
