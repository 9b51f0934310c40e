package e2e.install;

import static e2e.install.InstallSlow.DOCKER;
import static e2e.install.InstallSlow.ROOT;
import static e2e.install.InstallSlow.run;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// An installation on a host where a daemon or an engine already runs.
class InstallSoak {
    @Test
    void daemonTakesDockersSocketAndGivesItBack() throws IOException {
        run(DOCKER + """
            : 'the unit lets the daemon mount a tmpfs that the engine sees'
            [ -d /var/lib/swarm-secrets/var-lib-swarm ]
            engine=$(systemctl show --property=MainPID --value docker)
            swarm docker-socket on
            docker swarm init --advertise-addr 127.0.0.1
            docker node ls
            systemctl restart swarm
            docker node ls
            swarm node ls
            [ "$(docker info --format '{{.Swarm.ControlAvailable}}')" = true ]
            [ "$engine" = "$(systemctl show --property=MainPID --value docker)" ]
            systemctl restart docker
            docker ps
            : 'a unit that needs Docker to stop, when all units stop as in a shutdown'
            echo 'while systemctl --quiet is-active swarm; do sleep 0.1; done
                for _ in $(seq 10); do timeout 60 docker node ls || exit; done
                touch /served' > /stop
            printf '%s\n' '[Unit]' After=docker.service '[Service]' Type=oneshot \
                    RemainAfterExit=yes 'ExecStop=/bin/sh /stop' > client.service
            printf '%s\n' '[Unit]' 'Conflicts=client.service swarm-tasks.service swarm.socket' \
                    Conflicts=docker.socket After=docker.socket > end.target
            systemctl start client
            timeout 60 systemctl start end.target
            [ -e /served ]
            """, """
            set -eux
            systemctl start sockets.target multi-user.target
            docker node ls
            : 'without a temporary directory no class caches are made, which takes long'
            TMPDIR=/nonexistent make -C '%s' install
            systemctl restart swarm docker.socket docker
            docker node ls
            swarm docker-socket off
            [ "$(docker info --format '{{.Swarm.LocalNodeState}}')" = inactive ]
            swarm node ls
            systemctl restart docker
            docker ps
            : 'a switch that was cut short'
            touch /etc/systemd/system/swarm.socket
            swarm docker-socket on
            docker node ls
            make -C '%s' uninstall
            docker info
            [ -z "$(find /etc/systemd /usr/local -name '*swarm*')" ]
            """.formatted(ROOT, ROOT));
    }

    @Test
    void unitReplacesADaemonThatRunsOutsideIt() throws IOException {
        run("""
            SWARM_ENGINE=process swarm init --advertise-addr 127.0.0.1
            [ "$(main)" = 0 ]
            swarm service create --name web x sleep 1d
            task=$(cat /var/lib/swarm/tasks/*/pid)
            systemctl enable --now swarm
            [ "$(main)" = "$(cat /var/lib/swarm/lock)" ]
            swarm node ls
            [ "$task" = "$(cat /var/lib/swarm/tasks/*/pid)" ]
            swarm daemon --stop
            timeout 60 sh -c 'until [ "$(systemctl is-active swarm)" = inactive ]; do sleep 1; done'
            """);
    }

    @Test
    void uninstallStopsTheUnitAndNamesWhatKeepsRunning() throws IOException {
        run("""
            systemctl enable --now swarm
            swarm init --advertise-addr 127.0.0.1
            swarm --data-dir /tmp/other --host unix:///tmp/other.sock --engine none \\
                    init --advertise-addr 127.0.0.2
            main=$(main)
            make -C '%s' uninstall > /removed
            ! kill -0 "$main"
            grep -F 'its tasks keep running' /removed
            grep -Fx "The daemon of user root keeps running; stop it with: kill $(
                    cat /tmp/other/lock)" /removed
            [ -z "$(find /etc/systemd /usr/local -name '*swarm*')" ]
            """.formatted(ROOT));
    }

    /// docker-machine writes the first of these settings.
    @Test
    void socketStaysWithAnEngineThatOpensItItself() throws IOException {
        run(DOCKER + """
            mkdir docker.service.d
            echo 'MORE="-H unix:///run/docker.sock"' > /etc/default/docker
            for hosts in '-H unix:///var/run/docker.sock' '' '-H fd:// $MORE'; do
                printf '%s\\n' '[Service]' ExecStart= "ExecStart=/usr/sbin/dockerd $hosts" \\
                        > docker.service.d/10-machine.conf
                [ "$hosts" = "${hosts%MORE}" ] || echo EnvironmentFile=-/etc/default/docker \\
                        >> docker.service.d/10-machine.conf
                systemctl daemon-reload
                [ "$hosts" ] || systemctl stop docker
                if swarm docker-socket on 2> /refusal; then exit 1; fi
                grep -F 'the engine opens /run/docker.sock itself' /refusal
                [ ! -e swarm.socket ]
            done
            """);
    }
}
