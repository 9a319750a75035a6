package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.HiddenName;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** Asks a leader for the start and end of its log, for a follower whose fetch offset is out of range there (R6.35). */
record LeaderOffsets(PartitionLoop loop, int brokerId, PeerLink connection, FollowingPartition partition, int epoch) {
    private static final short VERSION = 9;

    /** Asks for the end first: records below a log start that is read later still existed when the end was read. */
    void ask() {
        ask(
                ListOffsetsRequest.LATEST_TIMESTAMP,
                latest -> ask(
                        ListOffsetsRequest.EARLIEST_TIMESTAMP,
                        earliest -> partition.heard(new ReplicaEvent.LeaderOffsets(epoch, earliest, latest))));
    }

    private void ask(long timestamp, LongConsumer then) {
        ListOffsetsRequestData.ListOffsetsTopic topic = new ListOffsetsRequestData.ListOffsetsTopic()
                // The request has no topic id, and at the leader the name may belong to another topic by now.
                .setName(HiddenName.of(partition.id().topicId()))
                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                        .setPartitionIndex(partition.id().partition())
                        .setCurrentLeaderEpoch(epoch)
                        .setTimestamp(timestamp)));
        ListOffsetsRequestData data = new ListOffsetsRequestData()
                .setReplicaId(brokerId)
                .setIsolationLevel(IsolationLevel.READ_UNCOMMITTED.id())
                .setTopics(List.of(topic));
        connection.send(
                ListOffsetsRequest.Builder.forReplica(VERSION, brokerId)
                        .setTargetTimes(data.topics())
                        .build(VERSION),
                new PeerCallback() {
                    @Override
                    public void answered(PeerResponse response) {
                        loop.refreshTime();
                        ListOffsetsResponseData.ListOffsetsPartitionResponse row = ((ListOffsetsResponse)
                                        response.body())
                                .topics()
                                .get(0)
                                .partitions()
                                .get(0);
                        if (row.errorCode() == Errors.NONE.code()) {
                            then.accept(row.offset());
                        } else {
                            failed(Errors.forCode(row.errorCode()).exception());
                        }
                    }

                    @Override
                    public void failed(Throwable cause) {
                        // The partition may have left this thread since the connection has ended.
                        partition.hearLater(new ReplicaEvent.FetchFailed(epoch));
                    }
                });
    }
}
