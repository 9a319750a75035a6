package io.tidemark.broker.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class SlowStartTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a new broker                       | 10 | 0     | 10 | 2
            just before the first step         | 10 | 63    | 10 | 2
            the first step                     | 10 | 64    | 10 | 4
            the end of the start               | 10 | 192   | 10 | 10
            the key asks for fewer             | 1  | 0     | 1  | 1
            the key is raised during the start | 10 | 64    | 50 | 4
            the key is raised long after it    | 10 | 10000 | 50 | 50
            the key is lowered                 | 10 | 10000 | 3  | 3
            """)
    void turnsGrowWithTheCallsThatSucceed(String name, int atFirst, int calls, int later, int expected) {
        Permits turns = new Permits(Runnable::run, atFirst);
        SlowStart start = new SlowStart(turns, atFirst);

        for (int call = 0; call < calls; call++) {
            start.callSucceeded();
        }
        if (later != atFirst) {
            start.configure(later);
        }

        assertThat(Stream.generate(() -> turns.take(1)).limit(100).filter(CompletableFuture::isDone))
                .hasSize(expected);
    }
}
