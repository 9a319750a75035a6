package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Tiering;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broker 1 loads the client of the store when it has caught up, and only if the cluster needs the store. */
@Tag("core")
class StoreWarmUpTest {
    private static final MetadataRecord STORE = new MetadataRecord.StoreIdSet("store");
    private static final MetadataRecord TIERED =
            new MetadataRecord.ConfigSet(ConfigResource.topic("t1"), Tiering.ENABLE, "true");

    private final FakeQuorum quorum = new FakeQuorum();
    private int searches;
    private int calls;
    private final StoreWarmUp warmUp = new StoreWarmUp(1, this::search, () -> calls++);

    private boolean search(ClusterImage image) {
        searches++;
        return TierWiring.needsStore(image);
    }

    /** Applies the records, and lets some seconds pass. */
    private void apply(MetadataRecord... records) {
        quorum.apply(records);
        for (int second = 0; second < 3; second++) {
            warmUp.tick(quorum.get());
        }
    }

    /** Creates a topic with one partition on the brokers 2 and 1. */
    private TopicId create(int number, Integer... isr) {
        TopicId id = new TopicId(7, number);
        apply(
                new MetadataRecord.TopicCreated("t" + number, id),
                new MetadataRecord.PartitionCreated(
                        PartitionState.created(new PartitionId(id, 0), List.of(2, 1), List.of(isr), 2)));
        return id;
    }

    @Test
    void storeIsCalledOnceWhenNoReplicaIsOutsideItsIsr() {
        create(1, 2, 1);
        TopicId behind = create(2, 2);
        apply(STORE, TIERED);
        assertThat(calls).isZero();

        apply(new MetadataRecord.TopicDeleted(behind));

        assertThat(calls).isOne();
    }

    @Test
    void storeWithoutAnIdIsNotCalled() {
        create(1, 2, 1);
        apply(TIERED);
        assertThat(calls).isZero();
        assertThat(searches).isZero();

        apply(STORE);

        assertThat(calls).isOne();
    }

    @Test
    void clusterWithoutATieredTopicIsSearchedOnlyAfterASettingHasChanged() {
        apply(STORE);
        create(1, 2, 1);
        create(2, 2, 1);
        assertThat(calls).isZero();
        assertThat(searches).isOne();

        apply(TIERED);

        assertThat(calls).isOne();
    }
}
