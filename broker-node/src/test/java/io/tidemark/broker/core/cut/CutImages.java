package io.tidemark.broker.core.cut;

import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import org.apache.kafka.common.internals.Topic;

/** Builds the metadata of a small cluster for tests of cuts. Broker 1 leads t-0, 2 t-1 and the groups, 3 the transactions. */
public final class CutImages {
    public static final TopicId TOPIC = new TopicId(1, 1);
    public static final List<Integer> BROKERS = List.of(1, 2, 3);

    private CutImages() {}

    /** @param epochs the leader epoch of the partitions of each broker */
    public static FakeQuorum with(List<Integer> epochs) {
        FakeQuorum quorum = new FakeQuorum();
        BROKERS.forEach(id -> quorum.register(id, ""));
        TopicId groups = new TopicId(1, 2);
        TopicId transactions = new TopicId(1, 3);
        quorum.apply(
                new MetadataRecord.TopicCreated("t", TOPIC),
                partition(TOPIC, 0, 1, epochs.get(0)),
                partition(TOPIC, 1, 2, epochs.get(1)),
                new MetadataRecord.TopicCreated(Topic.GROUP_METADATA_TOPIC_NAME, groups),
                partition(groups, 0, 2, epochs.get(1)),
                new MetadataRecord.TopicCreated(Topic.TRANSACTION_STATE_TOPIC_NAME, transactions),
                partition(transactions, 0, 3, epochs.get(2)));
        return quorum;
    }

    static MetadataRecord partition(TopicId topic, int number, int leader, int epoch) {
        List<Integer> none = List.of();
        return new MetadataRecord.PartitionCreated(new PartitionState(
                new PartitionId(topic, number),
                BROKERS,
                BROKERS,
                none,
                none,
                leader,
                epoch,
                epoch,
                false,
                none,
                none,
                Floor.NONE,
                List.of(),
                1));
    }
}
