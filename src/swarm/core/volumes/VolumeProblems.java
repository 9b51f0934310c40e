package swarm.core.volumes;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Mount;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Slot;
import swarm.core.model.SlotRecord;
import swarm.core.model.Storage;
import swarm.core.model.Task;
import swarm.core.model.TemplateExpansion;
import swarm.core.model.Volume;
import swarm.core.model.VolumeUse;
import swarm.core.slots.SlotState;
import swarm.core.store.Table;
import swarm.core.store.View;

/// Finds what the choice of a node could not prevent, for `swarm status`: a task whose data may
/// be in another copy of its volume, and a volume that was created otherwise than the spec says.
public final class VolumeProblems {
    private final Service service;
    private final View view;
    /// By kind, volume and node: replicas on one copy are reported once.
    private final TreeMap<String, Problem> found = new TreeMap<>();
    /// The keys of the copies that were compared with the others.
    private final TreeSet<String> checked = new TreeSet<>();

    private VolumeProblems(Service service, View view) {
        this.service = service;
        this.view = view;
    }

    /// Returns the problems of a service with these tasks.
    public static List<Problem> of(Service service, List<Task> tasks, View view) {
        VolumeProblems problems = new VolumeProblems(service, view);
        if (service.spec().taskTemplate().mounts().isEmpty()) {
            return List.of();
        }
        for (Slot slot : tasks.stream().map(Slot::of).sorted().distinct().toList()) {
            SlotState state = SlotState.of(service, slot, view);
            state.lastPlaced().ifPresent(task -> problems.check(task, state));
        }
        return List.copyOf(problems.found.values());
    }

    /// A task that is away from its home has a note of its own.
    private void check(Task task, SlotState slot) {
        Node node = view.nodeOf(task).orElseThrow();
        if (TemplateExpansion.of(task, node.id(), node.description().hostname(),
                node.description().platform()) instanceof TemplateExpansion.Expanded(var spec)) {
            spec.mounts().forEach(mount -> checkDriver(mount, node));
        }
        if (!slot.isAway(task)) {
            Storage.followedVolumes(task, service)
                    .forEach(use -> checkCopy(task, use, new Copy(use.name(), node, view)));
        }
    }

    private void checkDriver(Mount mount, Node node) {
        Optional<Volume.Driver> wanted = wantedDriver(mount);
        Optional<Volume.Driver> actual = new Copy(mount.source(), node, view).driver();
        if (wanted.isEmpty() || actual.isEmpty() || wanted.equals(actual)) {
            return;
        }
        String host = node.description().hostname();
        String difference = wanted.get().name().equals(actual.get().name())
                ? "other driver options" : "another driver (" + actual.get().name() + ")";
        add(mount.source(), Problem.Kind.VOLUME_DRIVER.about(host, service.spec().name()
                + ": volume " + mount.source() + " on " + host + " has " + difference + " than the "
                + "service asks for. An engine never changes a volume that exists.",
                mount.source()));
    }

    /// A mount without a driver takes any volume, as an external one does. But a stack's own
    /// volume, which has the stack's label, is then meant to be a plain one.
    private static Optional<Volume.Driver> wantedDriver(Mount mount) {
        if (mount.volumeOptions().isEmpty()) {
            return Optional.empty();
        }
        Mount.VolumeOptions options = mount.volumeOptions().get();
        if (options.driverConfig().isEmpty() && options.labels().containsKey(Table.STACK_LABEL)) {
            return Optional.of(Volume.Driver.of(Volume.Driver.LOCAL, new TreeMap<>()));
        }
        return options.driverConfig()
                .map(driver -> Volume.Driver.of(driver.name(), driver.options()));
    }

    private void checkCopy(Task task, VolumeUse use, Copy copy) {
        if (copy.driver().isEmpty() || !checked.add(Volume.key(copy.node().id(), copy.name()))) {
            return;
        }
        Task next = task.withSpec(service.spec().taskTemplate());
        Optional<Copy> other = copy.alternatives()
                .filter(alternative -> mayNeed(alternative, task, use, copy))
                .filter(alternative -> alternative.isOpenTo(next))
                .max(Comparator.comparing(VolumeChoice::rank));
        if (other.isEmpty()) {
            return;
        }
        String slot = SlotRecord.name(task);
        String here = copy.node().description().hostname();
        String cause = slot + " uses volume " + use.name() + " on " + here + ", but the volume "
                + "of that name on " + hostname(other.get()) + " has other data.";
        add(use.name(), Problem.Kind.VOLUME_ELSEWHERE.about(here, cause).withRemedy("To go there, "
                + wayTo(other.get(), task, use) + ". To stay, run `swarm service move " + slot + " "
                + here + "`."));
    }

    /// Returns whether another copy may have the data of a task on its `own` one.
    private boolean mayNeed(Copy other, Task task, VolumeUse use, Copy own) {
        boolean otherIsBetter = VolumeChoice.rank(other).compareTo(VolumeChoice.rank(own)) > 0;
        if (own.isStale()) {
            return use.writes() || otherIsBetter;
        }
        if (own.isAccepted()) {
            return false;
        }
        if (!use.writes()) {
            return otherIsBetter && other.residents().findAny().isPresent();
        }
        return !other.isAccepted() && hasPartnerOnlyIn(other, own)
                && other.ownerLike(task).isEmpty();
    }

    /// Services of one stack that name one volume are meant to share it.
    private boolean hasPartnerOnlyIn(Copy other, Copy own) {
        String stack = stack(service);
        List<ServiceId> beside = own.residents().map(Service::id).toList();
        return !stack.isEmpty() && other.residents()
                .anyMatch(writer -> stack(writer).equals(stack) && !beside.contains(writer.id()));
    }

    private static String stack(Service service) {
        return service.spec().labels().getOrDefault(Table.STACK_LABEL, "");
    }

    private String wayTo(Copy copy, Task task, VolumeUse use) {
        if (Storage.of(task, service) != Storage.LOCAL) {
            return "let " + hostname(copy) + " take tasks, and run `swarm service update --force "
                    + task.serviceName() + "`";
        }
        String move = "`swarm service move " + SlotRecord.name(task) + " " + hostname(copy) + "`";
        Optional<Task> owner = copy.ownerLike(task);
        if (use.writes() && owner.isPresent()) {
            return "first end the same program there with `swarm service rm "
                    + owner.get().serviceName() + "`, then run " + move;
        }
        return "run " + move;
    }

    private static String hostname(Copy copy) {
        return copy.node().description().hostname();
    }

    private void add(String volume, Problem problem) {
        found.putIfAbsent(problem.kind() + " " + volume + " " + problem.subject(), problem);
    }
}
