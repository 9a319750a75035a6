package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.core.replica.SettledBound;
import io.tidemark.broker.partition.LogScrub;
import io.tidemark.broker.storage.compaction.Backlog;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.log.Removables;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.Settling;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ExplanationTextTest {
    /** A reassignment adds replica 4 in the place of 3. */
    private final PartitionState state = new PartitionState(
            new PartitionId(new TopicId(1, 2), 0),
            List.of(1, 2, 4, 3),
            List.of(1, 2),
            List.of(),
            List.of(),
            1,
            0,
            1,
            false,
            List.of(4),
            List.of(3),
            Floor.NONE,
            List.of(),
            2);

    private final Absences absences = new Departures(ZoneOffset.UTC).in(ClusterImage.EMPTY);

    /** G1.35: broker 2 is in the ISR and catches up by itself, broker 3 is not. The horizon is at 1,000 ms. */
    @ParameterizedTest
    @CsvSource({
        "999, -1, 3,",
        "1000, -1, 2,",
        "1000, -1, -1,",
        "1000, -1, 3, start that broker",
        "999, 7, -1,",
        "1000, 7, -1, the records at offset 7 are damaged or too large to unpack",
        "1000, 7, 1, the records at offset 7 are damaged or too large to unpack"
    })
    void overdueTombstonesAreWarnedOfIfSomebodyMustAct(long nowMs, long obstacle, int holder, String words) {
        Settling settling = new Settling(nowMs, 0, 5, 5, new Removables(80, 9, 1_000, 1_000), 0, obstacle);
        Backlog backlog = new Backlog(1, 100, 0, 0, SealedLog.Limit.ACTIVE_SEGMENT, -1, 0, 0.5, settling, false);

        Optional<String> warning = RemovalText.warning(
                new CompactionStatus(backlog, null, null, null), new SettledBound(5, holder), state);

        assertThat(warning.isPresent()).isEqualTo(words != null);
        warning.ifPresent(text -> assertThat(text).contains(words));
    }

    /** B24. */
    @Test
    void whyAndHealthSayWhichBrokerIsSlowSinceWhenAndByWhat() {
        Explanation.Leadership leadership = new Explanation.Leadership(
                0,
                state.isr(),
                true,
                new Explanation.Mark(Explanation.Hold.NOTHING, Explanation.NEVER_MS, List.of()),
                List.of(),
                null,
                null,
                List.of(new Explanation.Slow(3, "it needed 120 ms", 7_000, 1_000, 5_000)));
        Explanation why = new Explanation(1, state, 0, 500, 500, leadership, null, null);
        Standing standing = new Standing(
                why,
                null,
                false,
                false,
                null,
                null,
                SettledBound.UNKNOWN,
                new LogScrub.Status(null, List.of(), 0, 0),
                null,
                null,
                null);
        PartitionWarnings warnings = new PartitionWarnings(30_000);

        warnings.leader("t-0", why);

        String words = "broker 3 has been slow for 7.0 s: it needed 120 ms; it returns to the ISR after keeping up for";
        assertThat(ExplanationText.of("t-0", 1, standing, absences)).contains(words);
        assertThat(warnings.kinds().values().stream().flatMap(List::stream))
                .singleElement()
                .asString()
                .startsWith("t-0: " + words);
        assertThat(ExplanationJson.of("t", 0, 1, standing, absences).toString())
                .contains("reason=it needed 120 ms", "ageMs=7000");
    }

    @Test
    void replicaThatIsBeingAddedIsNotSaidToHaveLeft() {
        assertThat(follower(state, 4))
                .startsWith("replica 4: being added, not in the ISR yet: it has not reached the high watermark 500");
        assertThat(follower(state, 3))
                .startsWith("replica 3: not in the ISR, it has not reached the high watermark 500");
    }

    private String follower(PartitionState state, int broker) {
        Explanation.Follower follower = new Explanation.Follower(
                broker, false, false, 100, -1, 20, Explanation.Absence.BELOW_MARK, Long.MAX_VALUE, 0);
        return ExplanationText.follower(new Explanation(1, state, 0, 500, 500, null, null, null), follower, absences);
    }
}
