package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that an ISR shrink without an injected fault invalidates the figures of a benchmark run. */
@Tag("cluster")
class RoundTest {
    private static final String LOG = """
            {"timestampMs":10,"records":[{"topic":"t","partition":0,"isr":[1,2,3]},{"topic":"t","partition":1,"isr":[1]}]}
            {"timestampMs":20,"void":true,"records":[{"topic":"t","partition":0,"isr":[1]}]}
            {"timestampMs":30,"records":[{"topic":"t","partition":0,"leader":2}]}
            {"timestampMs":40,"cause":{"reason":"3 lags"},"records":[{"topic":"t","partition":0,"isr":[1,2]}]}
            {"timestampMs":50,"records":[{"topic":"t","partition":0,"isr":[1,2,3]}]}
            """;

    @TempDir
    private Path folder;

    @Test
    void onlyASmallerIsrThatTookEffectIsAShrink() {
        assertThat(Shrinks.parse(LOG))
                .containsExactly(new Shrinks.Shrink(40, "the ISR of t-0 shrank from [1,2,3] to [1,2]: 3 lags"));
    }

    @ParameterizedTest
    @CsvSource({"throughput,0,60,false", "large,40,41,false", "large,0,40,true", "idle,41,60,true", "kill,0,60,true"})
    void shrinkWithoutAFaultWithdrawsTheFiguresOfItsRound(String work, long fromMs, long toMs, boolean counts) {
        Path file = folder.resolve("figures");
        new Figures(file, "tidemark").add(Figure.CPU_1000, 1);
        Figures figures = new Figures(file, "tidemark");
        figures.add(Figure.CPU_1000, 2);
        figures.add(Figure.CPU_1000, 3);
        Round round = new Round(figures);
        round.ran(work, fromMs, toMs);
        assertThat(round.verify(() -> Shrinks.parse(LOG))).isEqualTo(counts);
        assertThat(figures.last(Figure.CPU_1000)).isEqualTo(counts ? 3 : 1);
    }

    @Test
    void emptyLogIsNotTakenForACalmOne() {
        Round round = new Round(new Figures(folder.resolve("figures"), "tidemark"));
        round.ran("throughput", 0, 60);
        assertThat(round.verify(() -> Shrinks.parse(""))).isFalse();
    }
}
