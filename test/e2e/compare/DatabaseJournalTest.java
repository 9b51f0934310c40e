package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The check of a database finds each kind of harm.
class DatabaseJournalTest {
    @ParameterizedTest
    @CsvSource({
            "start db a a;signal db a;stop db a;start db b a b, ''",
            "start db a a;signal db a;start db b a b,           a was killed or still writes",
            "start db a a;start db b a b;stop db a,             a was killed or still writes",
            "start db a a;stop db a;start db b b,               b runs on old rows"})
    void harmIsFound(String journal, String harm) {
        assertEquals(harm,
                String.join(", ", new DatabaseJournal(List.of(journal.split(";"))).harms()));
    }
}
