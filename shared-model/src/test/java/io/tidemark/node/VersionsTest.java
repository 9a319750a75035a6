package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class VersionsTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
                          , 0,
                          , 1, 0.1
                          , 3, 0.2
                          , 4, 0.3
                          , 5,
            0.1.0-SNAPSHOT, 0, 0.1.0-SNAPSHOT
            0.1.0-SNAPSHOT, 2, 0.1.0-SNAPSHOT
            0.1.0-SNAPSHOT, 3, 0.2
            0.1.0-SNAPSHOT, 4, 0.3
            0.4.0, 3, 0.4.0
            0.4.0, 4, 0.4.0
            """)
    void levelNamesOnlyTheReleasesThatReportNoNumber(String reported, int level, String shown) {
        NodeFacts facts = reported == null ? null : NodeFacts.parse("version=" + reported);
        assertThat(Versions.of(facts, level)).isEqualTo(shown);
    }

    @Test
    void classesWithoutAStampReportNoCommit() {
        assertThat(NodeFacts.ofProcess().text())
                .contains("version=development\n")
                .doesNotContain("commit");
    }
}
