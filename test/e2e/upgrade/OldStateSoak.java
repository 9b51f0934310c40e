package e2e.upgrade;

import static e2e.upgrade.OldStateSlow.DATA;
import static e2e.upgrade.OldStateSlow.GOLDEN;
import static e2e.upgrade.OldStateSlow.MOVE;
import static e2e.upgrade.OldStateSlow.MOVE_PASSPHRASE;
import static e2e.upgrade.OldStateSlow.PATIENT;
import static e2e.upgrade.OldStateSlow.ROLES;
import static e2e.upgrade.OldStateSlow.SLOTS;
import static e2e.upgrade.OldStateSlow.assertImported;
import static e2e.upgrade.OldStateSlow.assertRestored;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.io.disk.Backup;

/// The recorded states that differ from those of [OldStateSlow] only in how the daemon ended, and
/// the backups and exports of the releases between the first that wrote them and the last.
class OldStateSoak {
    private static final String SLOTS_PASSPHRASE = "grüße aus 0.6.0";
    private static final String ROLES_PASSPHRASE = "grüße aus 0.7.0";
    private static final String PATIENT_PASSPHRASE = "grüße aus 0.8.0";

    @ParameterizedTest
    @ValueSource(strings = {"e5d232d-killed", "eb74e20-stopped", "eb74e20-killed"})
    void nodeContinues(String recorded) throws IOException {
        try (Lab lab = OldStateSlow.lab(recorded, 1)) {
            OldStateSlow.assertWhole(lab.start("--hostname", "n1"), recorded);
        }
    }

    @Test
    void backupOfTheFourthReleaseIsRestored() throws IOException {
        assertRestored(DATA, "grüße aus 0.4.0");
    }

    @Test
    void backupOfTheFifthReleaseIsRestored() throws IOException {
        assertRestored(MOVE, MOVE_PASSPHRASE);
    }

    @Test
    void backupOfTheSixthReleaseIsRestored() throws IOException {
        assertRestored(SLOTS, SLOTS_PASSPHRASE);
    }

    @Test
    void exportOfTheSixthReleaseIsImported() throws IOException {
        assertImported(SLOTS, SLOTS_PASSPHRASE);
    }

    @Test
    void backupOfTheSeventhReleaseIsRestored() throws IOException {
        assertRestored(ROLES, ROLES_PASSPHRASE);
    }

    @Test
    void streamOfTheSeventhReleaseIsRestoredWithAWarning() throws IOException {
        byte[] file = Files.readAllBytes(GOLDEN.resolve(ROLES + ".backup"));
        byte[] whole = Backup.read(ROLES, file, List.of(ROLES_PASSPHRASE))
                .content(new ByteArrayInputStream(file)).readAllBytes();
        try (Lab lab = Lab.ofProcesses().start("--engine", "none")) {
            Path cut = Files.write(lab.dir().resolve("cut"),
                    new String(whole, StandardCharsets.UTF_8).lines().limit(3).toList());
            String address = "127.0.0.1:" + Lab.freePort();
            String answer = lab.with("curl", "-si", "--data-binary", "@" + cut, "--unix-socket",
                    lab.host().substring("unix://".length()), "http://localhost/swarm/restore"
                    + "?advertiseAddr=" + address + "&listenAddr=" + address).ok().out();
            assertTrue(answer.lines().anyMatch(line -> line.startsWith("Swarm-Warning: ")
                    && line.contains("services (0)")), answer);
        }
    }

    @Test
    void exportOfTheSeventhReleaseIsImported() throws IOException {
        assertImported(ROLES, ROLES_PASSPHRASE);
    }

    @Test
    void backupOfTheEighthReleaseIsRestored() throws IOException {
        assertRestored(PATIENT, PATIENT_PASSPHRASE);
    }

    @Test
    void exportOfTheEighthReleaseIsImported() throws IOException {
        assertImported(PATIENT, PATIENT_PASSPHRASE);
    }
}
