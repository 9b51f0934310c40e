package swarm.core.volumes;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceMode;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.slots.SlotState;

/// The commands that move a slot to `target` although the tasks `others` have one of its volumes.
/// They stop those tasks, move each slot that has its home with the volume, and start them again.
record FreeingSteps(SlotState slot, List<Task> others, Node target) {
    String text() {
        if (others.stream().anyMatch(task -> task.jobIteration().isPresent())) {
            return "Let the job finish, or remove it";
        }
        List<String> commands = new ArrayList<>(switching(false));
        Stream<String> writers = homes().map(home -> home.serviceName() + "." + home.slot());
        Stream.concat(Stream.of(SlotRecord.name(slot.nextTask())), writers).distinct()
                .forEach(name -> commands.add("service move " + name + " "
                        + slot.view().nameOrId(target)));
        commands.addAll(switching(true));
        String last = commands.removeLast();
        return "Run `swarm " + String.join("`, `swarm ", commands) + "`, and `swarm " + last + "`";
    }

    /// Returns the commands that stop the other tasks, or bring them `back`. A global service has
    /// the volume on the target too, so it is kept off both nodes. If that leaves it none, its
    /// update would wait for a task without `-d`.
    private List<String> switching(boolean back) {
        List<String> commands = new ArrayList<>();
        String flag = back ? " --constraint-rm " : " --constraint-add ";
        services().filter(Service::isGlobal).forEach(service -> commands.add("service update -d"
                + flag + excluding(home()) + flag + excluding(target) + " "
                + service.spec().name()));
        List<Service> replicated = services().filter(service -> !service.isGlobal()).toList();
        if (needsDrain()) {
            commands.add("node update --availability " + (back ? "active " : "drain ")
                    + slot.view().nameOrId(home()));
        } else if (!replicated.isEmpty()) {
            commands.add(replicated.stream()
                    .map(service -> service.spec().name() + "=" + (back ? replicas(service) : 0))
                    .collect(Collectors.joining(" ", "service scale ", "")));
        }
        return commands;
    }

    /// Scaling to 0 cannot stop another replica alone, and leaves no task to fetch further data.
    private boolean needsDrain() {
        return services().anyMatch(slot.service()::equals)
                || homes().anyMatch(home -> !slot.record().volumes().containsAll(home.sources()));
    }

    private Stream<Service> services() {
        return others.stream().map(Task::serviceId).distinct()
                .flatMap(id -> slot.view().service(id).stream());
    }

    private Stream<SlotRecord> homes() {
        return others.stream().filter(task -> task.slot() > 0)
                .flatMap(task -> slot.view().slotRecord(SlotRecord.key(task)).stream())
                .filter(record -> record.home().isPresent());
    }

    private Node home() {
        return slot.view().node(slot.record().node()).orElseThrow();
    }

    private static String excluding(Node node) {
        return "node.id!=" + node.key();
    }

    private static long replicas(Service service) {
        return service.spec().modeOrReplicated() instanceof ServiceMode.Replicated mode
                ? mode.replicas().orElse(1L) : 0;
    }
}
