package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import java.util.List;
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
        "rewind of a mirror,             0:0,        0:0 1001:900 2002:1050,   900",
        "loss below the log start,       0:0,        3:950,                    950",
        "last record deleted before,     3:1000,     0:0 2:500 3:1000,         1000",
        "last record deleted afterwards, 0:0 2:500,  5:1050,                   1000"
    })
    void groupGoesBackToTheFirstRecordThatItHasNotSeen(String name, String before, String after, long start) {
        ShareMemory stored = new ShareMemory(1_000, List.of());

        long knownEnd = ShareMemory.knownEnd(stored.lastEpochIn(epochs(before)), epochs(after), 1_100);

        assertThat(stored.below(knownEnd).start()).isEqualTo(start);
    }

    @Test
    void stateWithoutAnEpochIsComparedWithTheLogEndOffset() {
        assertThat(ShareMemory.knownEnd(ShareMemory.NO_EPOCH, epochs("0:0 3:900"), 950))
                .isEqualTo(950);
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
