package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.broker.sim.PartitionHistory.Batch;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a loss excuses, and what it does not. One producer has written the offsets 0 to 9 in leader epoch 1, with the
 * same numbers as sequences. A client has deleted the first two. At the time 100, the leader of epoch 3 has lost those
 * from 6 on.
 */
@Tag("core")
class LossesTest {
    private static final long PRODUCER = 7;

    private final PartitionHistory history = new PartitionHistory(new PartitionId(new TopicId(1, 2), 0));
    private final Losses losses = history.losses();

    private static Batch batch(long offset, int epoch, int sequence) {
        return new Batch(offset, offset + 1, epoch, sequence, PRODUCER, 0, sequence, sequence);
    }

    @BeforeEach
    void loseTheEnd() {
        for (int offset = 0; offset < 10; offset++) {
            history.exposes(1, true, 1, batch(offset, 1, offset));
        }
        history.mayDelete(2);
        history.givenUp(3, 6, 100);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a batch below the loss                         | 5  | 1 | 5  | true  | false
            the first lost batch                           | 6  | 1 | 6  | false | true
            the last lost batch                            | 9  | 1 | 9  | false | true
            another batch in the place of a lost one       | 7  | 1 | 70 | false | false
            a batch that was never exposed                 | 10 | 1 | 10 | false | false
            a later batch in the place of a lost one       | 7  | 3 | 7  | false | false
            an unknown batch among the deleted ones        | 1  | 2 | 70 | false | true
            a later batch in the place of the deleted ones | 1  | 3 | 70 | false | false
            """)
    void onlyNamedBatchesAreExcused(
            String what, long offset, int epoch, int sequence, boolean stands, boolean excused) {
        Batch batch = batch(offset, epoch, sequence);

        assertThat(history.stands(batch)).as(what).isEqualTo(stands);
        assertThat(losses.excuse(batch)).as(what).isEqualTo(excused);
        assertThat(history.acknowledged(List.of(batch))).as(what).isEqualTo(stands || excused ? batch : null);
    }

    @Test
    void formerLeaderAddsOnlyWhatTheNewOneLacks() {
        history.exposes(1, true, 1, batch(5, 1, 5));
        history.exposes(1, true, 1, batch(10, 1, 10));

        assertThat(losses.taken()).extracting(Batch::base).containsExactlyInAnyOrder(6L, 7L, 8L, 9L, 10L);
        assertThat(history.end()).isEqualTo(6);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            the first lost batch is sent again       | 6 | 6  | true
            a batch that has stayed is stored twice  | 6 | 5  | false
            a known producer leaves a gap            | 6 | 10 | false
            an unknown producer follows a lost batch | 0 | 10 | true
            an unknown producer follows no batch     | 0 | 12 | false
            """)
    void sequencesAreJudgedBehindTheLoss(String what, long end, int sequence, boolean holds) {
        history.lossless(PRODUCER);
        history.givenUp(4, end, 200);

        Throwable thrown = catchThrowable(() -> history.exposes(2, true, 4, batch(end, 4, sequence)));

        assertThat(thrown instanceof Violation found ? found.check() : thrown)
                .as(what)
                .isEqualTo(holds ? null : "I17");
    }

    @ParameterizedTest
    @CsvSource({"6, 3, true", "20, 4, true", "6, 2, false", "5, 3, false"})
    void batchIsBehindTheLossByItsEpochAndItsOffset(long offset, int epoch, boolean behind) {
        assertThat(losses.precede(batch(offset, epoch, 0))).isEqualTo(behind);
    }

    @ParameterizedTest
    @CsvSource({"100, true, 6", "101, true, 8", "200, true, 8", "201, false, 9223372036854775807"})
    void lossCountsOnlyForWhatHadBegunByThen(long begun, boolean since, long kept) {
        history.exposes(2, true, 3, batch(6, 3, 6));
        history.exposes(2, true, 3, batch(7, 3, 7));
        history.givenUp(5, 8, 200);

        assertThat(losses.since(begun)).isEqualTo(since);
        assertThat(losses.keptSince(begun)).isEqualTo(kept);
    }
}
