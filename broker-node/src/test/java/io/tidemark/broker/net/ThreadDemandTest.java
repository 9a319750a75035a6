package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ThreadDemandTest {
    @ParameterizedTest
    @CsvSource({
        // least, most, samples, the share of each thread, threads afterwards
        "1, 4, 1, 0.9, 1",
        "1, 4, 2, 0.9, 2",
        "1, 4, 100, 0.6, 1",
        "1, 3, 2, 0.9 0.0, 3",
        "1, 4, 100, 0.9 0.9 0.9 0.9, 4",
        "1, 4, 59, 0.1 0.1, 2",
        "1, 4, 60, 0.1 0.1, 1",
        "1, 4, 100, 0.3 0.3, 2",
        "1, 4, 60, 0.3 0.3 0.0 0.0, 2",
        "1, 4, 100, 0.3 0.0 0.3 0.0, 4",
        "3, 8, 60, 0 0 0 0 0 0 0 0, 6",
        "3, 8, 100, 0 0 0, 3",
    })
    void threadsFollowALoadThatLasts(int least, int most, int samples, String shares, int wanted) {
        ThreadDemand demand = new ThreadDemand(least, most);
        double[] each = Arrays.stream(shares.split(" "))
                .mapToDouble(Double::parseDouble)
                .toArray();

        IntStream.range(1, samples).forEach(i -> assertThat(demand.next(each)).isEqualTo(each.length));

        assertThat(demand.next(each)).isEqualTo(wanted);
    }

    @Test
    void burstsWithPausesBetweenThemChangeNothing() {
        ThreadDemand demand = new ThreadDemand(1, 4);
        for (int i = 0; i < 1_000; i++) {
            assertThat(demand.next(new double[] {i % 20 == 0 ? 1 : 0, 0})).isEqualTo(2);
        }
    }

    @Test
    void eachStepUpHasAStepDownThatMovesWholeThreads() {
        for (int most = 1; most <= 20; most++) {
            for (int least = 1; least <= most; least++) {
                ThreadDemand demand = new ThreadDemand(least, most);
                for (int threads = least; threads < most; threads = demand.more(threads)) {
                    int more = demand.more(threads);
                    assertThat(demand.fewer(more)).isEqualTo(threads);
                    for (int loop = 0; loop < most; loop++) {
                        assertThat(loop % more % threads).isEqualTo(loop % threads);
                    }
                }
            }
        }
    }
}
