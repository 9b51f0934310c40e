package swarm.core.api;

import java.util.List;
import java.util.TreeMap;
import swarm.core.model.Problem;

/// Writes metrics as text: for each metric its description, then its samples.
///
///     # HELP swarm_manager_nodes The number of nodes by state.
///     # TYPE swarm_manager_nodes gauge
///     swarm_manager_nodes{state="down"} 1
///
/// Source: Prometheus, "Exposition formats", version 0.0.4.
public final class MetricsText {
    private static final String PREFIX = "swarm_";

    private final StringBuilder out = new StringBuilder();
    /// The name of the metric that was begun last.
    private String name = "";

    /// Begins a metric of the type `gauge`, `counter` or `histogram`.
    public MetricsText begin(String type, String metric, String help) {
        name = PREFIX + metric;
        out.append("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
        return this;
    }

    public MetricsText gauge(String metric, String help) {
        return begin("gauge", metric, help);
    }

    /// Adds a sample of the present metric. `labels` are names and values in turn.
    public void add(long value, String... labels) {
        addPart("", Long.toString(value), labels);
    }

    public void add(boolean value, String... labels) {
        add(value ? 1 : 0, labels);
    }

    /// Adds a sample whose name has a suffix, as those of a histogram do.
    public void addPart(String suffix, String value, String... labels) {
        out.append(name).append(suffix);
        for (int at = 0; at < labels.length; at += 2) {
            out.append(at == 0 ? '{' : ',').append(labels[at]).append("=\"").append(labels[at + 1]
                    .replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")).append('"');
        }
        out.append(labels.length == 0 ? " " : "} ").append(value).append('\n');
    }

    /// Adds the number of problems of each kind that occurs. The causes are left out, because they
    /// may quote anything.
    public void addKinds(List<Problem> problems) {
        TreeMap<String, Integer> counts = new TreeMap<>();
        problems.forEach(problem -> counts.merge(problem.kind(), 1, Integer::sum));
        counts.forEach((kind, count) -> add(count, "kind", kind));
    }

    public String text() {
        return out.toString();
    }
}
