package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class PointTest {
    private static final ZoneId ZONE = ZoneId.of("Europe/Vienna");
    private static final Instant NOW = Instant.parse("2026-11-30T11:47:30.500Z");

    private static Point parse(String text) {
        return Point.parse(text, ZONE, NOW);
    }

    /** {@code last} is the last millisecond that the text names. */
    @ParameterizedTest
    @CsvSource({
        "12:42,                    2026-11-30T11:42:00.000Z, 2026-11-30T11:42:59.999Z",
        "12:42:07,                 2026-11-30T11:42:07.000Z, 2026-11-30T11:42:07.999Z",
        "12:42:07.250,             2026-11-30T11:42:07.250Z, 2026-11-30T11:42:07.250Z",
        "2026-11-29,               2026-11-28T23:00:00.000Z, 2026-11-29T22:59:59.999Z",
        "2026-11-29T12:42,         2026-11-29T11:42:00.000Z, 2026-11-29T11:42:59.999Z",
        "2026-11-29 12:42:07,      2026-11-29T11:42:07.000Z, 2026-11-29T11:42:07.999Z",
        "2026-11-29T12:42:07Z,     2026-11-29T12:42:07.000Z, 2026-11-29T12:42:07.999Z",
        "2026-11-29T12:42:07+02:00,2026-11-29T10:42:07.000Z, 2026-11-29T10:42:07.999Z",
        "9:30,                     2026-11-30T08:30:00.000Z, 2026-11-30T08:30:59.999Z",
        "9:30:05,                  2026-11-30T08:30:05.000Z, 2026-11-30T08:30:05.999Z",
        "9:30:05.1,                2026-11-30T08:30:05.100Z, 2026-11-30T08:30:05.100Z",
        "9:30 PM,                  2026-11-30T20:30:00.000Z, 2026-11-30T20:30:59.999Z",
        "12:05am,                  2026-11-29T23:05:00.000Z, 2026-11-29T23:05:59.999Z",
        "9:30z,                    2026-11-30T09:30:00.000Z, 2026-11-30T09:30:59.999Z",
        "9:30+14:00,               2026-11-30T19:30:00.000Z, 2026-11-30T19:30:59.999Z",
        "2026-1-5 9:30 UTC,        2026-01-05T09:30:00.000Z, 2026-01-05T09:30:59.999Z",
        "2026-11-29t9:30:05-0500,  2026-11-29T14:30:05.000Z, 2026-11-29T14:30:05.999Z",
        "-2w,                      2026-11-16T11:47:30.500Z, 2026-11-16T11:47:30.500Z",
        "NOW-14D,                  2026-11-16T11:47:30.500Z, 2026-11-16T11:47:30.500Z",
        "-1.5h,                    2026-11-30T10:17:30.500Z, 2026-11-30T10:17:30.500Z",
        "-5m,                      2026-11-30T11:42:30.500Z, 2026-11-30T11:42:30.500Z",
        "now-1h30m,                2026-11-30T10:17:30.500Z, 2026-11-30T10:17:30.500Z",
        "-2d,                      2026-11-28T11:47:30.500Z, 2026-11-28T11:47:30.500Z",
        "now,                      2026-11-30T11:47:30.500Z, 2026-11-30T11:47:30.500Z",
    })
    void timeNamesItsWholeMinuteSecondOrDay(String text, Instant first, Instant last) {
        Point point = parse(text);
        assertThat(point.isTime()).isTrue();
        assertThat(Instant.ofEpochMilli(point.timeMs())).isEqualTo(first);
        assertThat(Instant.ofEpochMilli(point.end().timeMs())).isEqualTo(last);
    }

    @Test
    void digitsAreAnIndex() {
        assertThat(parse("1234")).isEqualTo(Point.ofIndex(1234));
        assertThat(parse("1234").end().index()).isEqualTo(1234);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "yesterday",
                "-5",
                "5m",
                "25:00",
                "2026-13-01",
                "-",
                "now-",
                "9:5",
                "9.30",
                "13:00pm",
                "0:30am",
                "2026-02-30",
                "1/2/2026",
                "9:30+19",
                "-1M",
                "--5m",
                "2026-11-29T"
            })
    void messageListsTheFormats(String text) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "' is no point in the log")
                .hasMessageContaining("10:42")
                .hasMessageContaining("-5m for five minutes ago");
    }
}
