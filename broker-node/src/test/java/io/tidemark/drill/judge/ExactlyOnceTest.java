package io.tidemark.drill.judge;

import static io.tidemark.drill.judge.Attempt.Outcome.ABORTED;
import static io.tidemark.drill.judge.Attempt.Outcome.COMMITTED;
import static io.tidemark.drill.judge.Attempt.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.tidemark.drill.judge.Attempt.Input;
import io.tidemark.drill.judge.Attempt.Outcome;
import io.tidemark.drill.judge.Attempt.Result;
import io.tidemark.drill.plan.Measure;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One input, with results in two topics. Transaction n writes the keys 10n (topic a) and 10n + 1 (topic b). */
@Tag("core")
class ExactlyOnceTest {
    private static final Input INPUT = new Input(new TopicPartition("in", 0), 7);
    private static final List<Attempt> ABORT_THEN_COMMIT = List.of(attempt(1, ABORTED), attempt(2, COMMITTED));
    private static final List<Attempt> UNKNOWN_THEN_COMMIT = List.of(attempt(1, UNKNOWN), attempt(2, COMMITTED));

    @Test
    void committedResultsAloneViolateNothing() {
        Findings findings = judge(ABORT_THEN_COMMIT, List.of(List.of(20L, 21L, 999L)));

        assertThat(violations(findings)).isEmpty();
        assertThat(findings.counts())
                .containsEntry(Measure.COMMITTED, 1L)
                .containsEntry(Measure.ABORTED, 1L)
                .containsKeys(Measure.TORN, Measure.RESULTS_MISSING, Measure.RESULTS_DUPLICATED, Measure.ABORTED_READ);
    }

    /** TX1, as Kafka ends it. */
    @Test
    void commitThatOnePartitionLosesIsTornAndMissing() {
        Findings findings = judge(ABORT_THEN_COMMIT, List.of(List.of(20L)));

        assertThat(violations(findings)).isEqualTo(Map.of(Measure.TORN, 1L, Measure.RESULTS_MISSING, 1L));
        assertThat(findings.examples().get(Measure.RESULTS_MISSING))
                .containsExactly("p: the result of transaction 2 (committed) in b for offset 7 of in-0 was not read");
    }

    @Test
    void abortedResultsMustNotBeRead() {
        assertThat(violations(judge(List.of(attempt(1, ABORTED)), List.of(List.of(10L, 11L)))))
                .isEqualTo(Map.of(Measure.ABORTED_READ, 2L));
    }

    @Test
    void unansweredCommitMayEndEitherWayButNotInPart() {
        List<Attempt> alone = List.of(attempt(1, UNKNOWN));

        assertThat(violations(judge(alone, List.of(List.of(10L, 11L))))).isEmpty();
        assertThat(violations(judge(UNKNOWN_THEN_COMMIT, List.of(List.of(20L, 21L)))))
                .isEmpty();
        assertThat(violations(judge(alone, List.of(List.of(10L))))).containsEntry(Measure.TORN, 1L);
    }

    /** T4.3: the results were committed, but their offsets were not. */
    @Test
    void inputThatIsProcessedTwiceIsDuplicated() {
        assertThat(violations(judge(UNKNOWN_THEN_COMMIT, List.of(List.of(10L, 11L, 20L, 21L)))))
                .isEqualTo(Map.of(Measure.RESULTS_DUPLICATED, 2L));
    }

    @Test
    void resultThatIsInTheLogTwiceIsDuplicated() {
        assertThat(violations(judge(ABORT_THEN_COMMIT, List.of(List.of(20L, 21L, 21L)))))
                .isEqualTo(Map.of(Measure.RESULTS_DUPLICATED, 1L));
    }

    /** T4.3: the offsets of an aborted transaction took effect. */
    @Test
    void inputThatIsSkippedIsMissingInEachTopic() {
        assertThat(violations(judge(List.of(attempt(1, ABORTED)), List.of(List.of()))))
                .isEqualTo(Map.of(Measure.RESULTS_MISSING, 2L));
    }

    @Test
    void lostCommitIsMissingEvenIfItsInputIsProcessedAgain() {
        List<Attempt> twice = List.of(attempt(1, COMMITTED), attempt(2, COMMITTED));

        assertThat(violations(judge(twice, List.of(List.of(20L, 21L))))).isEqualTo(Map.of(Measure.RESULTS_MISSING, 2L));
    }

    @Test
    void violationCountsOnceWhicheverReadersSeeIt() {
        assertThat(violations(judge(ABORT_THEN_COMMIT, List.of(List.of(20L, 21L), List.of(20L), List.of(20L)))))
                .isEqualTo(Map.of(Measure.TORN, 1L, Measure.RESULTS_MISSING, 1L));
    }

    @Test
    void excusedTransactionMayBeTornLostOrRepeated() {
        List<Attempt> twice = List.of(attempt(1, COMMITTED), attempt(2, COMMITTED));

        assertThat(violations(judge(List.of(attempt(1, COMMITTED)), List.of(List.of(), List.of(10L)), 1)))
                .isEmpty();
        assertThat(violations(judge(twice, List.of(List.of(10L, 11L, 20L, 21L)), 1)))
                .isEmpty();
    }

    @Test
    void excuseCoversNoOtherTransactionAndNoAbortedResult() {
        List<Attempt> twice = List.of(attempt(1, COMMITTED), attempt(2, COMMITTED));

        assertThat(violations(judge(twice, List.of(List.of(20L)), 1)))
                .isEqualTo(Map.of(Measure.TORN, 1L, Measure.RESULTS_MISSING, 1L));
        assertThat(violations(judge(ABORT_THEN_COMMIT, List.of(List.of(10L, 11L)), 1, 2)))
                .isEqualTo(Map.of(Measure.ABORTED_READ, 2L));
    }

    @Test
    void backupHasATransactionWithItsOffsetsOrNotAtAll() {
        assertThat(restored(List.of(INPUT), 20L, 21L)).isEmpty();
        assertThat(restored(List.of())).isEmpty();
        assertThat(restored(List.of(INPUT), 20L)).containsEntry(Measure.TORN, 1L);
        assertThat(restored(List.of(INPUT))).isEqualTo(Map.of(Measure.RESULTS_MISSING, 2L));
        assertThat(restored(List.of(), 20L, 21L)).isEqualTo(Map.of(Measure.RESULTS_DUPLICATED, 2L));
        assertThat(restored(List.of(INPUT), 10L, 11L)).isEqualTo(Map.of(Measure.ABORTED_READ, 2L));
    }

    private static Map<Measure, Long> restored(List<Input> consumed, Long... results) {
        Findings findings = new Findings();
        new ExactlyOnce("p", List.of("a", "b"), consumed, ABORT_THEN_COMMIT).judgeRestored(List.of(results), findings);
        return violations(findings);
    }

    private static Attempt attempt(int serial, Outcome outcome) {
        return new Attempt(
                serial,
                outcome,
                List.of(new Result(10L * serial, INPUT, "a"), new Result(10L * serial + 1, INPUT, "b")));
    }

    private static Findings judge(List<Attempt> attempts, List<List<Long>> readers, Integer... excused) {
        Findings findings = new Findings();
        new ExactlyOnce("p", List.of("a", "b"), List.of(INPUT), attempts).judge(readers, Set.of(excused), findings);
        return findings;
    }

    private static Map<Measure, Long> violations(Findings findings) {
        return Maps.filterEntries(
                findings.counts(),
                entry -> entry.getKey() != Measure.COMMITTED
                        && !entry.getKey().usual().holds(entry.getValue()));
    }
}
