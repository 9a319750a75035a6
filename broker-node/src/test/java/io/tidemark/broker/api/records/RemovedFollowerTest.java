package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica whose removal waits for its disk must not fetch: a successor with the same id may do so already. */
@Tag("core")
class RemovedFollowerTest extends HandDrivenBroker {
    private static final PartitionId ID = new PartitionId(new TopicId(5, 6), 0);

    private final List<FollowingPartition> started = new ArrayList<>();
    private final List<FollowingPartition> stopped = new ArrayList<>();

    /** With syncs, the partition waits for its folder (R5.26). */
    private void assignAFollower(boolean syncs) {
        loop.wire(partitions, new NoFetchers() {
            @Override
            public void start(FollowingPartition partition, int leader, int leaderEpoch) {
                started.add(partition);
            }

            @Override
            public void stop(FollowingPartition partition) {
                stopped.add(partition);
            }
        });
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        List<Integer> replicas = List.of(2, 1);
        quorum.apply(
                new MetadataRecord.TopicCreated("t", ID.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(ID, replicas, replicas, 2)));
        if (syncs) {
            quorum.apply(new MetadataRecord.ConfigSet(ConfigResource.topic("t"), "flush.messages", "1"));
        }
        publisher.publish(quorum.get());
        turn();
    }

    @Test
    void followerFetchesBeforeItHasAFolderAndStopsWhenItIsRemoved() {
        assignAFollower(false);
        assertThat(started).hasSize(1);

        delete("t");
        publisher.publish(quorum.get());
        turn();
        assertThat(stopped).containsOnly(started.get(0));
    }

    @Test
    void followerWithSyncsFetchesOnceItsLogIsCreated() {
        assignAFollower(true);
        assertThat(started).isEmpty();
        settle();

        assertThat(started).hasSize(1);
    }

    @Test
    void followerThatIsRemovedWhileItWaitsStopsAtOnceAndNeverStarts() {
        assignAFollower(true);
        delete("t");
        publisher.publish(quorum.get());
        turn();
        assertThat(stopped).extracting(FollowingPartition::id).containsExactly(ID);

        settle();
        assertThat(started).isEmpty();
    }
}
