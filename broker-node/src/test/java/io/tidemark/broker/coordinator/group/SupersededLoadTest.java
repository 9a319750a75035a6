package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Loads of the group coordinator overlap. */
@Tag("cluster")
class SupersededLoadTest extends HandDrivenGroups {
    @Test
    void groupsAreServedAfterSeveralLeaderEpochsDuringOneLoad() throws IOException {
        start(Map.of(), 1);
        for (int i = 0; i < 2; i++) {
            assertThat(answer()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            elect();
        }
        assertThat(answer()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        turnUntil(() -> answer() != Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(answer()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    }

    /** The coordinator answers after the elections that it was notified of before. */
    private Errors answer() {
        return Errors.forCode(groups.coordinator()
                .orElseThrow()
                .consumerGroupDescribe(null, List.of("g"))
                .join()
                .get(0)
                .errorCode());
    }
}
