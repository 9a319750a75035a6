package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the clocks of threads in /proc")
class SlicedWorkTest {
    private static final int VALUE_BYTES = 330;

    @Test
    void aSliceCountsExactlyWhatTheBrokersHaveStored(@TempDir Path root) {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of());
                KafkaConsumer<byte[], byte[]> consumer =
                        Consuming.open(cluster.bootstrap(), IsolationLevel.READ_UNCOMMITTED)) {
            ThreadClocks clocks =
                    new ThreadClocks(List.of(ProcessHandle.current().pid()));
            for (SlicedWork work : List.of(SlicedWork.REPLAY, SlicedWork.REPLAY_PACED, SlicedWork.LATENCY)) {
                try (SlicedLoad load = work.open(cluster.bootstrap())) {
                    long before = records(consumer);
                    clocks.lap();

                    long bytes = load.write(TimeUnit.MILLISECONDS.toNanos(100));

                    assertThat(bytes).as("%s", work).isPositive().isEqualTo((records(consumer) - before) * VALUE_BYTES);
                    assertThat(clocks.lap().loops()).isPositive();
                    assertThat(load.ackMs()).hasSize(work == SlicedWork.LATENCY ? (int) (bytes / VALUE_BYTES) : 0);
                }
            }
        }
    }

    private static long records(KafkaConsumer<byte[], byte[]> consumer) {
        return consumer.endOffsets(Consuming.partitions(Everyday.TOPIC, Everyday.PARTITIONS)).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
