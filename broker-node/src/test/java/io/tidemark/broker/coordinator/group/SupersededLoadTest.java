package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.controllers.AlterPartitionSender;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.NotedFailures;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.disk.RocksDbIndex;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.MonoClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's group coordinator on a partition loop that turns only when the test lets it, so that loads can overlap. */
@Tag("cluster")
class SupersededLoadTest {
    private static final PartitionId ID = new PartitionId(new TopicId(7, 8), 0);

    private final FakeQuorum quorum = new FakeQuorum();
    private DataDirectory directory;
    private PartitionLoop loop;
    private MetadataPublisher publisher;
    private Groups groups;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        RealDisk disk = new RealDisk();
        directory = DataDirectory.open(disk, root, RocksDbIndex.open(disk, root.resolve("index")), "boot", "run");
        directory.startLoading();
        directory.allLogsOpened();
        AlterPartitionSender alter = new AlterPartitionSender(1, () -> 1, quorum, Runnable::run);
        PartitionPorts ports = new PartitionPorts(
                Runnable::run, Runnable::run, alter, new LogStore(directory, root), new NotedFailures());
        loop = new PartitionLoop(0, 1, MonoClock.SYSTEM, ports);
        Partitions partitions = new Partitions(List.of(loop));
        loop.wire(partitions, new NoFetchers());
        TopicSettings defaults = TopicSettings.defaults(LogSettings.DEFAULTS);
        publisher = new MetadataPublisher(ReplicaSettings.defaults(1), defaults, partitions);
        groups = TestGroups.of(Map.of(), defaults, quorum, partitions, () -> 0);
        quorum.register(1, "", new Endpoint("PLAINTEXT", "127.0.0.1", 1));
        quorum.apply(
                new MetadataRecord.TopicCreated(Groups.TOPIC, ID.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(ID, List.of(1), List.of(1), 1)));
        publisher.publish(quorum.get());
        groups.published(quorum.get());
    }

    @AfterEach
    void stop() {
        groups.close();
        directory.close();
    }

    @Test
    void groupsAreServedAfterSeveralLeaderEpochsDuringOneLoad() {
        for (int i = 0; i < 2; i++) {
            assertThat(answer()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            quorum.apply(
                    new MetadataRecord.PartitionChanged(ID, 1, null, null, null, null, null, null, null, null, null));
            publisher.publish(quorum.get());
            groups.published(quorum.get());
        }
        assertThat(answer()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
            loop.runOnce(MonoClock.SYSTEM.now());
            return answer() != Errors.COORDINATOR_LOAD_IN_PROGRESS;
        });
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
