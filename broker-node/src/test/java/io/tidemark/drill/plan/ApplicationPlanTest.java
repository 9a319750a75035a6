package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.tool.watch.judge.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The application comes from the file and from the options, and its topics are only looked at. */
@Tag("core")
class ApplicationPlanTest {
    private static final String FILE = """
            name: own
            promise: It holds.
            application:
              programs: {shop: "./shop.sh  'a  b'"}
              watch: pay.*
              allow: [acks]
            steps:
              - {at: 1s, do: kill-app, app: shop, for: 1s}
              - {at: 1s, do: kill, node: leader of pay.EU-2}
            length: 1s
            """;

    private static Drill read(String text, String... options) {
        return DrillReader.read(
                "f", text, null, "drill-1-", CommandLine.populateCommand(new ApplicationOptions(), options));
    }

    @Test
    void fileNeedsNeitherClusterNorWorkload() {
        Drill drill = read(FILE);
        assertThat(drill.application().orElseThrow().programs())
                .containsExactly(Map.entry("shop", "./shop.sh  'a  b'"));
        assertThat(drill.cluster().partitions()).containsExactly("drill-1-probe-0");
        assertThat(drill.steps().getLast().node()).isEqualTo("leader of pay.EU-2");
    }

    @Test
    void optionReplacesItsFieldAndTheDrillsTopicsAreNeverWatched() {
        ApplicationPlan plan = read(FILE, "--watch=.*", "--allow=waited,behind", "--topic=Pay.eu:4")
                .application()
                .orElseThrow();
        assertThat(plan.allowed()).containsOnly(Finding.Kind.WAITED, Finding.Kind.BEHIND);
        assertThat(plan.topics().getFirst().assignment()).hasSize(4);
        assertThat(Stream.of("drill-1-probe", "drill.ballast", "__consumer_offsets", "drill-bits")
                        .filter(plan.watch()))
                .containsExactly("drill-bits");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "app: shop     | app: shoq                   | line 8: it must be one of: shop",
                "watch: pay.*  | watch: '*pay'               | line 5: '*pay' is no regular expression",
                "watch: pay.*  | id: value                   | line 5: the id of a record is 'key' or 'header:NAME'",
                "[acks]        | [check]                     | line 6: the finding 'check' cannot be allowed",
                "{shop:        | {check:                     | line 4: a program's name",
                "of pay.EU-2   | of bills-0                  | line 9: the drill has no partition bills-0",
                "do: kill, node: leader of pay.EU-2 | do: elect, type: unclean, partition: pay-0 | line 9: the drill has no partition pay-0",
                "do: kill, node: leader of pay.EU-2 | do: delete-topic, topic: pay | line 9: the drill has no topic pay"
            })
    void mistakeHasItsLine(String right, String wrong, String message) {
        assertThatThrownBy(() -> read(FILE.replace(right, wrong))).hasMessageContaining(message);
    }

    @Test
    void shippedDrillIsAimedAtTheApplicationUnlessItNamesBrokers() throws IOException {
        String shipped = Files.readString(Path.of("../config/drills/leader-killed.yaml"));
        assertThat(read(shipped, "--app=true").topicsLedBy(3).getFirst().assignment())
                .containsExactly(List.of(3, 1, 2), List.of(1, 2, 3));
        Drill byId = read(shipped.replace("node: leader of orders-0", "node: 1"), "--app=true");
        assertThat(byId.topicsLedBy(3)).isEqualTo(byId.cluster().topics());
        assertThat(read(shipped).cluster().partitions()).startsWith("orders-0");
        assertThatThrownBy(() -> read(shipped, "--watch=pay")).hasMessageContaining("name a program with --app");
        assertThatThrownBy(() -> read(shipped, "--app=true", "--max-wait=soon")).hasMessageStartingWith("--max-wait: ");
    }
}
