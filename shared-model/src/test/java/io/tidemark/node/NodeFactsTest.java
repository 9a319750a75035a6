package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class NodeFactsTest {
    @Test
    void textIsReadBack() {
        NodeFacts facts = new NodeFacts(
                "1.2", "0a1b2c3d", 5_000, 7, 8, 9, List.of(new NodeFacts.Copy("a.b-c-0", 4, 14_862, 32_492)));
        assertThat(NodeFacts.parse(facts.text())).isEqualTo(facts);
    }

    @Test
    void linesOfOtherVersionsAreIgnored() {
        assertThat(NodeFacts.parse("colour=blue\nversion=2\nno value\n"))
                .isEqualTo(new NodeFacts("2", null, -1, -1, -1, -1, List.of()));
        assertThatThrownBy(() -> NodeFacts.parse("<html>")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void missingDirectoryHasNoDisk(@TempDir Path folder) {
        assertThat(NodeFacts.of(folder, 3, List.of()).diskBytes()).isPositive();
        NodeFacts lost = NodeFacts.of(folder.resolve("missing"), 3, List.of());
        assertThat(lost.diskBytes()).isEqualTo(NodeFacts.UNKNOWN);
        assertThat(lost.uptimeMs()).isPositive();
    }
}
