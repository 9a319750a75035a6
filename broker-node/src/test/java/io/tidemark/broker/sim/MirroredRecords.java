package io.tidemark.broker.sim;

import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.ControlRecordType;

/**
 * Knows every record that one partition of a mirrored topic has had, in the source or in the copy, and where it came
 * from (MI1). It turns stored batches into one batch for each offset. So the usual checks of replicas can judge logs whose
 * batches were trimmed, thinned or replaced by fillers (MI2).
 */
final class MirroredRecords {
    private record Place(long offset, int epoch) {}

    final String topic;
    final PartitionHistory history;
    /** The partition that this one copies, or has copied last; null if there is none. */
    MirroredRecords source;
    /** The highest log start offset of any replica so far. */
    long highestStart;
    /** The highest offset up to which records were ever exposed. */
    long highestEnd;
    /** From a planned switch on, this source must expose no record from that offset on (MI3). */
    long fencedAt = Long.MAX_VALUE;
    /** The leader epoch of a twin at that switch. */
    int fencedInEpoch;
    /** The offsets of the records that have passed a leaking fence, or have returned behind a seal. */
    final Set<Long> leaked = new HashSet<>();
    /** Below this offset, records may be lost for which compaction has removed others. */
    private long doubtedBelow;
    /** True once a leader has reported a stop. */
    boolean hasStopped;
    /** True once the source has taken over from this partition by force. */
    boolean overruled;

    private final MirrorWork work;
    private final Map<Place, StoredRecord> records = new HashMap<>();
    private final Set<Place> exposed = new HashSet<>();
    /** The mode of each leader epoch of this partition. */
    private final Map<Integer, CopyState> modes = new HashMap<>();
    /** The places at which a replica has had a filler for an offset that the source had deleted. */
    private final Set<Place> skipped = new HashSet<>();
    /** The end of the last filler for offsets that the source had deleted. */
    private long skippedTo;

    MirroredRecords(MirrorWork work, String topic, PartitionHistory history) {
        this.work = work;
        this.topic = topic;
        this.history = history;
        history.mirrored = this;
    }

    boolean compacted() {
        return topic.equals(MirrorWork.COMPACTED);
    }

    /** Returns the offset below which records may be missing because they were deleted. */
    long floor() {
        return Math.max(highestStart, skippedTo);
    }

    /** Returns the committed end. A leader can commit the fillers of a skip and delete them in one turn, so that nobody sees them (M13). */
    long end() {
        return Math.max(history.end(), highestStart);
    }

    /** Records that a compacted log may lack values among the records that it or its source has had so far. */
    void doubtValues() {
        if (compacted()) {
            doubtedBelow = Math.max(doubtedBelow, Math.max(highestEnd, source == null ? 0 : source.highestEnd));
        }
    }

    /** Returns the offset from which on the last values and the transactions are judged. */
    long certainFrom() {
        return Math.max(floor(), doubtedBelow);
    }

    void epochBegins(int epoch, CopyState mode) {
        modes.put(epoch, mode);
    }

    /** Checks a stored batch from that offset on, and returns one batch for each of those offsets. */
    List<PartitionHistory.Batch> originals(PartitionHistory.Batch stored, ByteBuffer bytes, long from) {
        Map<Long, StoredRecord> present = new HashMap<>();
        StoredRecord.of(bytes).forEach(record -> present.put(record.offset(), record));
        List<PartitionHistory.Batch> originals = new ArrayList<>();
        for (long offset = Math.max(from, stored.base()); offset < stored.next(); offset++) {
            Place place = new Place(offset, stored.epoch());
            if (present.containsKey(offset)) {
                written(present.get(offset));
            } else {
                absent(place);
            }
            originals.add(batchAt(offset, stored.epoch()));
        }
        return originals;
    }

    static PartitionHistory.Batch batchAt(long offset, int epoch) {
        return new PartitionHistory.Batch(offset, offset + 1, epoch, 0, -1, -1, -1, -1);
    }

    /** MI1, I9: the source has exposed this record, or a leader that was allowed to has written it here. */
    void written(StoredRecord record) {
        Place place = new Place(record.offset(), record.epoch());
        StoredRecord known = known(place);
        if (known != null) {
            if (!known.plain().equals(record.plain())) {
                throw breach("MI1", "has other content in " + record);
            }
            return;
        }
        CopyState mode = modes.get(record.epoch());
        if (mode == null || mode.copied()) {
            throw breach("MI1", "has " + record + ", which its source has not exposed");
        } else if (mode.sealed() && record.marker() == null) {
            throw breach("MI3", "has accepted " + record + " while it was sealed");
        }
        records.put(place, record);
    }

    /** M12: an offset has no record only if that was deleted or compacted. In the second case the epoch stays. */
    private void absent(Place place) {
        boolean known = known(place) != null;
        if (source != null && place.offset < source.floor()) {
            skippedTo = Math.max(skippedTo, place.offset + 1);
            skipped.add(place);
        } else if (place.offset >= floor() && !(known && compacted())) {
            throw breach(
                    "MI1",
                    known ? "lacks the record at " + place : "has a filler at " + place + ", where no record was");
        }
    }

    /** True if a filler has stood for this batch because the source had deleted its offset. Its epoch is a guess. */
    boolean wasSkipped(PartitionHistory.Batch batch) {
        return skipped.contains(new Place(batch.base(), batch.epoch()));
    }

    private StoredRecord known(Place place) {
        CopyState mode = modes.get(place.epoch);
        // After an undo, the source can reach an epoch in which this partition was sealed.
        boolean undone = mode != null && mode.sealed() && history.state().copy().copied();
        boolean own =
                mode != null && !mode.copied() && !undone && source != null && source.modes.containsKey(place.epoch);
        return records.computeIfAbsent(
                place,
                first -> !own && source != null && source.exposed.contains(place) ? source.records.get(place) : null);
    }

    /** Receives each offset that a leader exposes. */
    void exposed(PartitionHistory.Batch batch) {
        Place place = new Place(batch.base(), batch.epoch());
        StoredRecord record = records.get(place);
        highestEnd = Math.max(highestEnd, batch.next());
        if (!exposed.add(place) || record == null) {
            return;
        }
        if (source != null && history.state().copy().copied()) {
            for (Simulation cluster : work.first.clusters()) {
                cluster.lossPlots()
                        .passes(TellingMoment.COPY, (cluster == work.first ? this : source).history.id(), place.offset);
            }
        }
        CopyState mode = modes.get(place.epoch);
        if (place.offset >= fencedAt && hasReturned(place)) {
            leaked.add(place.offset);
        }
        if (record.marker() == null && place.offset >= fencedAt && !leaked.contains(place.offset)) {
            throw breach("MI3", "exposes " + record + " after the switch at " + fencedAt);
        } else if (record.marker() != null && mode != null && mode.firstOwnEpoch() > 0) {
            Long first = StoredRecord.open(records(floor(), place.offset)).get(record.producer());
            if (first != null && at(first).epoch() < mode.firstOwnEpoch()) {
                work.saw("transaction from before the fork ends");
                if (record.marker() == ControlRecordType.COMMIT
                        && first >= doubtedBelow
                        && !wasUploadedAsCommitted(at(first), mode)) {
                    throw breach("MI6", "commits " + at(first) + " from before the fork, by " + record);
                }
            }
        }
    }

    /**
     * True if the cold tier has this record, and the copy had exposed a commit as its marker. An uploaded transaction
     * keeps its outcome when that marker is lost (H8).
     */
    private boolean wasUploadedAsCommitted(StoredRecord first, CopyState mode) {
        boolean uploaded = work.first.clusters().stream()
                .map(cluster -> cluster.checks().newest().tier().pointer(history.id()))
                .anyMatch(pointer -> pointer.remoteEnd() > first.offset());
        return uploaded
                && exposed.stream()
                        .filter(place -> place.offset > first.offset() && place.epoch < mode.firstOwnEpoch())
                        .map(records::get)
                        .filter(later ->
                                later != null && later.marker() != null && later.producer() == first.producer())
                        .min(Comparator.comparingLong(StoredRecord::offset))
                        .filter(marker -> marker.marker() == ControlRecordType.COMMIT)
                        .isPresent();
    }

    /**
     * Notes what a leader exposes from that offset on, and where its log starts, before it learns that its topic was
     * deleted. Nothing is promised for these records, but a copy may receive them (MI1, M13).
     */
    void servedAfterDeletion(LogContent leader, long from) {
        LongStream.range(from, leader.host.highWatermark())
                .mapToObj(leader::at)
                .filter(Objects::nonNull)
                .forEach(this::exposed);
        highestStart = Math.max(highestStart, leader.host.replica().logStart());
    }

    /** True if a replica with a longer log has taken the lead since the switch, and brought this record back (B26). */
    private boolean hasReturned(Place place) {
        PartitionState state = history.state();
        return state != null
                && place.epoch <= fencedInEpoch
                && state.history().elections().stream()
                        .anyMatch(one -> one.basis() == LeaderHistory.Basis.LONGER_LOG && one.epoch() > fencedInEpoch);
    }

    /**
     * I2, I17: an acknowledged record is exposed at its offset, and only there, also if it was first sent to the
     * source. A compacted copy may have forgotten the producer.
     */
    void acknowledged(Simulation cluster, long offset, String value) {
        PartitionHistory.Batch batch = history.acknowledged(records.values().stream()
                .filter(record -> record.offset() == offset && value.equals(record.value()))
                .map(record -> batchAt(offset, record.epoch()))
                .toList());
        if (history.deleted() || (batch == null && offset < floor())) {
            return;
        }
        List<Long> found = records(floor(), history.end()).stream()
                .filter(record -> value.equals(record.value()))
                .map(StoredRecord::offset)
                .toList();
        if (batch == null || (found.size() > 1 && !(compacted() && source != null))) {
            throw breach("MI2", "has acknowledged " + value + " at " + offset + ", and has it at " + found);
        }
        cluster.acknowledged(history, batch, () -> false);
    }

    /** True if a restored snapshot may yet take exposed records. */
    boolean mayLose() {
        return work.first.clusters().stream()
                .anyMatch(one -> one.checks().restores().mayBeTooLate(history.id()));
    }

    /** True if the source has lost a record that this partition has had, or may yet lose one. */
    boolean hasRecordLostBySource() {
        return source.mayLose()
                || records.keySet().stream()
                        .anyMatch(place -> source.history.losses().excuse(batchAt(place.offset, place.epoch)));
    }

    /** Returns the record that is exposed at that offset, as it was written; null if there is none. */
    StoredRecord at(long offset) {
        PartitionHistory.Batch batch = history.exposedAt(offset);
        return batch == null ? null : records.get(new Place(offset, batch.epoch()));
    }

    List<StoredRecord> records(long from, long to) {
        return LongStream.range(from, to)
                .mapToObj(this::at)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Checks a replica after a turn (MI2, M10, M13). */
    void seen(PartitionHost host) {
        Replica replica = host.replica();
        if (replica.leadsMirror()) {
            if (replica.epochs().latestEpoch() >= replica.state().leaderEpoch()) {
                throw breach("MI2", "leads in " + replica.state() + " with " + replica.epochs());
            } else if (replica.logStart() > Math.max(floor(), source.floor())) {
                throw breach("M13", "starts at " + replica.logStart() + ", and its source at " + source.floor());
            } else if (replica.logStart() > floor() && overruled) {
                checkDeletion(replica);
            }
        }
        highestStart = Math.max(highestStart, replica.logStart());
        doubtedBelow = Math.max(doubtedBelow, source == null ? 0 : source.doubtedBelow);
    }

    /** MI4: the source's log start offset must not delete records that were written here, and that the source never had. */
    private void checkDeletion(Replica leader) {
        for (StoredRecord record : records(floor(), leader.logStart())) {
            if (record.marker() == null
                    && record.offset() >= source.skippedTo
                    && modes.containsKey(record.epoch())
                    && modes.get(record.epoch()).writable()
                    && !source.exposed.contains(new Place(record.offset(), record.epoch()))) {
                throw breach("MI4", "deletes " + record + " instead of setting it aside");
            }
        }
    }

    /** M20: at rest a replica has the exposed records; if it is compacted, the last value of each key and no deleted key. */
    void checkFiles(Machine machine, PartitionHost host) {
        String difference = StoredRecord.difference(
                records(certainFrom(), history.end()),
                StoredRecord.within(StoredRecord.of(machine, host), certainFrom(), history.end()),
                compacted());
        if (difference != null) {
            throw breach("MI1", "on broker " + machine.id() + " " + difference);
        }
    }

    /** Returns how the exposed records below that offset differ from the source's; null if they are equal. */
    String difference(long to) {
        long from = Math.max(floor(), source.floor());
        return StoredRecord.difference(source.records(from, to), records(from, to), false);
    }

    Violation breach(String check, String what) {
        return new Violation(check, this + " " + what);
    }

    @Override
    public String toString() {
        return topic + " " + history.id();
    }
}
