package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks which batches a compacted log may take from another replica without bringing a deleted key back. Each
 * settlement is written as its settled offset and its purged offset.
 */
@Tag("core")
class SettlementTest {
    /** A follower takes no batches with which it would be purged further than it is settled (G1.33). */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
                    in sync                                 | 10 5  | 0 | 30 | 20 15 | 10 5
                    has all that the leader has purged      | 0 0   | 0 | 15 | 20 15 | 0 0
                    lacks a tombstone that is gone          | 10 5  | 0 | 14 | 20 15 | starts over
                    is empty                                | 0 0   | 0 | 0  | 20 15 | 20 15
                    is empty at the log start               | 3 3   | 7 | 7  | 20 15 | 20 15
                    is empty above all that is settled      | 0 0   | 25| 25 | 20 15 | 0 0
                    copies while the leader purges          | 20 15 | 0 | 9  | 40 20 | 20 20
                    copies while the leader purges too far  | 20 15 | 0 | 9  | 40 21 | starts over
                    copies while the leader is repaired     | 20 5  | 0 | 9  | 12 5  | 12 5
                    copies from a leader with a damaged file| 0 30  | 0 | 9  | 0 30  | 0 30
                    """)
    void followerCopies(String name, String own, long logStart, long end, String leader, String expected) {
        assertThat(of(own).copying(of(leader), logStart, end)).isEqualTo(of(expected));
    }

    /** A repair takes no batches that could bring a deleted key back (G3.5). */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
                    neither log is compacted                   | 0 0   | 5  | 0 0   | true
                    the source may have deleted values         | 20 15 | 5  | 14 0  | false
                    the range is above all that is purged      | 20 15 | 15 | 0 0   | true
                    the source lacks tombstones of own values  | 10 0  | 5  | 20 15 | false
                    both are settled as far as either is purged| 20 10 | 5  | 15 15 | true
                    a damaged file, and deleted values there   | 0 20  | 5  | 14 0  | false
                    a damaged file, and missing tombstones     | 0 20  | 5  | 20 15 | false
                    a damaged file, and a settled source       | 0 20  | 5  | 20 0  | true
                    the source has a damaged file              | 30 0  | 5  | 0 20  | false
                    """)
    void repairTakes(String name, String own, long offset, String source, boolean admitted) {
        assertThat(of(own).admitsInside(of(source).from(offset))).isEqualTo(admitted);
    }

    private static Settlement of(String text) {
        String[] words = text.split(" ", 2);
        return text.equals("starts over") ? null : new Settlement(Long.parseLong(words[0]), Long.parseLong(words[1]));
    }
}
