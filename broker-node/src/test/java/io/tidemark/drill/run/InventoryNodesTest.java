package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class InventoryNodesTest {
    private final InventoryNodes nodes = new InventoryNodes(List.of(
            "sh",
            "-c",
            "printf '%s\\n' '7 controller a running ' '11 broker a stopped left' '21 broker b unreachable right'"));

    @Test
    void controllerIsInTheRackOfItsMachine() {
        assertThat(nodes.layout().places())
                .containsEntry("rack left", Set.of(7, 11))
                .containsEntry("host b", Set.of(21));
    }

    @Test
    void nodeThatCannotBeReachedHasNotDied() {
        assertThat(nodes.running()).containsOnly(7, 21);
        assertThat(nodes.absent()).containsOnly(11, 21);
    }
}
