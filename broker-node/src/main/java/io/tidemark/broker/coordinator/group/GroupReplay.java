package io.tidemark.broker.coordinator.group;

import io.tidemark.broker.coordinator.state.CoordinatorKind;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the records of one load of a {@code __consumer_offsets} partition to the group coordinator, without the
 * offsets of deleted topics (B23). If such a topic can be restored, its offsets are saved in the metadata.
 */
final class GroupReplay implements CoordinatorKind.Replay {
    private static final Logger LOG = LoggerFactory.getLogger(GroupReplay.class);

    /** Kafka's coordinator has no exception of its own for a record of another kind of group (Q1.9). */
    private static final Pattern OTHER_KIND = Pattern.compile("is not a (consumer|streams|share) group\\.?$");

    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final TopicPartition partition;
    private final CoordinatorPlayback<CoordinatorRecord> playback;
    private final OffsetsOfTopics offsets;
    private final SavedOffsets saved;
    private final OffsetsToSave toSave;
    private final GroupLedger ledger;

    GroupReplay(
            TopicPartition partition,
            CoordinatorPlayback<CoordinatorRecord> playback,
            SavedOffsets saved,
            GroupLedger ledger) {
        this.ledger = ledger;
        this.partition = partition;
        this.playback = playback;
        this.offsets = new OffsetsOfTopics(saved.image());
        this.saved = saved;
        this.toSave = new OffsetsToSave(saved.image());
    }

    @Override
    public void apply(Record record, long producerId, short producerEpoch) {
        CoordinatorRecord stored = serde.deserialize(record.key(), record.value());
        CoordinatorRecord replayed = offsets.asOfNow(stored);
        toSave.see(stored, producerId);
        LedgerRecords.enter(ledger, record, replayed, producerId);
        try {
            playback.replay(record.offset(), producerId, producerEpoch, replayed);
        } catch (IllegalStateException e) {
            if (record.hasValue()
                    || !OTHER_KIND.matcher(String.valueOf(e.getMessage())).find()) {
                throw e;
            }
            LOG.debug("{}: the tombstone at offset {} has nothing to delete", partition, record.offset(), e);
        }
    }

    @Override
    public void marker(long producerId, boolean commit) {
        toSave.marker(producerId, commit);
        ledger.marker(producerId, commit);
    }

    @Override
    public void ended() {
        toSave.byTopic().forEach((topic, found) -> saved.save(topic, found).join());
        ledger.loaded = true;
        if (!offsets.dropped().isEmpty()) {
            LOG.info("{}: ignoring the committed offsets of deleted topics: {}", partition, offsets.dropped());
        }
    }
}
