package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.server.share.SharePartitionKey;

/**
 * The key under which the share coordinator stores the state of one group for one partition. It builds the requests
 * that initialize, read, write and delete that state, for {@link ShareStates} to send.
 *
 * @param hash chooses the partition of {@code __share_group_state}, as in Kafka
 */
record StateKey(String group, Uuid topic, int partition, int hash) {
    static StateKey of(String group, Uuid topic, int partition) {
        return new StateKey(
                group,
                topic,
                partition,
                SharePartitionKey.asCoordinatorKey(group, topic, partition).hashCode());
    }

    static StateKey of(String group, PartitionId id) {
        return of(group, KafkaIds.uuid(id.topicId()), id.partition());
    }

    PartitionId id() {
        return new PartitionId(KafkaIds.topicId(topic), partition);
    }

    boolean isIn(ClusterImage image) {
        TopicState known = image.topic(KafkaIds.topicId(topic));
        return known != null && known.partition(partition) != null;
    }

    AbstractRequest initialize(int stateEpoch, long start) {
        InitializeShareGroupStateRequestData.PartitionData row =
                new InitializeShareGroupStateRequestData.PartitionData()
                        .setPartition(partition)
                        .setStateEpoch(stateEpoch)
                        .setStartOffset(start);
        InitializeShareGroupStateRequestData request = new InitializeShareGroupStateRequestData().setGroupId(group);
        request.topics()
                .add(new InitializeShareGroupStateRequestData.InitializeStateData()
                        .setTopicId(topic)
                        .setPartitions(List.of(row)));
        return new InitializeShareGroupStateRequest.Builder(request).build();
    }

    AbstractRequest read(int leaderEpoch) {
        ReadShareGroupStateRequestData.PartitionData row = new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(partition)
                .setLeaderEpoch(leaderEpoch);
        ReadShareGroupStateRequestData request = new ReadShareGroupStateRequestData().setGroupId(group);
        request.topics()
                .add(new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(topic)
                        .setPartitions(List.of(row)));
        return new ReadShareGroupStateRequest.Builder(request).build();
    }

    /** @param outcome of a {@link #read} that has succeeded */
    static ReadShareGroupStateResponseData.PartitionResult stateIn(PeerOutcome outcome) {
        return ((ReadShareGroupStateResponse) outcome.response())
                .data()
                .results()
                .get(0)
                .partitions()
                .get(0);
    }

    AbstractRequest summary() {
        return summary(List.of(this));
    }

    /** @param keys of one group, and of one coordinator */
    static AbstractRequest summary(List<StateKey> keys) {
        ReadShareGroupStateSummaryRequestData request =
                new ReadShareGroupStateSummaryRequestData().setGroupId(keys.get(0).group);
        keys.stream()
                .collect(Collectors.groupingBy(
                        StateKey::topic,
                        Collectors.mapping(
                                key -> new ReadShareGroupStateSummaryRequestData.PartitionData()
                                        .setPartition(key.partition),
                                Collectors.toList())))
                .forEach((id, rows) -> request.topics()
                        .add(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                                .setTopicId(id)
                                .setPartitions(rows)));
        return new ReadShareGroupStateSummaryRequest.Builder(request).build();
    }

    /** @param outcome of a {@link #summary()} that has a response */
    static ReadShareGroupStateSummaryResponseData.PartitionResult summaryIn(PeerOutcome outcome) {
        return ((ReadShareGroupStateSummaryResponse) outcome.response())
                .data()
                .results()
                .get(0)
                .partitions()
                .get(0);
    }

    AbstractRequest delete() {
        DeleteShareGroupStateRequestData.PartitionData row =
                new DeleteShareGroupStateRequestData.PartitionData().setPartition(partition);
        DeleteShareGroupStateRequestData request = new DeleteShareGroupStateRequestData().setGroupId(group);
        request.topics()
                .add(new DeleteShareGroupStateRequestData.DeleteStateData()
                        .setTopicId(topic)
                        .setPartitions(List.of(row)));
        return new DeleteShareGroupStateRequest.Builder(request).build();
    }

    AbstractRequest write(int leaderEpoch, int stateEpoch, ShareEffect.Write write, Stamp stamp) {
        List<WriteShareGroupStateRequestData.StateBatch> batches = new ArrayList<>();
        write.memory().runs().forEach(run -> batches.add(batch(run)));
        EpochStamp.runsOf(stamp).forEach(run -> batches.add(batch(run)));
        WriteShareGroupStateRequestData.PartitionData row = new WriteShareGroupStateRequestData.PartitionData()
                .setPartition(partition)
                .setLeaderEpoch(leaderEpoch)
                .setStateEpoch(stateEpoch)
                .setStartOffset(write.memory().start())
                .setDeliveryCompleteCount((int) Math.min(Integer.MAX_VALUE, write.done()))
                .setStateBatches(batches);
        WriteShareGroupStateRequestData request = new WriteShareGroupStateRequestData().setGroupId(group);
        request.topics()
                .add(new WriteShareGroupStateRequestData.WriteStateData()
                        .setTopicId(topic)
                        .setPartitions(List.of(row)));
        return new WriteShareGroupStateRequest.Builder(request).build();
    }

    private static WriteShareGroupStateRequestData.StateBatch batch(ShareMemory.Stored run) {
        return new WriteShareGroupStateRequestData.StateBatch()
                .setFirstOffset(run.first())
                .setLastOffset(run.last())
                .setDeliveryState(run.state())
                .setDeliveryCount((short) run.deliveries());
    }
}
