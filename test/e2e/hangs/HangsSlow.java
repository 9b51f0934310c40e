package e2e.hangs;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The short form of the share's row in [Hangs].
class HangsSlow {
    @Test void shareThatHangsStopsOnlyTheTasksThatMountIt() throws IOException {
        HangPlay.play(Hangs.SHARE, false);
    }
}
