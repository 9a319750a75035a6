package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ReportMainTest {
    private static final List<String> FIGURES = List.of(
            "tidemark\tTHROUGHPUT_1000\t120.0",
            "kafka\tTHROUGHPUT_1000\t90.0",
            "tidemark\tTHROUGHPUT_1000\t100.0",
            "kafka\tTHROUGHPUT_1000\t40.0",
            "tidemark\tTHROUGHPUT_1000\t10.0",
            "kafka\tTHROUGHPUT_1000\t50.0",
            "tidemark\tCPU_1000\t9.0",
            "kafka\tCPU_1000\t10.0",
            "tidemark\tKILL_LOST\t0.0",
            "tidemark\tKILL_LOST\t1.0",
            "tidemark\tKILL_LOST\t1.0",
            "bare\tBARE_GROWING\t2.0");

    private final ReportMain report = ReportMain.read(FIGURES, List.of("java=the \"17\"", "sizes=--warm-up-gb 1.5"));

    @Test
    void tableHasMediansAndTheirRatio() {
        assertThat(row("acks=all RF 3, 1000 B"))
                .containsSequence("100.00", "50.00", "2.00", ">=", "1.06", "(aim", "1.50)");
    }

    @Test
    void targetThatIsNotReachedIsMissed() {
        assertThat(row("  CPU of all servers"))
                .containsSequence("9.00", "10.00", "0.90", "<=", "0.88", "(aim", "0.60)", "MISSED");
        assertThat(row("acks=all RF 3, 1000 B")).doesNotContain("MISSED");
    }

    @Test
    void kafkaWithEqualSettingsHasColumnsOfItsOwn() {
        ReportMain three = ReportMain.read(
                List.of("tidemark\tPAUSE_GAP\t3000", "kafka\tPAUSE_GAP\t10000", "kafka-equal\tPAUSE_GAP\t5000"),
                List.of());
        assertThat(row(three, "SIGSTOP of the leader")).containsSequence("3,000", "10,000", "0.30", "5,000", "0.60");
        assertThat(report.table()).doesNotContain("kafka-equal");
    }

    @Test
    void syncingKafkaAndReplicatedTidemarkHaveColumnsAndTheFirstHasATarget() {
        ReportMain four = ReportMain.read(
                List.of(
                        "tidemark\tEVERYDAY\t60",
                        "kafka\tEVERYDAY\t40",
                        "kafka-sync\tEVERYDAY\t10",
                        "tidemark-replicated\tEVERYDAY\t80"),
                List.of());
        assertThat(row(four, "default producer, JSON"))
                .containsSequence("60.00", "40.00", "1.50", "10.00", "6.00", "80.00", "0.75")
                .doesNotContain("MISSED");
        assertThat(row(four, "default producer, to kafka-sync"))
                .containsSequence("60.00", "10.00", "6.00", ">=", "7.00")
                .contains("MISSED");
    }

    @ParameterizedTest
    @CsvSource({"real, <= 0.90 (aim 0.60) MISSED", "cloud, own <= 2.5 (aim 1.70)", "slow, 4.00"})
    void targetOfTheMedianDependsOnTheDisk(String disk, String end) {
        ReportMain onDisk = ReportMain.read(
                List.of("tidemark\tLATENCY_P50\t2", "kafka\tLATENCY_P50\t0.5"), List.of("disk=" + disk));
        assertThat(row(onDisk, "1,000 records/s")).endsWith(end.split(" "));
    }

    @Test
    void lossIsMissedEvenWithoutKafkasValue() {
        assertThat(row("  lost")).contains("MISSED");
    }

    @Test
    void ownTargetIsMissedEvenWithoutKafkasValue() {
        ReportMain alone = ReportMain.read(List.of("tidemark\tACLS_CPU_RATIO\t1.3"), List.of());
        assertThat(row(alone, "  with 10,000 ACLs")).contains("MISSED");
    }

    @Test
    void bareSocketsAreComparedWithBoth() {
        assertThat(row("bare sockets and files, growing")).containsSequence("2.00", "-", "-");
        assertThat(row("CPU at 1000 B to bare sockets")).containsSequence("4.50", "5.00");
    }

    @Test
    void jsonHasEveryValueAndTheSettings() {
        assertThat(report.json())
                .contains("\"java\": \"the \\\"17\\\"\"")
                .contains("\"sizes\": \"--warm-up-gb 1.5\"")
                .contains("\"figure\": \"THROUGHPUT_1000\"")
                .contains("\"tidemark\": [120.0, 100.0, 10.0]")
                .contains(
                        "\"kafka\": null, \"ratio\": null, \"kafkaEqual\": null, \"mark\": \"0\", \"reached\": false");
    }

    private List<String> row(String title) {
        return row(report, title);
    }

    private static List<String> row(ReportMain report, String title) {
        String line = report.table()
                .lines()
                .filter(candidate -> candidate.startsWith(title))
                .findFirst()
                .orElseThrow();
        return List.of(line.strip().split("\\s+"));
    }
}
