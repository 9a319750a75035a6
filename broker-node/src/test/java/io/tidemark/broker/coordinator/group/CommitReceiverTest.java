package io.tidemark.broker.coordinator.group;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks copied offsets at a coordinator that cannot answer. DriverOnClustersTest has the coordinators that can. */
@Tag("cluster")
class CommitReceiverTest {
    private static final TopicId OFFSETS = new TopicId(7, 8);

    /** Broker 1 never ends its load, because its loop does not run. With leader 2 it is not the coordinator. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void groupWhoseMembersAreUnknownDoesNotCountAsEmpty(int leader) {
        FakeQuorum quorum = new FakeQuorum();
        quorum.apply(
                new MetadataRecord.TopicCreated(Groups.TOPIC, OFFSETS),
                new MetadataRecord.PartitionCreated(
                        PartitionState.created(new PartitionId(OFFSETS, 0), List.of(1, 2), List.of(1, 2), leader)));
        Partitions partitions =
                new Partitions(List.of(new PartitionLoop(0, 1, MonoClock.SYSTEM, null, LoopSettings.BARE)));
        try (Groups groups =
                TestGroups.of(Map.of(), TopicSettings.defaults(LogSettings.DEFAULTS), quorum, partitions, () -> 0)) {
            groups.published(quorum.get());
            CommitReceiver receiver = new CommitReceiver(groups, quorum, Caller.BROKER::asking);

            assertThatThrownBy(
                            () -> receiver.requireNoMembers(groups.coordinator().orElseThrow(), List.of("group"))
                                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .hasCauseInstanceOf(RetriableException.class);
        }
    }
}
