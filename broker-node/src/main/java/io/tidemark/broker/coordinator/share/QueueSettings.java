package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.broker.core.share.ShareLimits;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/**
 * The configuration of one share group at one moment, with the broker's defaults filled in (Q6.1).
 *
 * @param committed true for read_committed
 * @param letterTopic empty if the group has no dead letters
 * @param copiesRecords true if a dead letter has the key, value and headers of its record
 */
record QueueSettings(
        ShareLimits limits,
        boolean committed,
        ShareGroupAutoOffsetResetStrategy reset,
        String letterTopic,
        boolean copiesRecords) {
    static QueueSettings of(Optional<GroupConfig> own, ShareSettings broker) {
        ShareGroupConfig usual = broker.limits();
        String letterTopic = broker.letterTopic(own);
        int deliveries = Objects.requireNonNullElse(broker.deliveryLimit(own), ShareLimits.NO_LIMIT);
        return new QueueSettings(
                new ShareLimits(
                        own.flatMap(GroupConfig::shareDeliveryCountLimit).orElse(deliveries),
                        own.flatMap(GroupConfig::sharePartitionMaxRecordLocks)
                                .orElse(usual.shareGroupPartitionMaxRecordLocks()),
                        own.flatMap(GroupConfig::shareRecordLockDurationMs)
                                .orElse(usual.shareGroupRecordLockDurationMs()),
                        own.flatMap(GroupConfig::shareRenewAcknowledgeEnable).orElse(true),
                        !letterTopic.isEmpty(),
                        broker.coordinator().shareCoordinatorWriteTimeoutMs()),
                own.flatMap(GroupConfig::shareIsolationLevel)
                        .map(IsolationLevel.READ_COMMITTED::equals)
                        .orElse(broker.defaults().committed()),
                own.flatMap(GroupConfig::shareAutoOffsetReset)
                        .orElse(broker.defaults().reset()),
                letterTopic,
                own.map(GroupConfig::errorsDLQCopyRecordEnable).orElse(false));
    }
}
