package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes up for the elections that restored controllers do not know (R7.152). A leader would otherwise write in a lower epoch
 * than its log already has. Followers, consumers and mirrors take such a leader for an outdated one, and wait for ever.
 */
final class LostEpochs {
    private LostEpochs() {}

    /** Returns the records that raise the leader epochs of each topic above those of the broker's logs; usually none. */
    static List<MetadataRecord> madeUp(ClusterImage image, RegisterBroker command) {
        Map<TopicId, Integer> least = new TreeMap<>();
        for (DiskReport disk : command.everyDisk()) {
            for (ReplicaReport log : disk.logs()) {
                if (isAhead(image, log)) {
                    least.merge(log.partition().topicId(), log.epochs().latestEpoch() + 1, Math::max);
                }
            }
        }
        return least.entrySet().stream()
                .<MetadataRecord>map(topic -> new MetadataRecord.ModeSet(
                        topic.getKey(), image.anyTopic(topic.getKey()).mode(), topic.getValue()))
                .toList();
    }

    /** An epoch near the end of the range is damage. A topic that a restore still fills must not become a mirror's copy. */
    private static boolean isAhead(ClusterImage image, ReplicaReport log) {
        PartitionState state = image.partition(log.partition());
        int epoch = log.epochs().latestEpoch();
        return state != null
                && epoch > state.leaderEpoch()
                && epoch <= BackupDecisions.MAX_SOURCE_EPOCH
                && (image.level() >= MetadataLevel.EPOCHS_OF_HIDDEN
                        || image.topic(state.id().topicId()) != null)
                && (state.copy().mirrored() || !state.copy().copied());
    }
}
