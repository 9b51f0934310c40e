package swarm.cli;

/// The templates of `inspect --pretty` for services and nodes, in Docker's layout.
final class InspectTemplates {
    /// Also used for `Rollback`.
    private static final String UPDATE = """
        {{with .Spec.UpdateConfig}}UpdateConfig:
         Parallelism:\t{{.Parallelism}}
        {{if .Delay}} Delay:\t\t{{nano .Delay}}s\n{{end}}\
         On failure:\t{{.FailureAction}}
         Monitoring Period: {{nano .Monitor}}s
         Max failure ratio: {{.MaxFailureRatio}}
         Update order:      {{.Order}}
        {{end}}\
        """;
    private static final String SERVICE_HEAD = """

        ID:\t\t{{.ID}}
        Name:\t\t{{.Spec.Name}}
        {{with .Spec.Labels}}Labels:\n{{range $k, $v := .}} {{$k}}={{$v}}\n{{end}}{{end}}\
        Service Mode:{{with .Spec.Mode.Replicated}}\tReplicated\n Replicas:\t{{.Replicas}}{{end}}\
        {{if eq (json .Spec.Mode.Global) "{}"}}\tGlobal{{end}}
        {{with .UpdateStatus}}UpdateStatus:
         State:\t\t{{.State}}
         Started:\t{{ago .StartedAt}}
        {{if eq .State "completed"}} Completed:\t{{ago .CompletedAt}}\n{{end}}\
         Message:\t{{.Message}}
        {{end}}\
        Placement:
        {{with .Spec.TaskTemplate.Placement}}\
        {{if .Constraints}} Constraints:\t{{.Constraints}}\n{{end}}\
        {{range .Preferences}} Preferences:   spread={{.Spread.SpreadDescriptor}}\n{{end}}\
        {{if .MaxReplicas}} Max Replicas Per Node:   {{.MaxReplicas}}\n{{end}}\
        {{end}}\
        """;
    private static final String SERVICE_TAIL = """
        {{with .Spec.TaskTemplate.ContainerSpec}}ContainerSpec:
         Image:\t\t{{.Image}}
        {{if .Args}} Args:\t\t{{join .Args " "}}\n{{end}}\
        {{if .Env}} Env:\t\t{{join .Env " "}}\n{{end}}\
        {{if .Dir}} Dir:\t\t{{.Dir}}\n{{end}}\
        {{if .User}} User:\t\t{{.User}}\n{{end}}\
        {{range .Mounts}} Mount:\t\t{{.Type}} {{.Source}} at {{.Target}}\
        {{if .ReadOnly}}, read-only{{end}}\n{{end}}\
        {{range .Secrets}} Secret:\t{{.SecretName}} at {{.File.Name}}\n{{end}}\
        {{range .Configs}} Config:\t{{.ConfigName}} at {{.File.Name}}\n{{end}}\
        {{with .Healthcheck}} Healthcheck:\t{{join .Test " "}}\n{{end}}\
        {{end}}\
        Resources:
        {{with .Spec.TaskTemplate.Resources.Reservations}} Reservations:
        {{if .NanoCPUs}}  CPU:\t\t{{nano .NanoCPUs}}\n{{end}}\
        {{if .MemoryBytes}}  Memory:\t{{size .MemoryBytes}}\n{{end}}{{end}}\
        {{with .Spec.TaskTemplate.Resources.Limits}} Limits:
        {{if .NanoCPUs}}  CPU:\t\t{{nano .NanoCPUs}}\n{{end}}\
        {{if .MemoryBytes}}  Memory:\t{{size .MemoryBytes}}\n{{end}}\
        {{if .Pids}}  PIDs:\t\t{{.Pids}}\n{{end}}{{end}}\
        Endpoint Mode:\t{{or .Spec.EndpointSpec.Mode "vip"}}
        {{with .Endpoint.Ports}}Ports:
        {{range .}} PublishedPort = {{.PublishedPort}}
          Protocol = {{.Protocol}}
          TargetPort = {{.TargetPort}}
          PublishMode = {{.PublishMode}}
        {{end}}{{end}}""";
    static final String SERVICE = SERVICE_HEAD + UPDATE
            + UPDATE.replace("Update", "Rollback") + SERVICE_TAIL;

    static final String NODE = """
        ID:\t\t\t{{.ID}}
        {{with .Spec.Labels}}Labels:\n{{range $k, $v := .}} - {{$k}}={{$v}}\n{{end}}{{end}}\
        Hostname:              \t{{.Description.Hostname}}
        Joined at:             \t{{.CreatedAt}}
        Status:
         State:\t\t\t{{title .Status.State}}
        {{if .Status.Message}} Message:              \t{{.Status.Message}}\n{{end}}\
         Availability:         \t{{title .Spec.Availability}}
         Address:\t\t{{.Status.Addr}}
        {{if .Status.DataPathAddr}} Data Path Address:\t{{.Status.DataPathAddr}}\n{{end}}\
        {{if .Status.Relayed}} Relayed:\t\tYes, it is behind a NAT\n{{end}}\
        {{with .ManagerStatus}}Manager Status:
         Address:\t\t{{.Addr}}
         Raft Status:\t\t{{title .Reachability}}
         Leader:\t\t{{if .Leader}}Yes{{else}}No{{end}}
        {{end}}\
        Platform:
         Operating System:\t{{.Description.Platform.OS}}
         Architecture:\t\t{{.Description.Platform.Architecture}}
        Resources:
         CPUs:\t\t\t{{nano .Description.Resources.NanoCPUs}}
         Memory:\t\t{{size .Description.Resources.MemoryBytes}}
        Engine Version:\t\t{{.Description.Engine.EngineVersion}}
        {{with .Description.SwarmVersion}}Swarm Version:\t\t{{.}}\n{{end}}\
        {{with .Description.TLSInfo}}TLS Info:
         TrustRoot:
        {{.TrustRoot}}
         Issuer Subject:\t{{.CertIssuerSubject}}
         Issuer Public Key:\t{{.CertIssuerPublicKey}}
        {{end}}""";

    private InspectTemplates() {
    }
}
