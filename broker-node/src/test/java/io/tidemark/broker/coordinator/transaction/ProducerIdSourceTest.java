package io.tidemark.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.model.metadata.Endpoint;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class ProducerIdSourceTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 50, 2_500})
    void t0_7_idsAreUniqueAndNameTheirCoordinator(int partitions) {
        FakeQuorum quorum = new FakeQuorum();
        quorum.register(1, "", new Endpoint("PLAINTEXT", "one", 1001));
        ProducerIdSource source =
                new ProducerIdSource(quorum, 1, () -> quorum.get().broker(1).epoch());
        Set<Long> given = new HashSet<>();

        for (int i = 0; i < 300; i++) {
            int partition = i * i % partitions;
            long id = source.next(partition, partitions).toCompletableFuture().join();
            assertThat(id % partitions).isEqualTo(partition);
            given.add(id);
            given.add(source.next().toCompletableFuture().join());
        }

        assertThat(given).hasSize(600);
    }
}
