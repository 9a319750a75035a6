package io.tidemark.broker.coordinator.share;

import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;

/**
 * A write that replaces a whole stored state with one record, so that a queue goes back at once or not at all (Q4.18).
 * Kafka's coordinator has no such operation: its write can neither lower the start offset nor take a run back, and its
 * initialization erases all runs and is not fenced by the leader epoch. A tagged field marks the request (FORMAT.md).
 *
 * @param formerEnd the end of the state that the leader has read
 */
record StateReplacement(WriteShareGroupStateRequestData request, long formerEnd) {
    private static final int TAG = 100;

    /** Turns a {@link StateKey#write} into a replacement. */
    static AbstractRequest mark(AbstractRequest write, long formerEnd) {
        rowOf((WriteShareGroupStateRequestData) write.data())
                .unknownTaggedFields()
                .add(new RawTaggedField(TAG, Longs.toByteArray(formerEnd)));
        return write;
    }

    /** Returns nothing for an ordinary write. */
    static Optional<StateReplacement> in(WriteShareGroupStateRequestData request) {
        if (request.topics().size() != 1 || request.topics().get(0).partitions().size() != 1) {
            return Optional.empty();
        }
        for (RawTaggedField field : rowOf(request).unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return Optional.of(new StateReplacement(request, Longs.fromByteArray(field.data())));
            }
        }
        return Optional.empty();
    }

    private static PartitionData rowOf(WriteShareGroupStateRequestData request) {
        return request.topics().get(0).partitions().get(0);
    }

    StateKey key() {
        return StateKey.of(
                request.groupId(),
                request.topics().get(0).topicId(),
                rowOf(request).partition());
    }

    /**
     * Returns the answer, and the record to store unless the request is refused. The new state has the next state
     * epoch, which fences a late copy of this request and of every earlier write. The shard's methods only propose
     * records, so calling them changes nothing.
     */
    CoordinatorResult<WriteShareGroupStateResponseData, CoordinatorRecord> decide(ShareCoordinatorShard shard) {
        CoordinatorResult<WriteShareGroupStateResponseData, CoordinatorRecord> asWrite = shard.writeState(request);
        if (asWrite.records().isEmpty()) {
            return asWrite;
        }
        StateKey key = key();
        PartitionData row = rowOf(request);
        ReadShareGroupStateResponseData read = shard.readStateAndMaybeUpdateLeaderEpoch((ReadShareGroupStateRequestData)
                        key.read(row.leaderEpoch()).data())
                .response();
        // The log may have grown past the state since the request was sent, so that the queue went on without it.
        if (EpochStamp.without(read.results().get(0).partitions().get(0)).end() != formerEnd) {
            return new CoordinatorResult<>(
                    List.of(),
                    WriteShareGroupStateResponse.toErrorResponseData(
                            key.topic(),
                            key.partition(),
                            Errors.FENCED_STATE_EPOCH,
                            "the state has changed since it was read"));
        }
        List<CoordinatorRecord> snapshot = shard.initializeState((InitializeShareGroupStateRequestData)
                        key.initialize(row.stateEpoch() + 1, row.startOffset()).data())
                .records();
        ((ShareSnapshotValue) snapshot.get(0).value().message())
                .setLeaderEpoch(row.leaderEpoch())
                .setDeliveryCompleteCount(row.deliveryCompleteCount())
                .setStateBatches(row.stateBatches().stream()
                        .map(StateReplacement::stored)
                        .toList());
        return new CoordinatorResult<>(snapshot, asWrite.response());
    }

    private static ShareSnapshotValue.StateBatch stored(WriteShareGroupStateRequestData.StateBatch run) {
        return new ShareSnapshotValue.StateBatch()
                .setFirstOffset(run.firstOffset())
                .setLastOffset(run.lastOffset())
                .setDeliveryState(run.deliveryState())
                .setDeliveryCount(run.deliveryCount());
    }
}
