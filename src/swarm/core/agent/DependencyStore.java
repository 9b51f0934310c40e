package swarm.core.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import swarm.core.engine.EngineCall.ContainerFile;
import swarm.core.model.Dependency;
import swarm.core.model.FileReference;
import swarm.core.model.Mount;
import swarm.core.model.Task;
import swarm.core.protocol.DependencyUse;
import swarm.json.GoString;
import swarm.json.Json;
import swarm.json.Template;
import swarm.json.TemplateException;

/// The secrets and configs that managers sent for this node's tasks. They are only kept in memory.
/// After a restart the agent waits for them again before it creates a container that needs one.
final class DependencyStore {
    /// The files that the assigned tasks need.
    final DependencyUse use = new DependencyUse();

    /// By id. Dropped when no task needs them; the dispatcher relies on this.
    private final SortedMap<String, Dependency> held = new TreeMap<>();

    /// A container cannot be created, because a secret or config was removed or a template cannot
    /// be expanded.
    static final class UnusableException extends Exception {
        private static final long serialVersionUID = 1;

        UnusableException(String message) {
            super(message);
        }
    }

    void hold(Dependency some) {
        held.put(some.id(), some);
    }

    /// Drops the files that no task needs any longer.
    void dropUnused() {
        use.takeUnused().forEach(held::remove);
    }

    /// Returns the id of a secret or config that the task lacks; empty if it has all.
    Optional<String> missingFor(Task task) {
        return task.files().stream().map(FileReference::id).filter(id -> !held.containsKey(id))
                .findFirst();
    }

    /// Returns the files of a task. Templates can refer to the fields in `data`, and to the
    /// expanded environment `env`. A secret or config without data was removed from the swarm.
    ///
    /// @throws UnusableException if a file was removed, or its template cannot be expanded
    List<ContainerFile> of(Task task, List<String> env, Json.Obj data) throws UnusableException {
        List<ContainerFile> files = new ArrayList<>();
        for (FileReference file : task.files()) {
            Dependency.Spec spec = held.get(file.id()).spec();
            if (spec.data().length == 0) {
                throw new UnusableException(file.name() + " was removed from the swarm");
            }
            FileReference.Target target = file.file().orElseThrow();
            files.add(new ContainerFile(file.path(), target.uid(), target.gid(), target.mode(),
                    spec.templating().isEmpty() ? spec.data() : expanded(spec, task, env, data)));
        }
        return files;
    }

    /// Expands the template in a secret or config. It can refer to the same fields as the templates
    /// of a service. It can also refer to the task's environment, and to the task's other files by
    /// the names of their targets. The content of those files is not expanded. (swarmkit
    /// template/context.go)
    private byte[] expanded(Dependency.Spec spec, Task task, List<String> env, Json.Obj data)
            throws UnusableException {
        String driver = spec.templating().map(Mount.DriverConfig::name).orElse("");
        if (!driver.equals("golang")) {
            throw new UnusableException(spec.name() + " has the unknown template driver " + driver);
        }
        List<String> missing = new ArrayList<>();
        TreeMap<String, UnaryOperator<Json>> functions = new TreeMap<>();
        functions.put("secret", name -> text(task.spec().container().secrets(), name, missing));
        functions.put("config", name -> text(task.spec().container().configs(), name, missing));
        functions.put("env", name -> env.stream()
                .filter(entry -> entry.startsWith(name.asStr() + "=")).findFirst()
                .<Json>map(entry -> new Json.Str(entry.substring(name.asStr().length() + 1)))
                .orElse(Json.NULL));
        String text;
        try {
            text = Template.expand(GoString.of(spec.data()), data, List.of(), functions);
        } catch (TemplateException templateException) {
            throw new UnusableException(
                    "expanding " + spec.name() + " failed: " + templateException.getMessage());
        }
        if (!missing.isEmpty()) {
            throw new UnusableException("the template " + spec.name() + " names "
                    + missing.getFirst()
                    + ", which the task does not have");
        }
        return GoString.bytes(text);
    }

    private Json text(List<? extends FileReference> files, Json name, List<String> missing) {
        Optional<String> text = files.stream().filter(file ->
                file.file().orElseThrow().name().equals(name.asStr())).findFirst()
                .map(file -> GoString.of(held.get(file.id()).spec().data()));
        missing.addAll(text.isPresent() ? List.of() : List.of(name.text()));
        return new Json.Str(text.orElse(""));
    }
}
