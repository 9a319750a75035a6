package io.tidemark.tool.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.check.Finding;
import io.tidemark.common.check.Finding.Level;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class ReportTest {
    private static final Finding FINE = Finding.ok("cores", "broker 1", "It has 8 cores.");

    private final Report report = Report.of(List.of(
            Level.WARNING.of("swap", "broker 1", "It may swap.", "It is slow.", "Turn swap off."),
            FINE,
            Level.UNKNOWN.of("port", "broker 2", "It is silent.", "Nothing is known.", "Start it."),
            Level.DANGER.of("file-system", "broker 3", "It is tmpfs.", "Data is lost.", "Use a disk.")));

    @Test
    void worstFindingsComeFirstAndWhatIsOkIsOnlyCounted() {
        assertThat(String.join("\n", report.lines(false))).isEqualTo("""
                danger   broker 3: It is tmpfs. [file-system]
                         Data is lost.
                         Use a disk.

                warning  broker 1: It may swap. [swap]
                         It is slow.
                         Turn swap off.

                unknown  broker 2: It is silent. [port]
                         Nothing is known.
                         Start it.

                1 danger, 1 warning, 1 not examined, 1 ok (--all shows them)""");
    }

    @Test
    void whatIsOkFollowsOnRequest() {
        assertThat(report.lines(true))
                .startsWith("danger   broker 3: It is tmpfs. [file-system]")
                .endsWith("ok       broker 1: It has 8 cores.", "", "1 danger, 1 warning, 1 not examined, 1 ok");
    }

    @Test
    void soundClusterGetsOneLine() {
        assertThat(Report.of(List.of(FINE)).lines(false))
                .containsExactly("0 dangers, 0 warnings, 1 ok (--all shows them)");
    }

    @Test
    void programsGetAllFindingsWithTheWorstLast() {
        assertThat(report.findings()).extracting(Finding::level).containsExactly("ok", "unknown", "warning", "danger");
    }
}
