package io.tidemark.broker.api;

import io.tidemark.broker.api.admin.AdminApis;
import io.tidemark.broker.api.admin.DiskRequests;
import io.tidemark.broker.api.transactions.InitProducerIdHandler;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.config.AutoTopicCreation;
import io.tidemark.config.DiskConfig;
import io.tidemark.config.KeyValues;
import io.tidemark.config.NodeRole;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/** The APIs of a broker over a {@link FakeQuorum}, without a socket. {@link TestBroker} has one. */
public final class TestApis {
    static final String CLUSTER_ID = "test-cluster";

    private TestApis() {}

    /** Registers no API; the dispatcher itself responds to ApiVersions. */
    public static ApiDispatcher.Builder builder(FakeQuorum quorum) {
        return new ApiDispatcher.Builder(quorum, CLUSTER_ID, 1);
    }

    /** Registers all APIs that need no partition, except those of groups. */
    public static ApiDispatcher.Builder withoutPartitions(FakeQuorum quorum, int brokerId) {
        ApiDispatcher.Builder apis = new ApiDispatcher.Builder(quorum, CLUSTER_ID, brokerId);
        ProducerIdSource ids = new ProducerIdSource(
                quorum, brokerId, () -> quorum.get().broker(brokerId).epoch());
        apis.register(
                ApiKeys.INIT_PRODUCER_ID,
                new InitProducerIdHandler(
                        ids,
                        new ProducerRoom(),
                        (request, then) -> then.accept(Answer.undecided(ErrorCode.NOT_COORDINATOR))));
        AdminApis.Environment broker = environment(quorum, brokerId);
        Path data = Path.of("/data");
        DiskConfig disk = new DiskConfig(List.of(data), data, 30_000, -1, true, "", Long.MAX_VALUE);
        // These brokers have no logs, and take no orders about disks.
        return AdminApis.register(
                apis, broker, new DiskRequests(brokerId, disk, broker.image(), null), new OwnHandlers());
    }

    private static AdminApis.Environment environment(FakeQuorum quorum, int brokerId) {
        return new AdminApis.Environment(
                CLUSTER_ID,
                brokerId,
                quorum,
                quorum,
                quorum,
                quorum,
                new AutoTopicCreation(true, 3, 1),
                3,
                new GroupConfigs(new GroupSettings(Map.of())),
                new KeyValues(
                        Set.of(NodeRole.BROKER),
                        Map.of("num.partitions", "3", "log.retention.hours", "24"),
                        Map.of("num.network.threads", "2")),
                false,
                Runnable::run);
    }
}
