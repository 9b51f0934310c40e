package e2e;

import e2e.campaign.CrashLoad;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import swarm.json.Json;

/// A service in a lab whose tasks sleep: its state in the API and its processes in the kernel.
public final class SleepService implements AutoCloseable {
    private static final String NAME = "sleepers";

    private final Lab lab;
    private final ApiClient api;
    private final CrashLoad.DesiredState desired;

    /// Creates a swarm with a service of this many tasks.
    public SleepService(Lab lab, int replicas) throws IOException {
        this.lab = lab;
        this.api = new ApiClient(lab);
        this.desired = new CrashLoad.DesiredState(7, replicas);
        api.init(10_000).ok();
        api.ask("POST", "/services/create", new CrashLoad(lab, 0, new Random(0))
                .spec(NAME, desired)).ok();
    }

    public ApiClient api() {
        return api;
    }

    /// Waits until all tasks run and are shown as running, and nothing else runs.
    /// Returns their processes.
    public List<TaskProcess> awaitRunning() throws IOException {
        String[] seen = {""};
        try {
            Lab.await("all tasks run and are shown", () -> {
                List<TaskProcess> real = TaskProcess.of(lab);
                List<String> shown = pids("running", "running");
                seen[0] = "shown " + shown + ", real " + real;
                return real.size() == desired.replicas() && shown.equals(real.stream()
                        .map(process -> "" + process.pid()).sorted().toList());
            });
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + ": " + seen[0] + "\n" + lab.logText(),
                    late);
        }
        return TaskProcess.of(lab);
    }

    /// Waits until a task is shown in a state.
    public void await(String task, String state) throws IOException {
        Lab.await(task + " is shown as " + state, () -> tasks().stream().anyMatch(
                seen -> seen.str("ID").equals(task)
                && seen.obj("Status").str("State").equals(state)));
    }

    /// All tasks, as the API shows them.
    public List<Json.Obj> tasks() throws IOException {
        return api.list("/tasks");
    }

    private List<String> pids(String desired, String state) throws IOException {
        return tasks().stream().filter(task -> task.str("DesiredState").equals(desired)
                        && task.obj("Status").str("State").equals(state))
                .map(task -> "" + task.obj("Status").obj("ContainerStatus").num("PID"))
                .sorted().toList();
    }

    @Override public void close() throws IOException {
        api.close();
    }
}
