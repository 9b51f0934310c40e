package sim;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import sim.worlds.World;
import swarm.core.raft.MemberId;

/// A process that starts, pauses and dies, again and again.
public abstract class SimProcess {
    public final RandomGenerator random;
    final SimClock clock;
    private final World world;

    /// The column of this process in the timeline.
    private final MemberId column;

    /// Counts starts and deaths. Actions planned in an earlier life do not run.
    private int life;
    private boolean paused;
    private final List<Runnable> whilePaused = new ArrayList<>();

    SimProcess(World world, MemberId column, RandomGenerator random) {
        this.world = world;
        this.column = column;
        this.random = random;
        this.clock = new SimClock(world.time, random);
    }

    abstract boolean running();

    /// Ends the process without a clean shutdown, and with `power` also its machine.
    abstract void kill(String how, boolean power);

    public void note(Object what) {
        world.timeline.add(world.time.nowUs(), column, what);
    }

    int life() {
        return life;
    }

    boolean paused() {
        return paused;
    }

    void beginLife() {
        life++;
        paused = false;
        whilePaused.clear();
    }

    public void pause() {
        if (running() && !paused) {
            paused = true;
            note("pauses");
        }
    }

    public void resume() {
        if (paused) {
            paused = false;
            note("resumes");
            List<Runnable> late = new ArrayList<>(whilePaused);
            whilePaused.clear();
            int thisLife = life;
            for (Runnable action : late) {
                if (life == thisLife) {
                    run(action);
                }
            }
        }
    }

    /// Runs an action later in the same life. If the process is paused then, the
    /// action waits until it resumes.
    public void later(long delayUs, Runnable action) {
        int thisLife = life;
        world.time.schedule(delayUs, () -> {
            if (life == thisLife && running()) {
                if (paused) {
                    whilePaused.add(action);
                } else {
                    run(action);
                }
            }
        });
    }

    /// Runs an action. A disk that fails ends the process; a power failure ends the host.
    void run(Runnable action) {
        try {
            action.run();
        } catch (UncheckedIOException e) {
            kill("a disk failed: " + e.getMessage(), false);
        } catch (SimDisk.Crashed e) {
            kill("power, while the disk was busy", true);
        }
    }
}
