package io.tidemark.broker.health.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.GroupPace;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the verdict on a group for the histories of paces.txt, whose head explains the notation. */
@Tag("core")
class OffsetTrailTest {
    private static final Pattern SAMPLE = Pattern.compile("(\\d+):(\\d+)/(\\d+)(?:=(\\d+))?([ehq]*)");

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "paces.txt", delimiter = '|')
    void historyGetsItsVerdict(String title, String samples, String verdict) {
        GroupPace pace = after(samples);
        assertThat((pace.state() + " " + pace.words()).strip()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"5, 15", "5, 2", "7, 15", "30, 15", "40, 15", "60, 15", "61, 2", "300, 15", "1000, 15"})
    void consumerThatKeepsUpIsNotBlamedOnceItsRhythmIsKnown(int commitSeconds, int sampleSeconds) {
        OffsetTrail trail = OffsetTrail.of(seen("0:0/0"));
        for (int now = sampleSeconds; now < 7_200; now += sampleSeconds) {
            trail = trail.then(seen(now + ":" + 16 * (now - now % commitSeconds) + "/" + 16 * now));
            if (commitSeconds <= 60 || now > 2 * commitSeconds) {
                assertThat(trail.pace().state().needsAttention())
                        .as("%s", trail)
                        .isFalse();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0:5/9 60:5/9, 5, 4, true",
        "0:5/9 60:5/9, 6, 3, false",
        "0:5/9 60:5/9, 5, 0, false",
        "0:9/9, 9, 1, false",
        "0:0/0 30:60/480, 70, 500, true"
    })
    void newerOffsetsOverruleAVerdict(String samples, long committed, long records, boolean fits) {
        assertThat(after(samples).fits(committed, records)).isEqualTo(fits);
    }

    private static GroupPace after(String samples) {
        OffsetTrail trail = null;
        for (String sample : samples.split(" ", -1)) {
            trail = trail == null ? OffsetTrail.of(seen(sample)) : trail.then(seen(sample));
        }
        return trail.pace();
    }

    private static OffsetTrail.Seen seen(String sample) {
        Matcher parts = SAMPLE.matcher(sample);
        assertThat(parts.matches()).as(sample).isTrue();
        long committed = Long.parseLong(parts.group(2));
        long end = Long.parseLong(parts.group(3));
        long records = parts.group(4) == null ? end - committed : Long.parseLong(parts.group(4));
        String flags = parts.group(5);
        return new OffsetTrail.Seen(
                1_000 * Long.parseLong(parts.group(1)),
                committed,
                end,
                records,
                flags.contains("q") ? records : Long.MAX_VALUE,
                flags.contains("h"),
                !flags.contains("e"));
    }
}
