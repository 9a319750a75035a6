package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class VersionsTest {

    @Test
    void classesWithoutAStampReportNoCommit() {
        assertThat(NodeFacts.ofProcess().text())
                .contains("version=development\n")
                .doesNotContain("commit");
    }
}
