package explore;

import java.util.function.Consumer;
import java.util.function.Predicate;

/// One change of a [World], and the worlds in which it is possible.
record Event(Kind kind, String name, Predicate<World> possible, Consumer<World> effect) {
    /// WORK and TIME happen by themselves. The others are trouble: faults and commands.
    enum Kind {
        WORK, TIME, EXIT, REJECTION, REBOOT, AGENT, GAP, DRAIN, PAUSE, CONSTRAINT, ROOM, SLOW_STOP,
        UPDATE, HOLD, REBALANCE, MOVE, COPY, SCALE, LABEL
    }

    boolean isTrouble() {
        return kind != Kind.WORK && kind != Kind.TIME;
    }

    World after(World world) {
        World next = new World(world);
        effect.accept(next);
        return next;
    }
}
