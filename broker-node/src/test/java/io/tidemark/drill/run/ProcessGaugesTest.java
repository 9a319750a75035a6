package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.HttpProbe;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class ProcessGaugesTest {
    private static final String BLOCKED = "kafka_server_replicafetchermanager_deadthreadcount{clientId=\"Replica\"} ";

    /** Each word is the number of blocked loops in one answer, or "none" if no answer comes. */
    @ParameterizedTest
    @CsvSource({"0, true", "2 1 0, true", "1 1 1 0, false", "none 0, false", "1 none 0, false"})
    void onlyAScrapeWithAllSeriesCounts(String answers, boolean counts) {
        Iterator<HttpProbe.Reply> replies = Stream.of(answers.split(" "))
                .map(loops -> new HttpProbe.Reply(null, loops.equals("none") ? -1 : 200, BLOCKED + loops, Map.of(), ""))
                .iterator();

        assertThat(ProcessGauges.wholeMetrics(replies::next))
                .isEqualTo(counts ? Optional.of(BLOCKED + 0) : Optional.empty());
    }
}
