package swarm.cli;

/// The flags of `service create` and `service update`, and the field of the
/// request that each one sets.
///
/// A line starts with `c` (create), `u` (update) or `b` (both). Its last column is a rule for
/// `SpecPatch`. Flags without a rule are read by name in `ServiceChanges`, `NetworkFlags` or
/// `ServiceCommands`.
///
/// Source: the requests of Docker's own client for each of these flags.
final class ServiceFlags {
    private static final String TABLE = """
        u --args command|Arguments of the command|=C.Args
        b --cap-add cap|Add a Linux capability to the container
        b --cap-drop cap|Remove a Linux capability from the container
        c --config config|Config as a file: NAME or source=NAME,target=FILE|+C.Configs
        u --config-rm list|Take a config from the tasks|-C.Configs/ConfigName
        u --config-add config|Give the tasks a further config|+C.Configs
        c --constraint list|Constraint, for example node.role==worker|+T.Placement.Constraints
        u --constraint-add list|Add a placement constraint|+T.Placement.Constraints
        u --constraint-rm list|Remove a placement constraint|-T.Placement.Constraints
        c --container-label list|Label of the containers|{C.Labels
        u --container-label-rm list|Remove a container label by its key|}C.Labels
        u --container-label-add list|Add or change a container label|{C.Labels
        b -d, --detach|Do not wait until the service has converged
        c --dns ip|Name server of the containers|+C.DNSConfig.Nameservers
        u --dns-add ip|Add a name server|+C.DNSConfig.Nameservers
        u --dns-rm list|Remove a name server|-C.DNSConfig.Nameservers
        c --dns-option list|Resolver option|+C.DNSConfig.Options
        u --dns-option-add list|Add a resolver option|+C.DNSConfig.Options
        u --dns-option-rm list|Remove a resolver option|-C.DNSConfig.Options
        c --dns-search domain|Search domain|+C.DNSConfig.Search
        u --dns-search-add domain|Add a search domain|+C.DNSConfig.Search
        u --dns-search-rm list|Remove a search domain|-C.DNSConfig.Search
        b --endpoint-mode string|"vip" or "dnsrr"|=EndpointSpec.Mode
        b --entrypoint command|Run this, not the image's entry point|=C.Command
        c --env-file env-file|File of environment variables|+C.Env/=
        c -e, --env env|Environment variable, NAME=value|+C.Env/=
        u --env-rm list|Remove an environment variable|-C.Env/=
        u --env-add env|Add or change an environment variable|+C.Env/=
        u --force|Replace the tasks even if nothing changed
        b --health-cmd shell|Command that checks the container's health|=C.Healthcheck.Test
        b --health-interval duration|Time between two health checks|=C.Healthcheck.Interval
        b --health-retries int|Failed checks until it is unhealthy|=C.Healthcheck.Retries
        b --health-start-interval duration|Time between two checks during the start-up time\
        |=C.Healthcheck.StartInterval
        b --health-start-period duration|Start-up time, ignores failures|=C.Healthcheck.StartPeriod
        b --health-timeout duration|Longest time for one check|=C.Healthcheck.Timeout
        c --generic-resource resource|Resource to set aside, for example gpu=2\
        |+T.Resources.Reservations.GenericResources/DiscreteResourceSpec.Kind
        u --generic-resource-rm list|Do not set aside this resource\
        |-T.Resources.Reservations.GenericResources/DiscreteResourceSpec.Kind
        u --generic-resource-add resource|Resource to set aside, for example gpu=2\
        |+T.Resources.Reservations.GenericResources/DiscreteResourceSpec.Kind
        c --group list|Further group of the container's user|+C.Groups
        u --group-add list|Add a group of the container's user|+C.Groups
        u --group-rm list|Remove a group of the container's user|-C.Groups
        c --host host|Line of the container's hosts file, name:address|+C.Hosts
        u --host-rm list|Remove a name from the hosts file, name[:address]
        u --host-add host|Add a line to the hosts file, name:address|+C.Hosts
        b --hostname string|Host name of the container|=C.Hostname
        u --image image|Image, with its tag|=C.Image
        b --init|Run a small init in each container|=C.Init
        b --isolation string|Isolation technology of the container|=C.Isolation
        c -l, --label list|Label of the service|{Labels
        u --label-rm list|Remove a label of the service by its key|}Labels
        u --label-add list|Add or change a label of the service|{Labels
        b --limit-cpu decimal|Most CPUs a task may use|=T.Resources.Limits.NanoCPUs
        b --limit-memory bytes|Most memory a task may use|=T.Resources.Limits.MemoryBytes
        b --memory-swap bytes|Swap space beside that memory, -1 for unlimited|=T.Resources.SwapBytes
        b --memory-swappiness int|Tendency to swap, 0 to 100|=T.Resources.MemorySwappiness
        b --limit-pids int|Most processes in a task|=T.Resources.Limits.Pids
        b --log-driver driver|Logging driver of the containers|=T.LogDriver
        b --log-opt list|Option of the logging driver|{T.LogDriver.Options
        b --max-concurrent uint|Tasks of a job at once, all if not given
        c --mode string|"replicated", "global", "replicated-job" or "global-job"
        c --mount mount|Mount a volume, a directory or a tmpfs|+C.Mounts/Target
        u --mount-add mount|Add or change a mount|+C.Mounts/Target
        u --mount-rm list|Remove the mount at this path|-C.Mounts/Target
        c --name string|Name of the service|=Name
        c --network network|Network of the tasks: NAME or name=NAME,alias=OTHER
        u --network-add network|Attach the tasks to a further network
        u --network-rm list|Detach the tasks from a network
        b --no-healthcheck|Ignore the health check of the image
        b --no-resolve-image|Do not record the image's digest and platforms
        b --oom-score-adj int|Tendency to be killed when memory runs out, -1000 to 1000\
        |=C.OomScoreAdj
        c --placement-pref pref|Spread tasks over the values of a label|+T.Placement.Preferences
        u --placement-pref-rm pref|Remove a placement preference|-T.Placement.Preferences
        u --placement-pref-add pref|Add a placement preference|+T.Placement.Preferences
        c -p, --publish port|Publish a port|+EndpointSpec.Ports
        u --publish-rm port|Remove a published port\
        |-EndpointSpec.Ports/TargetPort&Protocol&PublishMode
        u --publish-add port|Publish a further port|+EndpointSpec.Ports
        b -q, --quiet|Show no progress
        b --read-only|Mount the container's root read-only|=C.ReadOnly
        b --replicas uint|Number of tasks
        b --replicas-max-per-node uint|Most tasks on one node|=T.Placement.MaxReplicas
        b --reserve-cpu decimal|CPUs to set aside for a task|=T.Resources.Reservations.NanoCPUs
        b --reserve-memory bytes|Memory to set aside|=T.Resources.Reservations.MemoryBytes
        b --restart-condition string|"none", "on-failure" or "any"|=T.RestartPolicy.Condition
        b --restart-delay duration|Time between restarts|=T.RestartPolicy.Delay
        b --restart-max-attempts uint|Maximum number of restarts|=T.RestartPolicy.MaxAttempts
        b --restart-window duration|Time in which restarts count|=T.RestartPolicy.Window
        u --rollback|Return to the specification before the last update
        c --secret secret|Secret as a file: NAME or source=NAME,target=FILE|+C.Secrets
        u --secret-rm list|Take a secret from the tasks|-C.Secrets/SecretName
        u --secret-add secret|Give the tasks a further secret|+C.Secrets
        b --stop-grace-period duration|Time between stop signal and SIGKILL|=C.StopGracePeriod
        b --stop-signal string|Signal that stops the container|=C.StopSignal
        c --sysctl list|Kernel parameter of the container|{C.Sysctls
        u --sysctl-rm key|Remove a kernel parameter|}C.Sysctls
        u --sysctl-add list|Add or change a kernel parameter|{C.Sysctls
        b -t, --tty|Give the container a terminal|=C.TTY
        c --ulimit ulimit|Limit of the container, name=soft[:hard]|+C.Ulimits/Name
        u --ulimit-rm list|Remove a limit|-C.Ulimits/Name
        u --ulimit-add ulimit|Add or change a limit|+C.Ulimits/Name
        b -u, --user string|User of the container, user[:group]|=C.User
        b --with-registry-auth|Send the nodes your credentials for the registry
        b -w, --workdir string|Working directory in the container|=C.Dir
        """;
    /// Also used for `rollback`.
    private static final String UPDATE = """
        b --update-delay duration|Time between two tasks|=UpdateConfig.Delay
        b --update-failure-action string|"pause", "continue" or "rollback"\
        |=UpdateConfig.FailureAction
        b --update-max-failure-ratio float|Tolerated failures, 0 to 1|=UpdateConfig.MaxFailureRatio
        b --update-monitor duration|Monitoring time after each new task|=UpdateConfig.Monitor
        b --update-order string|"start-first" or "stop-first"|=UpdateConfig.Order
        b --update-parallelism uint|Tasks at once, 0 for all|=UpdateConfig.Parallelism
        """;

    private ServiceFlags() {
    }

    /// Returns the table of one command, without the first column.
    static String of(char which) {
        StringBuilder lines = new StringBuilder();
        for (String line : (TABLE + UPDATE + UPDATE.replace("update", "rollback")
                .replace("UpdateConfig", "RollbackConfig")).split("\n")) {
            if (line.charAt(0) == which || line.charAt(0) == 'b') {
                lines.append(line, 2, line.length()).append('\n');
            }
        }
        return lines.toString();
    }
}
