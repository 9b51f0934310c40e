package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import swarm.cli.command.Help;

/// How `swarm status` wraps a remedy.
class StatusScreenTest {
    @Test void commandLongerThanALineIsNotBroken() {
        String command = "`swarm" + "\u00a0--label-rm=a".repeat(9) + "`";
        StringBuilder out = new StringBuilder();
        Help.row(out, "", 0, "Run " + command + " or " + command);
        assertEquals("Run\n" + command + "\nor\n" + command + "\n", out.toString());
    }
}
