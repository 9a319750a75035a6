package io.tidemark.broker.core.cut;

import static io.tidemark.broker.core.cut.CutImages.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.core.cut.CutQuestion.Step;
import io.tidemark.model.Cut;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.SavedOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the attempts of a cut, and the cases that the explorer's cluster lacks (W5). */
@Tag("core")
class CutterTest {
    private static final PartitionId FIRST = new PartitionId(TOPIC, 0);
    private static final PartitionId SECOND = new PartitionId(TOPIC, 1);

    private final FakeQuorum quorum = CutImages.with(List.of(0, 0, 0));
    private final List<Cut.GroupOffsets> offsets = new ArrayList<>();
    private final Map<Integer, Notes> notes = new TreeMap<>(Map.of(
            1, new Notes(List.of(), Notes.Groups.NONE, List.of(new Cut.End(FIRST, 0, 0, 10, 0)), List.of(), 0),
            2,
                    new Notes(
                            List.of(),
                            new Notes.Groups(Map.of(0, 0), offsets),
                            List.of(new Cut.End(SECOND, 0, 0, 20, 0)),
                            List.of(),
                            0),
            3, new Notes(List.of(new Notes.Hold(0, 0, null)), Notes.Groups.NONE, List.of(), List.of(), 7)));
    private final List<Step> steps = new ArrayList<>();
    private BiPredicate<Integer, Step> silent = (broker, step) -> false;
    private boolean controllersAnswer = true;
    private long stepMs;

    private Cut take() {
        MonoTime now = new MonoTime(0);
        Cutter cutter = new Cutter(0, now);
        Cutter.Action action = new Cutter.Pause(0);
        while (!(action instanceof Cutter.Done)) {
            if (action instanceof Cutter.Ask ask) {
                Step step = ask.question().step();
                steps.add(step);
                now = now.plus(stepMs);
                action = cutter.answered(
                        Maps.filterKeys(notes, id -> ask.brokers().contains(id) && !silent.test(id, step)),
                        quorum.get());
            } else if (action instanceof Cutter.Pause pause) {
                now = now.plus(pause.ms());
                action = cutter.begin(quorum.get(), now, new WallTime(now.ms()));
            } else {
                action = cutter.confirmed(quorum.get(), controllersAnswer);
            }
        }
        return ((Cutter.Done) action).cut();
    }

    @Test
    void onlyTheLastAttemptHoldsCommitsAfterAFailedRehearsal() {
        silent = (broker, step) -> broker == 1;

        Cut cut = take();

        assertThat(cut.attempts()).isEqualTo(Cutter.ATTEMPTS);
        assertThat(steps).containsOnlyOnce(Step.HOLD);
        assertThat(cut.heldMs()).isEqualTo(7);
        assertThat(cut.problems()).isEmpty();
        assertThat(cut.unreadable())
                .containsExactly(new Cut.Unreadable(FIRST, "its leader, broker 1, does not answer"));
    }

    @ParameterizedTest
    @EnumSource(Step.class)
    void notesOfABrokerThatMissesOneStepDoNotCount(Step missed) {
        silent = (broker, step) -> broker == 2 && step == missed;

        Cut cut = take();

        assertThat(cut.ends()).extracting(Cut.End::id).containsExactly(FIRST);
        assertThat(cut.unreadGroups().include("any")).isTrue();
        assertThat(cut.problems()).singleElement().asString().contains("__consumer_offsets-0", "broker 2");
    }

    @Test
    void cutWithoutControllersIsNotAtomicAndSlowAttemptsAreFewer() {
        controllersAnswer = false;
        stepMs = 2_000;

        Cut cut = take();

        assertThat(cut.attempts()).isEqualTo(2);
        assertThat(cut.ends()).hasSize(2);
        assertThat(cut.problems()).singleElement().asString().contains("controllers");
    }

    @Test
    void partitionThatItsLeaderDoesNotKnowIsEmptyOnlyInItsFirstEpoch() {
        quorum.apply(CutImages.partition(TOPIC, 2, 1, 0), CutImages.partition(TOPIC, 3, 1, 1));

        Cut cut = take();

        assertThat(cut.ends()).extracting(Cut.End::highWatermark).containsExactly(10L, 20L, 0L);
        assertThat(cut.unreadable()).extracting(Cut.Unreadable::id).containsExactly(new PartitionId(TOPIC, 3));
    }

    @Test
    void coordinatorThatHasAppearedDuringTheCutHasNotHeld() {
        notes.put(3, Notes.NONE);

        assertThat(take().problems()).singleElement().asString().contains("__transaction_state-0");
    }

    @Test
    void deletedTopicIsLeftOutWithItsOffsets() {
        offsets.add(new Cut.GroupOffsets("g", false, TOPIC, List.of(new Cut.Offset(0, 5, 0, ""))));
        quorum.apply(new MetadataRecord.TopicHidden(TOPIC, 1, "", 2));

        Cut cut = take();

        assertThat(cut.atomic()).isTrue();
        assertThat(cut.ends()).isEmpty();
        assertThat(cut.offsets()).isEmpty();
    }

    @Test
    void savedOffsetCountsUntilTheGroupCommitsAnother() {
        quorum.apply(
                new MetadataRecord.TopicHidden(TOPIC, 1, "", 2),
                new MetadataRecord.OffsetsSaved(
                        TOPIC,
                        List.of(new SavedOffset("g", 0, 3, 0, "saved", 1), new SavedOffset("g", 1, 4, 0, "saved", 1))),
                new MetadataRecord.TopicRestored(TOPIC, "t", 2));
        Cut.Offset committed = new Cut.Offset(0, 2, 0, "committed");
        offsets.add(new Cut.GroupOffsets("g", false, TOPIC, List.of(committed)));

        assertThat(take().offsets())
                .containsExactly(
                        new Cut.GroupOffsets("g", false, TOPIC, List.of(committed, new Cut.Offset(1, 4, 0, "saved"))));
    }
}
