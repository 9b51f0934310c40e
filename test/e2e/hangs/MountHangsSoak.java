package e2e.hangs;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// The rows of [Hangs] in which a share or a volume plugin hangs, each for minutes.
class MountHangsSoak {
    @TestFactory Stream<DynamicTest> hangStopsOnlyTheTasksThatNeedIt() {
        return HangPlay.forMinutes(Hangs.OF_MOUNTS);
    }
}
