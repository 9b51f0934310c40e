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
        for (int step = 0; work(); step++) {
            assertTrue(step < STEPS_MAX, "the work never ends");
        }
        List<String> alive = new ArrayList<>();
        for (Container task : List.of(world.current, world.candidate)) {
            if (task.isAlive()) {
                alive.add("v" + (task.isNew() ? version + 1 : version) + " on " + task.node());
            }
        }
        assertEquals(programs + ": " + wait, String.join(", ", alive) + ": " + world.action());
        return this;
    }

    void expectStarts(int expected) {
        assertEquals(expected, starts);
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
        world = next;
    }
}
