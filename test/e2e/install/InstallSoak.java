package e2e.install;

import static e2e.install.InstallSlow.DOCKER;
import static e2e.install.InstallSlow.ROOT;
import static e2e.install.InstallSlow.run;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// An installation on a host where a daemon or an engine already runs.
class InstallSoak {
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
