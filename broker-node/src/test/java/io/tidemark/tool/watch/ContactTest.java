package io.tidemark.tool.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.WatchPage;
import io.tidemark.tool.watch.judge.Absence;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The polls of a broker tell a pause from a death, and translate its clock. */
@Tag("core")
class ContactTest {
    private final Contact contact = new Contact(1);

    private long answer(long session, long brokerMs, long nowMs) {
        WatchPage page = new WatchPage(
                session, brokerMs, List.of(new WatchPage.Entry(brokerMs - 10, new Sighting.Abort("t"))), 1, false);
        return contact.answered(page, nowMs).getFirst().atMs();
    }

    @Test
    void slowAnswerAfterAPauseMovesNoSightingAndForgetsNothing() {
        answer(5, 0, 1_000);
        contact.failed(1_100, 6_100);
        assertThat(answer(5, 8_000, 9_400)).isEqualTo(8_990);
        assertThat(contact.absences(9_400)).containsExactly(new Absence(1, 1_000, 9_400, 1_000, 9_400, false));
    }

    @Test
    void restartedBrokerWasBlindOnlyWhileItsPortMayHaveBeenOpen() {
        answer(5, 0, 1_000);
        contact.failed(1_100, 1_101);
        contact.failed(5_000, 5_001);
        assertThat(answer(6, 70, 5_100)).isEqualTo(5_090);
        assertThat(contact.absences(5_100)).containsExactly(new Absence(1, 1_000, 1_101, 5_000, 5_100, true));
    }

    @Test
    void pollThatFailsAfterTheEndLiesWithinTheAbsence() {
        answer(5, 0, 1_000);
        contact.failed(1_100, 1_101);
        assertThat(contact.absences(1_050)).containsExactly(new Absence(1, 1_000, 1_050, 1_050, 1_050, true));
    }
}
