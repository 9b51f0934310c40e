package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.BYTES;
import static swarm.cli.command.ValueType.CAP;
import static swarm.cli.command.ValueType.COMMAND;
import static swarm.cli.command.ValueType.CONFIG;
import static swarm.cli.command.ValueType.DECIMAL;
import static swarm.cli.command.ValueType.DOMAIN;
import static swarm.cli.command.ValueType.DRIVER;
import static swarm.cli.command.ValueType.DURATION;
import static swarm.cli.command.ValueType.ENV;
import static swarm.cli.command.ValueType.ENV_FILE;
import static swarm.cli.command.ValueType.FLOAT;
import static swarm.cli.command.ValueType.HOST;
import static swarm.cli.command.ValueType.IMAGE;
import static swarm.cli.command.ValueType.INT;
import static swarm.cli.command.ValueType.IP;
import static swarm.cli.command.ValueType.KEY;
import static swarm.cli.command.ValueType.LIST;
import static swarm.cli.command.ValueType.MOUNT;
import static swarm.cli.command.ValueType.NETWORK;
import static swarm.cli.command.ValueType.PORT;
import static swarm.cli.command.ValueType.PREF;
import static swarm.cli.command.ValueType.RESOURCE;
import static swarm.cli.command.ValueType.SECRET;
import static swarm.cli.command.ValueType.SHELL;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;
import static swarm.cli.command.ValueType.UINT;
import static swarm.cli.command.ValueType.ULIMIT;

import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.Flag;

/// The flags of `service create` and `service update`, and the field of the
/// request that each one sets.
///
/// The rules are applied in the order of the table. Flags without a rule are read by name in
/// `ServiceChanges`, `NetworkFlags` or `ServiceCommands`.
///
/// Source: the requests of Docker's own client for each of these flags.
final class ServiceFlags {
    private static final String PORT_FORMS = "8080:80[/udp], or published=8080,target=80 with "
            + "the optional fields protocol=tcp|udp|sctp and mode=ingress|host";
    private static final String MOUNT_FORM = "src=NAME|PATH,dst=PATH with the optional fields "
            + "type=volume|bind|tmpfs, readonly, volume-driver=, volume-opt=, volume-label=, "
            + "volume-subpath=, volume-nocopy, bind-propagation=, bind-recursive=, "
            + "bind-create-src, tmpfs-size= and tmpfs-mode=";
    private static final String TASK = "TaskTemplate.";
    private static final String CONTAINER = TASK + "ContainerSpec.";
    private static final String GENERIC_RESOURCES =
            TASK + "Resources.Reservations.GenericResources";
    private static final List<Row> TABLE = List.of(
            update(flag("args", COMMAND, "Arguments of the command").sets(CONTAINER + "Args")),
            both(flag("cap-add", CAP, "Add a Linux capability to the container")),
            both(flag("cap-drop", CAP, "Remove a Linux capability from the container")),
            create(flag("config", CONFIG, "Config as a file: NAME or source=NAME,target=FILE")
                    .adds(CONTAINER + "Configs")),
            update(flag("config-rm", LIST, "Take a config from the tasks")
                    .removes(CONTAINER + "Configs", "ConfigName")),
            update(flag("config-add", CONFIG, "Give the tasks a further config")
                    .adds(CONTAINER + "Configs")),
            create(flag("constraint", LIST, "Constraint, for example node.role==worker")
                    .adds(TASK + "Placement.Constraints")),
            update(flag("constraint-add", LIST, "Add a placement constraint")
                    .adds(TASK + "Placement.Constraints")),
            update(flag("constraint-rm", LIST, "Remove a placement constraint")
                    .removes(TASK + "Placement.Constraints")),
            create(flag("container-label", LIST, "Label of the containers")
                    .putsKey(CONTAINER + "Labels")),
            update(flag("container-label-rm", LIST, "Remove a container label by its key")
                    .removesKey(CONTAINER + "Labels")),
            update(flag("container-label-add", LIST, "Add or change a container label")
                    .putsKey(CONTAINER + "Labels")),
            both(flag('d', "detach", SWITCH, "Do not wait until the service has converged")),
            create(flag("dns", IP, "Name server of the containers")
                    .adds(CONTAINER + "DNSConfig.Nameservers")),
            update(flag("dns-add", IP, "Add a name server")
                    .adds(CONTAINER + "DNSConfig.Nameservers")),
            update(flag("dns-rm", LIST, "Remove a name server")
                    .removes(CONTAINER + "DNSConfig.Nameservers")),
            create(flag("dns-option", LIST, "Resolver option")
                    .adds(CONTAINER + "DNSConfig.Options")),
            update(flag("dns-option-add", LIST, "Add a resolver option")
                    .adds(CONTAINER + "DNSConfig.Options")),
            update(flag("dns-option-rm", LIST, "Remove a resolver option")
                    .removes(CONTAINER + "DNSConfig.Options")),
            create(flag("dns-search", DOMAIN, "Search domain")
                    .adds(CONTAINER + "DNSConfig.Search")),
            update(flag("dns-search-add", DOMAIN, "Add a search domain")
                    .adds(CONTAINER + "DNSConfig.Search")),
            update(flag("dns-search-rm", LIST, "Remove a search domain")
                    .removes(CONTAINER + "DNSConfig.Search")),
            both(flag("endpoint-mode", STRING, "\"vip\" or \"dnsrr\"").sets("EndpointSpec.Mode")),
            both(flag("entrypoint", COMMAND, "Run this, not the image's entry point")
                    .sets(CONTAINER + "Command")),
            create(flag("env-file", ENV_FILE, "File of environment variables")
                    .addsVariable(CONTAINER + "Env")),
            create(flag('e', "env", ENV, "Environment variable, NAME=value")
                    .addsVariable(CONTAINER + "Env")),
            update(flag("env-rm", LIST, "Remove an environment variable")
                    .removesVariable(CONTAINER + "Env")),
            update(flag("env-add", ENV, "Add or change an environment variable")
                    .addsVariable(CONTAINER + "Env")),
            update(flag("force", SWITCH, "Replace the tasks even if nothing changed")),
            both(flag("health-cmd", SHELL, "Command that checks the container's health")
                    .sets(CONTAINER + "Healthcheck.Test")),
            both(flag("health-interval", DURATION, "Time between two health checks")
                    .sets(CONTAINER + "Healthcheck.Interval")),
            both(flag("health-retries", INT, "Failed checks until it is unhealthy")
                    .sets(CONTAINER + "Healthcheck.Retries")),
            both(flag("health-start-interval", DURATION,
                    "Time between two checks during the start-up time")
                    .sets(CONTAINER + "Healthcheck.StartInterval")),
            both(flag("health-start-period", DURATION, "Start-up time, ignores failures")
                    .sets(CONTAINER + "Healthcheck.StartPeriod")),
            both(flag("health-timeout", DURATION, "Longest time for one check")
                    .sets(CONTAINER + "Healthcheck.Timeout")),
            create(flag("generic-resource", RESOURCE, "Resource to set aside, for example gpu=2")
                    .adds(GENERIC_RESOURCES, "DiscreteResourceSpec.Kind")),
            update(flag("generic-resource-rm", LIST, "Do not set aside this resource")
                    .removes(GENERIC_RESOURCES, "DiscreteResourceSpec.Kind")),
            update(flag("generic-resource-add", RESOURCE,
                    "Resource to set aside, for example gpu=2")
                    .adds(GENERIC_RESOURCES, "DiscreteResourceSpec.Kind")),
            create(flag("group", LIST, "Further group of the container's user")
                    .adds(CONTAINER + "Groups")),
            update(flag("group-add", LIST, "Add a group of the container's user")
                    .adds(CONTAINER + "Groups")),
            update(flag("group-rm", LIST, "Remove a group of the container's user")
                    .removes(CONTAINER + "Groups")),
            create(flag("host", HOST, "Line of the container's hosts file, name:address")
                    .adds(CONTAINER + "Hosts")),
            update(flag("host-rm", LIST, "Remove a name from the hosts file, name[:address]")),
            update(flag("host-add", HOST, "Add a line to the hosts file, name:address")
                    .adds(CONTAINER + "Hosts")),
            both(flag("hostname", STRING, "Host name of the container")
                    .sets(CONTAINER + "Hostname")),
            update(flag("image", IMAGE, "Image, with its tag").sets(CONTAINER + "Image")),
            both(flag("init", SWITCH, "Run a small init in each container")
                    .sets(CONTAINER + "Init")),
            both(flag("isolation", STRING, "Isolation technology of the container")
                    .sets(CONTAINER + "Isolation")),
            create(flag('l', "label", LIST, "Label of the service").putsKey("Labels")),
            update(flag("label-rm", LIST, "Remove a label of the service by its key")
                    .removesKey("Labels")),
            update(flag("label-add", LIST, "Add or change a label of the service")
                    .putsKey("Labels")),
            both(flag("limit-cpu", DECIMAL, "Most CPUs a task may use")
                    .sets(TASK + "Resources.Limits.NanoCPUs")),
            both(flag("limit-memory", BYTES, "Most memory a task may use")
                    .sets(TASK + "Resources.Limits.MemoryBytes")),
            both(flag("memory-swap", BYTES, "Swap space beside that memory, -1 for unlimited")
                    .sets(TASK + "Resources.SwapBytes")),
            both(flag("memory-swappiness", INT, "Tendency to swap, 0 to 100")
                    .sets(TASK + "Resources.MemorySwappiness")),
            both(flag("limit-pids", INT, "Most processes in a task")
                    .sets(TASK + "Resources.Limits.Pids")),
            both(flag("log-driver", DRIVER, "Logging driver of the containers")
                    .sets(TASK + "LogDriver")),
            both(flag("log-opt", LIST, "Option of the logging driver")
                    .putsKey(TASK + "LogDriver.Options")),
            both(flag("max-concurrent", UINT, "Tasks of a job at once, all if not given")),
            create(flag("mode", STRING,
                    "\"replicated\", \"global\", \"replicated-job\" or \"global-job\"")),
            create(flag("mount", MOUNT, "Mount a volume, a directory or a tmpfs: " + MOUNT_FORM)
                    .adds(CONTAINER + "Mounts", "Target")),
            update(flag("mount-add", MOUNT, "Add or change a mount: " + MOUNT_FORM)
                    .adds(CONTAINER + "Mounts", "Target")),
            update(flag("mount-rm", LIST, "Remove the mount at this path")
                    .removes(CONTAINER + "Mounts", "Target")),
            create(flag("name", STRING, "Name of the service").sets("Name")),
            create(flag("network", NETWORK, "Network of the tasks: NAME or name=NAME,alias=OTHER")),
            update(flag("network-add", NETWORK, "Attach the tasks to a further network")),
            update(flag("network-rm", LIST, "Detach the tasks from a network")),
            both(flag("no-healthcheck", SWITCH, "Ignore the health check of the image")),
            both(flag("no-resolve-image", SWITCH,
                    "Do not record the image's digest and platforms")),
            both(flag("oom-score-adj", INT,
                    "Tendency to be killed when memory runs out, -1000 to 1000")
                    .sets(CONTAINER + "OomScoreAdj")),
            create(flag("placement-pref", PREF, "Spread tasks over the values of a label")
                    .adds(TASK + "Placement.Preferences")),
            update(flag("placement-pref-rm", PREF, "Remove a placement preference")
                    .removes(TASK + "Placement.Preferences")),
            update(flag("placement-pref-add", PREF, "Add a placement preference")
                    .adds(TASK + "Placement.Preferences")),
            create(flag('p', "publish", PORT, "Publish a port: " + PORT_FORMS)
                    .adds("EndpointSpec.Ports")),
            update(flag("publish-rm", PORT, "Remove a published port")
                    .removes("EndpointSpec.Ports", "TargetPort", "Protocol", "PublishMode")),
            update(flag("publish-add", PORT, "Publish a further port: " + PORT_FORMS)
                    .adds("EndpointSpec.Ports")),
            both(flag('q', "quiet", SWITCH, "Show no progress")),
            both(flag("read-only", SWITCH, "Mount the container's root read-only")
                    .sets(CONTAINER + "ReadOnly")),
            both(flag("replicas", UINT, "Number of tasks")),
            both(flag("replicas-max-per-node", UINT, "Most tasks on one node")
                    .sets(TASK + "Placement.MaxReplicas")),
            both(flag("reserve-cpu", DECIMAL, "CPUs to set aside for a task")
                    .sets(TASK + "Resources.Reservations.NanoCPUs")),
            both(flag("reserve-memory", BYTES, "Memory to set aside")
                    .sets(TASK + "Resources.Reservations.MemoryBytes")),
            both(flag("restart-condition", STRING, "\"none\", \"on-failure\" or \"any\"")
                    .sets(TASK + "RestartPolicy.Condition")),
            both(flag("restart-delay", DURATION, "Time between restarts")
                    .sets(TASK + "RestartPolicy.Delay")),
            both(flag("restart-max-attempts", UINT, "Maximum number of restarts")
                    .sets(TASK + "RestartPolicy.MaxAttempts")),
            both(flag("restart-window", DURATION, "Time in which restarts count")
                    .sets(TASK + "RestartPolicy.Window")),
            update(flag("rollback", SWITCH, "Return to the specification before the last update")),
            create(flag("secret", SECRET, "Secret as a file: NAME or source=NAME,target=FILE")
                    .adds(CONTAINER + "Secrets")),
            update(flag("secret-rm", LIST, "Take a secret from the tasks")
                    .removes(CONTAINER + "Secrets", "SecretName")),
            update(flag("secret-add", SECRET, "Give the tasks a further secret")
                    .adds(CONTAINER + "Secrets")),
            both(flag("stop-grace-period", DURATION, "Time between stop signal and SIGKILL")
                    .sets(CONTAINER + "StopGracePeriod")),
            both(flag("stop-signal", STRING, "Signal that stops the container")
                    .sets(CONTAINER + "StopSignal")),
            create(flag("sysctl", LIST, "Kernel parameter of the container")
                    .putsKey(CONTAINER + "Sysctls")),
            update(flag("sysctl-rm", KEY, "Remove a kernel parameter")
                    .removesKey(CONTAINER + "Sysctls")),
            update(flag("sysctl-add", LIST, "Add or change a kernel parameter")
                    .putsKey(CONTAINER + "Sysctls")),
            both(flag('t', "tty", SWITCH, "Give the container a terminal").sets(CONTAINER + "TTY")),
            create(flag("ulimit", ULIMIT, "Limit of the container, name=soft[:hard]")
                    .adds(CONTAINER + "Ulimits", "Name")),
            update(flag("ulimit-rm", LIST, "Remove a limit")
                    .removes(CONTAINER + "Ulimits", "Name")),
            update(flag("ulimit-add", ULIMIT, "Add or change a limit")
                    .adds(CONTAINER + "Ulimits", "Name")),
            both(flag('u', "user", STRING, "User of the container, user[:group]")
                    .sets(CONTAINER + "User")),
            both(flag("with-registry-auth", SWITCH,
                    "Send the nodes your credentials for the registry")),
            both(flag('w', "workdir", STRING, "Working directory in the container")
                    .sets(CONTAINER + "Dir")));

    /// The command that has a flag.
    enum Scope { CREATE, UPDATE, BOTH }

    private record Row(Scope scope, Flag flag) { }

    private ServiceFlags() {
    }

    /// Returns the flags of one command.
    static List<Flag> of(Scope command) {
        List<Flag> flags = new ArrayList<>();
        for (Row row : TABLE) {
            if (row.scope() == command || row.scope() == Scope.BOTH) {
                flags.add(row.flag());
            }
        }
        flags.addAll(ofUpdateConfig("update", "UpdateConfig"));
        flags.addAll(ofUpdateConfig("rollback", "RollbackConfig"));
        return flags;
    }

    /// Returns the flags that an update and a rollback both have.
    private static List<Flag> ofUpdateConfig(String kind, String path) {
        return List.of(
                flag(kind + "-delay", DURATION, "Time between two tasks").sets(path + ".Delay"),
                flag(kind + "-failure-action", STRING, "\"pause\", \"continue\" or \"rollback\"")
                        .sets(path + ".FailureAction"),
                flag(kind + "-max-failure-ratio", FLOAT, "Tolerated failures, 0 to 1")
                        .sets(path + ".MaxFailureRatio"),
                flag(kind + "-monitor", DURATION, "Monitoring time after each new task")
                        .sets(path + ".Monitor"),
                flag(kind + "-order", STRING, "\"start-first\" or \"stop-first\"")
                        .sets(path + ".Order"),
                flag(kind + "-parallelism", UINT, "Tasks at once, 0 for all")
                        .sets(path + ".Parallelism"));
    }

    private static Row create(Flag flag) {
        return new Row(Scope.CREATE, flag);
    }

    private static Row update(Flag flag) {
        return new Row(Scope.UPDATE, flag);
    }

    private static Row both(Flag flag) {
        return new Row(Scope.BOTH, flag);
    }
}
