package explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import swarm.core.planner.Action;

/// Plays one story with the events of the search, and under its promises. The leader and the nodes
/// work by themselves, and prefer node1. Time passes only by an event that the story names.
final class Story {
    private static final int STEPS_MAX = 100;

    private final List<Event> events;
    private final List<String> transcript = new ArrayList<>();
    private World world;
    /// The number of the slot's version, from 1.
    private int version = 1;
    private int starts;

    Story(String setup) {
        world = new World(Setup.of(setup));
        events = Events.of(world.setup);
    }

    static Story running(String setup) {
        return new Story(setup).expect("v1 on node1", Action.Wait.NONE);
    }

    /// Plays each event as soon as it is possible.
    Story then(String... names) {
        for (String name : names) {
            Event event =
                    events.stream().filter(e -> e.name().equals(name)).findAny().orElseThrow();
            for (int step = 0; !event.possible().test(world); step++) {
                assertTrue(step < STEPS_MAX && work(), "never possible: " + name);
            }
            play(event);
        }
        return this;
    }

    Story untilStart() {
        int before = starts;
        for (int step = 0; starts == before; step++) {
            assertTrue(step < STEPS_MAX && work(), "nothing starts");
        }
        return this;
    }

    /// Finishes all work, and compares the wanted programs that run, and the slot's wait.
    Story expect(String programs, Action.Wait wait) {
        finishWork();
        List<String> alive = new ArrayList<>();
        for (Container task : List.of(world.current, world.candidate)) {
            if (task.isAlive()) {
                alive.add(versionOf(task) + " on " + task.node());
            }
        }
        assertEquals(programs + ": " + wait, String.join(", ", alive) + ": " + world.action());
        return this;
    }

    void expectStarts(int expected) {
        assertEquals(expected, starts);
    }

    Story finishWork() {
        for (int step = 0; work(); step++) {
            assertTrue(step < STEPS_MAX, "the work never ends");
        }
        return this;
    }

    /// Returns a line for each event since the last call, with the slot after that event.
    List<String> takeTranscript() {
        List<String> lines = List.copyOf(transcript);
        transcript.clear();
        return lines;
    }

    private boolean work() {
        for (Event event : events) {
            if (event.kind() == Event.Kind.WORK && event.possible().test(world)) {
                play(event);
                return true;
            }
        }
        return false;
    }

    private void play(Event event) {
        World next = event.after(world);
        if (event == Events.PLAN && world.action() == Action.Step.START) {
            starts++;
        }
        if (event == Events.PLAN && next.own != world.own) {
            version++;
        }
        Object cause = event == Events.PLAN ? world.action() : event.name();
        world = next;
        boolean waits = world.action() instanceof Action.Wait wait && wait != Action.Wait.NONE;
        transcript.add("  %-33s %-10s %-18s %-19s %s".formatted(cause, state(),
                describe(world.current), describe(world.candidate), waits ? world.action() : "")
                .stripTrailing());
    }

    /// Returns the slot's state, as the planner's comment names it.
    private String state() {
        if (world.current.exists()) {
            return world.candidate.exists() ? "Replacing" : "Serving";
        }
        if (world.candidate.exists()) {
            return "Filling";
        }
        return world.slot.phase().isFinished() ? "Finished" : "Empty";
    }

    private String describe(Container task) {
        if (!task.exists()) {
            return "-";
        }
        return versionOf(task) + " " + task.stage()
                + (task.node() == null ? "" : " " + task.node());
    }

    private String versionOf(Container task) {
        return "v" + (task.isNew() ? version + 1 : version);
    }
}
