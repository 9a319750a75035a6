package io.tidemark.broker.coordinator.group;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.coordinator.share.LogEnds;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.partition.ClientHeap;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.TrustedTime;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.share.persister.NoOpStatePersister;

/** Builds the group coordinator of broker 1, for tests that use no share group. */
public final class TestGroups {
    private TestGroups() {}

    public static Groups of(
            Map<String, String> keys,
            TopicSettings defaults,
            FakeQuorum quorum,
            Partitions partitions,
            LongSupplier newestConnection) {
        return of(keys, defaults, quorum, partitions, newestConnection, ClientLimit.heapMegabytes());
    }

    static Groups of(
            Map<String, String> keys,
            TopicSettings defaults,
            FakeQuorum quorum,
            Partitions partitions,
            LongSupplier newestConnection,
            long heapMegabytes) {
        return new Groups(
                1,
                new GroupConfigs(new GroupSettings(keys)),
                defaults,
                quorum,
                partitions,
                quorum,
                newestConnection,
                new Groups.Services(
                        Optional.empty(),
                        new NoOpStatePersister(),
                        new LogEnds(null),
                        new SavedOffsets(quorum, quorum, quorum),
                        Caller.BROKER::asking,
                        Time.SYSTEM,
                        () -> TrustedTime.at(System.currentTimeMillis()),
                        heapMegabytes,
                        new ClientHeap()));
    }
}
