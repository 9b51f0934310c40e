#!/bin/sh
# await-clients.sh: for swarm.service. Delays the daemon's stop while units with
# `After=docker.service` are stopping, as at a shutdown. They may reach Docker through the daemon.
# systemd cannot order this, because the daemon has to stop before the engine too.
clients=$(systemctl show --value --property=Before docker.service)

# If no other job is running, the remaining clients wait for the daemon's stop themselves.
clients_are_stopping() {
    systemctl list-jobs --no-legend --full | {
        client='' running=''
        while read -r _ unit type state; do
            case $unit in swarm.service | swarm-tasks.service) continue ;; esac
            [ "$type" = stop ] || continue
            case " $clients " in *" $unit "*) client=yes ;; esac
            [ "$state" != running ] || running=yes
        done
        [ "$client" ] && [ "$running" ]
    }
}

while clients_are_stopping; do sleep 0.2; done
