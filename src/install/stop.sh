#!/bin/sh
# stop.sh PREFIX UNITDIR: for `make uninstall`. Stops the daemon that systemd runs from this
# installation, and names everything that keeps running.
jar=$1/lib/swarm/swarm.jar
unit=$(systemctl show --property=FragmentPath --value swarm.service 2>/dev/null)
if [ "$unit" = "$2/swarm.service" ]; then
    [ ! -e /etc/systemd/system/swarm.socket ] || sh "$1/lib/swarm/docker-socket.sh" off
    systemctl --quiet disable --now swarm.service
    systemctl --quiet stop swarm-tasks.service
    [ ! -e /var/lib/swarm/node.json ] || echo "This host is still a node of its swarm: its tasks" \
        "keep running, and /var/lib/swarm has its state. To end both, install swarm again and run" \
        "\`swarm leave --force\` before \`make uninstall\`."
fi
ps -ww -eo pid=,user=,args= | while read -r pid user command; do
    case $command in
    *"$jar swarm.Main daemon"* | *"$jar daemon"*)
        echo "The daemon of user $user keeps running; stop it with: kill $pid" ;;
    esac
done
