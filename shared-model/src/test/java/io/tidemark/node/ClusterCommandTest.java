package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class ClusterCommandTest {
    @Test
    void commandBeginsLikeTheOneThatTheOperatorGave() {
        assertThat(ClusterCommand.of("start 2", Map.of("TIDEMARK_COMMAND", "bin/tidemark cluster --inventory my.conf")))
                .isEqualTo("bin/tidemark cluster --inventory my.conf start 2");
        assertThat(ClusterCommand.of("start 2", Map.of())).isEqualTo("tidemark cluster start 2");
    }
}
