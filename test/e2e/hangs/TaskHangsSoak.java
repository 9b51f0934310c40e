package e2e.hangs;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// The rows of [Hangs] in which a dependency of containers hangs, each for minutes.
class TaskHangsSoak {
    @TestFactory Stream<DynamicTest> hangStopsOnlyTheTasksThatNeedIt() {
        return HangPlay.forMinutes(Hangs.OF_TASKS);
    }
}
