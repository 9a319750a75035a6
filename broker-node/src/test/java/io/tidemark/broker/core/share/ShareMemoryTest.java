package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the stored state of a share partition with the logs of later leaders (Q4.16). */
@Tag("core")
class ShareMemoryTest {
    private static EpochHistory epochs(String epochsAndOffsets) {
        return EpochHistory.of(Stream.of(epochsAndOffsets.split("[ :]"))
                .mapToLong(Long::parseLong)
                .toArray());
    }

    private static EpochHistory epochs(List<Integer> records) {
        EpochHistory history = EpochHistory.EMPTY;
        for (int offset = 0; offset < records.size(); offset++) {
            history = history.assign(records.get(offset), offset);
        }
        return history;
    }

    private static ShareMemory.Stored run(long first, long last, RecordState state) {
        return new ShareMemory.Stored(first, last, state.code(), 1);
    }

    /** The group has finished the offsets below 1,000 in the first log. The second log ends at 1,100. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "same log,                       0:0 2:500,  0:0 2:500,                1000",
        "clean election at the end,      0:0 2:500,  0:0 2:500 3:1000,         1000",
        "loss,                           0:0 2:500,  0:0 2:500 3:900,          900",
        "loss and later elections,       0:0 2:500,  0:0 2:500 3:900 4:950,    900",
        "loss of a whole epoch,          0:0 2:500,  0:0 3:400,                400",
        "branch of an earlier leader,    0:0 4:1000, 0:0 2:800 5:950,          800",
        "branch without the last epoch,  0:0 5:700,  0:0 4:800 9:1050,         700",
        "longer epoch before the last,   0:0 5:700,  0:0 9:1050,               700",
        "branches that took turns,       0:0 2:300 4:600, 0:0 1:400 3:500 5:1050, 300",
        "no epoch in common,             2:0,        1:0 3:1050,               0",
        "empty epoch of a deleted log,   3:1000,     0:0 2:500 4:1000,         1000",
        "rewind of a mirror,             0:0,        0:0 1001:900 2002:1050,   900",
        "loss below the log start,       0:0,        3:950,                    950",
        "last record deleted before,     3:1000,     0:0 2:500 3:1000,         1000",
        "last record deleted afterwards, 0:0 2:500,  5:1050,                   1000"
    })
    void groupGoesBackToTheFirstRecordThatItHasNotSeen(String name, String before, String after, long start) {
        ShareMemory stored = new ShareMemory(1_000, List.of());

        long knownEnd = Stamp.of(epochs(before), 0, stored.end()).knownEnd(epochs(after), 1_100);

        assertThat(stored.below(knownEnd).start()).isEqualTo(start);
    }

    @Test
    void stateWithoutAnEpochIsComparedWithTheLogEndOffset() {
        assertThat(Stamp.NONE.knownEnd(epochs("0:0 3:900"), 950)).isEqualTo(950);
    }

    /** Each leader continues a part of any earlier log. A log is the list of the leader epochs of its records. */
    @Test
    void stampFindsTheFirstDifferenceAndNeverALaterOffsetIfEndsAreMissing() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            List<List<Integer>> logs = new ArrayList<>(List.of(List.of()));
            for (int epoch = 0; epoch < 12; epoch++) {
                List<Integer> former = logs.get(random.nextInt(logs.size()));
                List<Integer> log = new ArrayList<>(former.subList(0, Math.max(0, former.size() - random.nextInt(3))));
                log.addAll(Collections.nCopies(1 + random.nextInt(5), epoch));
                logs.add(log);
            }
            List<Integer> before = logs.get(1 + random.nextInt(12));
            List<Integer> after = logs.get(12);
            int end = 1 + random.nextInt(before.size());
            int same = 0;
            while (same < Math.min(end, after.size()) && before.get(same).equals(after.get(same))) {
                same++;
            }
            Stamp whole = Stamp.of(epochs(before), 0, end);
            Stamp thinned = new Stamp(
                    whole.lastEpoch(),
                    whole.ends().stream()
                            .filter(one -> one.epoch() == whole.lastEpoch() || random.nextBoolean())
                            .toList());

            assertThat(Math.min(end, whole.knownEnd(epochs(after), after.size())))
                    .as("%s up to %d, then %s", before, end, after)
                    .isEqualTo(same);
            assertThat(Math.min(end, thinned.knownEnd(epochs(after), after.size())))
                    .as("%s, then %s", thinned, after)
                    .isLessThanOrEqualTo(same);
        }
    }

    @Test
    void runsBelowTheLossStay() {
        ShareMemory.Stored rejected = run(10, 10, RecordState.REJECTED);
        ShareMemory stored = new ShareMemory(
                5, List.of(rejected, run(11, 29, RecordState.ACKNOWLEDGED), run(40, 49, RecordState.ARCHIVED)));
        assertThat(stored.end()).isEqualTo(50);

        ShareMemory kept = stored.below(20);

        assertThat(kept).isEqualTo(new ShareMemory(5, List.of(rejected, run(11, 19, RecordState.ACKNOWLEDGED))));
        assertThat(kept.done()).isEqualTo(9);
    }
}
