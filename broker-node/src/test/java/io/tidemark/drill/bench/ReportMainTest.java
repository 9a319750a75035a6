package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class ReportMainTest {
    private static final List<String> FIGURES = List.of(
            "tidemark\tTHROUGHPUT_1000\t120.0",
            "kafka\tTHROUGHPUT_1000\t90.0",
            "tidemark\tTHROUGHPUT_1000\t100.0",
            "kafka\tTHROUGHPUT_1000\t40.0",
            "tidemark\tTHROUGHPUT_1000\t10.0",
            "kafka\tTHROUGHPUT_1000\t50.0",
            "tidemark\tCPU_1000\t6.0",
            "kafka\tCPU_1000\t10.0",
            "tidemark\tKILL_LOST\t0.0",
            "tidemark\tKILL_LOST\t1.0",
            "tidemark\tKILL_LOST\t1.0",
            "bare\tBARE_GROWING\t2.0");

    private final ReportMain report = ReportMain.read(FIGURES, List.of("java=the \"17\"", "sizes=--warm-up-gb 1.5"));

    @Test
    void tableHasMediansAndTheirRatio() {
        assertThat(row("acks=all RF 3, 1000 B")).containsSequence("100.00", "50.00", "2.00", ">=", "1.50");
    }

    @Test
    void targetThatIsNotReachedIsMissed() {
        assertThat(row("  CPU of all servers")).containsSequence("6.00", "10.00", "0.60", "<=", "0.35", "MISSED");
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
        assertThat(row("CPU at 1000 B to bare sockets")).containsSequence("3.00", "5.00");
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
