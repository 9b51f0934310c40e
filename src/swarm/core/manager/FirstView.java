package swarm.core.manager;

import java.util.Iterator;
import java.util.List;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.store.ControlLoop;
import swarm.core.store.Moment;
import swarm.core.store.View;

/// Passes a leader's first view to control loops, a part in each step.
final class FirstView {
    /// The number of objects in one part: some milliseconds for all loops.
    private static final int OBJECTS_PER_STEP = 500;

    private final View view;
    private final List<ControlLoop> loops;
    private final Iterator<Service> services;
    private final Iterator<Task> tasks;

    FirstView(View view, List<ControlLoop> loops, Moment moment) {
        this.view = view;
        this.loops = loops;
        this.services = view.services().iterator();
        this.tasks = view.tasks().iterator();
        loops.forEach(loop -> loop.onStart(view, moment));
    }

    /// Passes the next part. Returns whether the loops have the whole view now.
    boolean pass(Moment moment) {
        int left = OBJECTS_PER_STEP;
        for (; left > 0 && services.hasNext(); left--) {
            Service service = services.next();
            loops.forEach(loop -> loop.onStart(service, view, moment));
        }
        for (; left > 0 && tasks.hasNext(); left--) {
            Task task = tasks.next();
            loops.forEach(loop -> loop.onStart(task, view, moment));
        }
        return !services.hasNext() && !tasks.hasNext();
    }
}
