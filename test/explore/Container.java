package explore;

import java.util.Optional;
import swarm.core.model.NodeId;
import swarm.core.planner.Facts;
import swarm.core.planner.Facts.Stage;

/// A task as the leader knows it (`stage`), and as it really is (`program`). It `isNew` if it has
/// another version than the slot. `node` is null before its placement. `restarts` were made by its
/// agent, and are not yet reported.
record Container(boolean isNew, NodeId node, Stage stage, Program program, int restarts) {
    static final Container NONE = new Container(false, null, Stage.ABSENT, Program.IDLE, 0);

    enum Program { IDLE, CANNOT_START, ALIVE, EXIT_0, EXIT_1, KILLED }

    boolean exists() {
        return stage != Stage.ABSENT;
    }

    boolean is(Stage other) {
        return stage == other;
    }

    boolean isAlive() {
        return program == Program.ALIVE;
    }

    boolean hasExited() {
        return program == Program.EXIT_0 || program == Program.EXIT_1;
    }

    Container at(Stage next) {
        return new Container(isNew, node, next, program, restarts);
    }

    Container on(NodeId next) {
        return new Container(isNew, next, stage, program, restarts);
    }

    Container with(Program next) {
        return new Container(isNew, node, stage, next, restarts);
    }

    Container withRestarts(int next) {
        return new Container(isNew, node, stage, program, next);
    }

    Container asNew(boolean next) {
        return new Container(next, node, stage, program, restarts);
    }

    /// Returns the stage that the node would report now.
    Stage trueStage() {
        return switch (program) {
            case IDLE -> stage;
            case CANNOT_START -> Stage.REJECTED;
            case ALIVE -> stage == Stage.STARTING ? Stage.RUNNING : stage;
            case EXIT_0 -> Stage.COMPLETE;
            case EXIT_1 -> Stage.FAILED;
            case KILLED -> Stage.INTERRUPTED;
        };
    }

    Facts.Task facts() {
        return exists() ? new Facts.Task(stage, Optional.ofNullable(node)) : Facts.Task.ABSENT;
    }
}
