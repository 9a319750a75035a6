package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.broker.core.share.StampComparison;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/**
 * Reads the start offset and the number of finished records of a state, as the next {@link ShareLoad} would leave them
 * (Q4.17). The stored state may describe records that the log has lost. Backups and mirrors copy only the start offset,
 * so their copy of the group would skip the new records at these offsets. Nothing of the state is changed here.
 *
 * <pre>
 *   1. reads the summary; that is all unless the partition has had a winner from outside its ISR
 *   2. reads the whole state; that is all unless its stamp is older than that election
 *   3. asks the leader where its log ends the epochs of the stamp, and leaves out the records that the log lacks
 * </pre>
 */
final class StateSummary {
    private final ShareContext context;
    private final StateKey key;
    private PeerOutcome summary;
    /** The only row of {@link #summary}, which is corrected in place. */
    private ReadShareGroupStateSummaryResponseData.PartitionResult row;

    private String topic;
    private PartitionState partition;

    StateSummary(ShareContext context, StateKey key) {
        this.context = context;
        this.key = key;
    }

    StateStep first() {
        return new StateStep.AskCoordinator(key.summary(), this::summarised);
    }

    private StateStep summarised(PeerOutcome outcome) {
        summary = outcome;
        row = StateKey.summaryIn(outcome);
        ClusterImage image = context.image().get();
        if (row.startOffset() < 0 || !key.isIn(image)) {
            return new StateStep.Done(summary);
        }
        topic = image.topic(key.id().topicId()).name();
        partition = image.partition(key.id());
        // The offsets of a copy are the source's. Without a leader, the row fails when its lag is asked for.
        if (partition.history().lastLoss() < 0 || partition.copy().copied() || !partition.hasLeader()) {
            return new StateStep.Done(summary);
        }
        // A read with a higher epoch than the last one fences the leader (Q3.7). New offsets set the summary's to 0.
        int epoch = row.leaderEpoch() > 0 ? row.leaderEpoch() : partition.leaderEpoch();
        return new StateStep.AskCoordinator(key.read(epoch), this::read);
    }

    private StateStep read(PeerOutcome outcome) {
        ReadShareGroupStateResponseData.PartitionResult state = StateKey.stateIn(outcome);
        Stamp stamp = EpochStamp.among(state.stateBatches());
        if (stamp.isNone() || stamp.lastEpoch() >= partition.history().lastLoss()) {
            // A leader may have taken the state back since the summary was read.
            return state.startOffset() < row.startOffset() ? first() : new StateStep.Done(summary);
        }
        return compare(StampComparison.of(stamp), EpochStamp.without(state));
    }

    private StateStep compare(StampComparison comparison, ShareMemory stored) {
        if (comparison.isDone()) {
            return keepBelow(comparison.knownEnd(), stored);
        }
        return new StateStep.AskLeader(
                partition.leader(),
                endOfEpoch(comparison.epoch()),
                answer -> compare(comparison.after(endIn(answer)), stored));
    }

    private AbstractRequest endOfEpoch(int epoch) {
        OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderTopic()
                .setTopic(topic)
                .setPartitions(List.of(new OffsetForLeaderPartition()
                        .setPartition(key.partition())
                        .setCurrentLeaderEpoch(partition.leaderEpoch())
                        .setLeaderEpoch(epoch))));
        return OffsetsForLeaderEpochRequest.Builder.forFollower(topics, context.brokerId())
                .build();
    }

    private static EpochAndOffset endIn(PeerOutcome answer) {
        EpochEndOffset end = ((OffsetsForLeaderEpochResponse) answer.response())
                .data()
                .topics()
                .iterator()
                .next()
                .partitions()
                .get(0);
        return new EpochAndOffset(end.leaderEpoch(), end.endOffset());
    }

    private StateStep keepBelow(long knownEnd, ShareMemory stored) {
        if (stored.end() > knownEnd || stored.start() < row.startOffset()) {
            ShareMemory kept = stored.below(knownEnd);
            row.setStartOffset(kept.start()).setDeliveryCompleteCount((int) Math.min(Integer.MAX_VALUE, kept.done()));
        }
        return new StateStep.Done(summary);
    }
}
