package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.records.ProducerFlood;
import io.tidemark.broker.coordinator.group.GroupFlood;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes real coordinators and logs to each limit of clients, in a JVM with a heap of 256 MB (B42, B44, B45). */
@Tag("long")
class ClientLimitsTest {
    @ParameterizedTest
    @ValueSource(classes = {GroupFlood.class, ProducerFlood.class})
    void smallHeapHoldsItsLimits(Class<?> flood, @TempDir Path folder) throws Exception {
        ProcessCluster.Run run = SmallHeap.run(folder, flood, folder);

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output()).contains("the clients go on");
    }
}
