package run;

import bench.Bench;
import bench.RunSize;
import java.io.IOException;

/// A short round of one benchmark, so that it works when it is needed. Fails without figures.
public final class BenchRound {
    private BenchRound() {
    }

    public static void main(String[] args) throws IOException {
        String text = Bench.run(args[0], RunSize.SMOKE);
        System.out.println(text);
        System.exit(text.matches("(?s).*\\d\\.\\d.*") && !text.contains("NaN") ? 0 : 1);
    }
}
