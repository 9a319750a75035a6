package io.tidemark.broker.sim;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records the history of one partition as no node of the cluster can see it: which batches were ever written where
 * (I9), which were exposed and must stay (I3, I10, I13, I17), and which broker led last. A batch is exposed once it is
 * below a leader's high watermark.
 */
final class PartitionHistory {
    /** A batch as it is stored in a log; {@code checksum} stands for its content. */
    record Batch(
            long base,
            long next,
            int epoch,
            long checksum,
            long producer,
            int producerEpoch,
            int firstSequence,
            int lastSequence) {}

    private record Place(long offset, int epoch) {}

    private record Producer(long id, int epoch) {}

    final CompactionChecks compaction = new CompactionChecks();
    /** Null unless the topic is one that mirrors copy. Each of its offsets then counts as one batch. */
    MirroredRecords mirrored;
    /** A leader of a copy has committed and deleted the offsets below this one, perhaps in one turn, unseen by the checks. */
    long skippedTo;
    /** The highest remote end of the cold tier so far. */
    long uploadedTo;
    /** Below this offset, compaction may have removed tombstones and markers from the store. */
    long purgedRemotelyTo;
    /** A log that ends below this offset may lack the records for which the store lacks older ones (G1.37). */
    long compactedRemotelyTo;
    /** Below this offset, a replica may have compacted its segments. */
    long compactedLocallyTo;
    /** True once an uploaded record has another outcome in the log than in the store, for a reason that H8 allows. */
    boolean hasTwoOutcomes;

    private final PartitionId id;
    private final Map<Place, Long> written = new HashMap<>();
    /** Checksums of all batches that producers have sent to this partition. */
    private final Set<Long> sent = new HashSet<>();

    private final TreeMap<Long, Batch> exposed = new TreeMap<>();

    private final Losses losses = new Losses();
    /** The batches that any replica has had, by their checksums. */
    private final SetMultimap<Long, Batch> byChecksum = LinkedHashMultimap.create();

    /** The last exposed batch of each producer. */
    private final Map<Producer, Batch> sequences = new HashMap<>();

    /** The batches of which a loss has taken all records that were not deleted. */
    private final Set<Batch> cutAtLogStart = new HashSet<>();

    /** Records below this offset may have been deleted by request. */
    private long deletedBelow;
    /** Records below this offset were deleted and the client has received the answer: no leader may bring them back. */
    private long deletedTo;
    /**
     * Brokers whose log was replaced by an older copy, with the offset up to which that copy knows of deletions. A
     * broker is removed once it has followed a leader.
     */
    private final Map<Integer, Long> olderCopies = new HashMap<>();
    /** Producers that send a batch only after the one before was exposed. */
    private final Set<Long> lossless = new HashSet<>();

    /** The records of each batch as it was written; empty unless the seed has backups, a cold tier or an unset retention. */
    private final Map<Batch, List<StoredRecord>> records = new HashMap<>();
    /** The size of each batch as it was written. */
    private final Map<Batch, Integer> sizes = new HashMap<>();

    /** The records of the backup with which the log begins; null unless a restore has created the partition. */
    private List<StoredRecord> copied;

    private long copiedTo;
    private long end;
    private PartitionState state;

    /** The brokers that have had a replica in every state so far. */
    private final Set<Integer> throughout = new HashSet<>();

    private final TreeMap<Integer, Boolean> underMinIsr = new TreeMap<>();
    private final Map<Integer, Long> epochsSince = new HashMap<>();
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private int leaderEpoch = -1;
    private Process leader;
    /** The highest end that the history has had before a loss. */
    private long endBeforeLosses;

    /** The end of the history just after the last loss; -1 without a loss. */
    private long endAtLoss = -1;

    private boolean deleted;
    private boolean forfeited;
    private boolean sequenced = true;

    PartitionHistory(PartitionId id) {
        this.id = id;
    }

    /** Records that a restore fills the log up to that offset. The history has batches only from there on. */
    void beginAsCopy(List<StoredRecord> ofBackup, long to) {
        copied = ofBackup;
        copiedTo = to;
        end = to;
    }

    /** Returns the last exposed marker of a transaction below that offset. A marker has a producer, but no sequence. */
    Optional<Batch> lastMarkerBelow(long offset) {
        return exposed.headMap(offset, false).descendingMap().values().stream()
                .filter(batch -> batch.producer >= 0 && batch.firstSequence < 0)
                .findFirst();
    }

    boolean isCopy() {
        return copied != null;
    }

    /** Returns 0 unless a restore has created the partition. */
    long copiedTo() {
        return copiedTo;
    }

    /** Receives each batch of each replica. The first to have a batch is its leader, so compaction has not seen it. */
    void stored(Batch batch, ByteBuffer bytes, boolean withRecords) {
        sizes.putIfAbsent(batch, bytes.remaining());
        if (withRecords) {
            records.computeIfAbsent(batch, first -> StoredRecord.of(bytes));
        }
    }

    /** Returns the size of all batches that any replica has had from that offset on. */
    long bytesWrittenFrom(long offset) {
        return sizes.entrySet().stream()
                .filter(size -> size.getKey().next() > offset)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns the offset below which a log may differ from {@link #records}: deleted records are not reconciled after a loss. */
    long comparableFrom() {
        return mirrored != null ? mirrored.floor() : losses.none() ? 0 : deletedBelow;
    }

    /** True if records may be lost for which compaction has removed others, or may do so. */
    private boolean mayLackValues() {
        return (!losses.none() && compactedLocallyTo > 0) || hasTwoOutcomes || compaction.hadIncompleteLeader();
    }

    /** Returns how a copy differs from these records of the history, as far as no loss excuses that; else null. */
    String difference(List<StoredRecord> original, List<StoredRecord> copy, boolean compacted) {
        return compacted
                ? StoredRecord.difference(certain(original), certain(copy), true)
                : StoredRecord.difference(original, copy, false);
    }

    /**
     * Returns those records of a compacted log whose last values no loss can have changed. A key with a lost record, or
     * with one that has lost its marker, is in doubt until it is written again (G0.1, H8).
     */
    private List<StoredRecord> certain(List<StoredRecord> log) {
        if (mirrored != null) {
            long from = Math.max(mirrored.certainFrom(), mayLackValues() ? endBeforeLosses : 0);
            return StoredRecord.within(log, from, Long.MAX_VALUE);
        } else if (!mayLackValues()) {
            return log;
        }
        Set<String> inDoubt = Sets.union(losses.taken(), losses.unmarked()).stream()
                .flatMap(batch -> records.get(batch).stream())
                .map(StoredRecord::key)
                .collect(Collectors.toSet());
        return log.stream()
                .filter(record ->
                        record.marker() != null || losses.precede(record.epoch()) || !inDoubt.contains(record.key()))
                .toList();
    }

    /** Returns a record that is not exposed and was not lost; null if there is none. */
    StoredRecord unexplained(List<StoredRecord> found) {
        Set<StoredRecord> exposedOnes =
                records(0, end).stream().map(StoredRecord::plain).collect(Collectors.toSet());
        return found.stream()
                .filter(record -> record.offset() >= comparableFrom()
                        && !exposedOnes.contains(record.plain())
                        && !losses.took(record.offset(), record.epoch()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the copied and the exposed records in [from, to), as they were written. */
    List<StoredRecord> records(long from, long to) {
        if (mirrored != null) {
            return mirrored.records(from, to);
        }
        List<StoredRecord> all = new ArrayList<>(isCopy() ? copied : List.of());
        // An unclean leader whose empty log starts inside a batch writes the rest of its offsets anew.
        exposed.subMap(Math.min(to, Objects.requireNonNullElse(exposed.floorKey(from), from)), to)
                .forEach((base, batch) -> all.addAll(StoredRecord.within(
                        records.get(batch), from, Objects.requireNonNullElse(exposed.higherKey(base), to))));
        return StoredRecord.within(all, from, to);
    }

    void lossless(long producer) {
        lossless.add(producer);
    }

    /** T5.3: records that a group coordinator writes this log, whose batches all have the sequence 0. */
    void withoutSequences() {
        sequenced = false;
    }

    PartitionId id() {
        return id;
    }

    /** Returns the newest state in the metadata log. */
    PartitionState state() {
        return state;
    }

    /** Returns the offset below which everything was exposed. */
    long end() {
        return end;
    }

    Losses losses() {
        return losses;
    }

    /** True if the replica's log reaches behind all losses, and so has none of their batches. */
    boolean isReconciled(Replica replica) {
        return losses.precede(replica.epochs().epochAt(replica.logEnd() - 1));
    }

    void committed(PartitionState newer, long now) {
        underMinIsr.put(newer.partitionEpoch(), newer.isr().size() < newer.minIsr());
        if (state == null) {
            throughout.addAll(newer.replicas());
        }
        throughout.retainAll(newer.replicas());
        if (state == null || newer.leaderEpoch() > state.leaderEpoch()) {
            epochsSince.put(newer.leaderEpoch(), now);
        }
        state = newer;
    }

    Set<Integer> replicasThroughout() {
        return throughout;
    }

    /**
     * True if the ISR was below min.insync.replicas in all states from the first to the last; a replica may apply
     * several states in one turn.
     */
    boolean underMinIsr(int fromPartitionEpoch, int toPartitionEpoch) {
        return !underMinIsr
                .subMap(fromPartitionEpoch, true, toPartitionEpoch, true)
                .containsValue(false);
    }

    /**
     * Returns when the controllers started that leader epoch, in microseconds. The leader itself, and its followers,
     * may learn of it much later.
     */
    long decidedAt(int epoch) {
        return epochsSince.get(epoch);
    }

    /** Records that a client is about to request the deletion of all records below that offset. */
    void mayDelete(long below) {
        deletedBelow = Math.max(deletedBelow, below);
    }

    long deletedBelow() {
        return deletedBelow;
    }

    /** R3.26: records that this request succeeded. */
    void deletedTo(long below) {
        deletedTo = Math.max(deletedTo, below);
    }

    long deletedTo() {
        return deletedTo;
    }

    /** Returns the offset up to which the broker's current log is known to record deletions. */
    long deletedAt(int broker) {
        boolean wasMember =
                state != null && (state.isr().contains(broker) || state.elr().contains(broker));
        return wasMember ? Math.min(deletedTo, olderCopies.getOrDefault(broker, Long.MAX_VALUE)) : 0;
    }

    /**
     * Records that a copy replaced the broker's log; the copy was made when {@link #deletedAt} returned
     * {@code deletedThen}.
     */
    void replaced(int broker, long deletedThen) {
        olderCopies.put(broker, deletedThen);
    }

    /** Records that the broker has joined an ISR with this log, so its log starts where the leader requires (R2.13). */
    void joined(int broker) {
        olderCopies.remove(broker);
    }

    /** Records that the topic was deleted in the metadata log: nothing is promised for its records any more. */
    void delete() {
        deleted = true;
    }

    /** Records that an unclean election has lost restored records, and so all that was written behind them. */
    void forfeit() {
        forfeited = true;
        deleted = true;
    }

    boolean forfeited() {
        return forfeited;
    }

    boolean deleted() {
        return deleted;
    }

    /**
     * Records that a producer is about to send a batch with that checksum to this partition, of this incarnation of the
     * topic.
     */
    void sent(int checksum) {
        sent.add((long) checksum);
    }

    /**
     * I9: one epoch has one writer, so an offset and an epoch determine the content. Every batch in the log was sent to
     * this topic, and not to an earlier one of the same name.
     */
    void written(int broker, Batch batch) {
        if (mirrored != null) {
            // The records were compared when they were read.
            return;
        }
        if (!sent.contains(batch.checksum())) {
            throw new Violation("own records", "broker " + broker + " has what nobody sent there, at " + at(batch));
        }
        byChecksum.put(batch.checksum(), batch);
        Long known = written.putIfAbsent(new Place(batch.base(), batch.epoch()), batch.checksum());
        if (known != null && known != batch.checksum()) {
            throw new Violation("I9", "broker " + broker + " has other content at " + at(batch));
        }
    }

    /** Returns the batch exposed at that offset, or null. */
    Batch exposedAt(long offset) {
        return exposed.get(offset);
    }

    /** Returns the exposed batch that begins before that offset and ends after it, or null. */
    Batch exposedAcross(long offset) {
        Map.Entry<Long, Batch> entry = exposed.lowerEntry(offset);
        return entry == null || entry.getValue().next() <= offset ? null : entry.getValue();
    }

    /** True if this batch is exposed, and no loss has taken it. */
    boolean stands(Batch batch) {
        return batch.equals(exposed.get(batch.base()));
    }

    /** True if the record of that offset and leader epoch is exposed. */
    boolean isExposed(long offset, int epoch) {
        Map.Entry<Long, Batch> entry = exposed.floorEntry(offset);
        return entry != null
                && offset < entry.getValue().next()
                && entry.getValue().epoch() == epoch;
    }

    /** Returns the batches with that content that any replica has had at that offset. */
    List<Batch> writtenAt(long base, int checksum) {
        return byChecksum.get((long) checksum).stream()
                .filter(batch -> batch.base() == base)
                .toList();
    }

    /**
     * I2: returns the batch for which an acknowledgement stands: an exposed one, or else one that a loss names. Returns
     * null if there is none.
     *
     * @param candidates the batches that replicas have had with the acknowledged content
     */
    Batch acknowledged(Collection<Batch> candidates) {
        return candidates.stream()
                .filter(this::stands)
                .findFirst()
                .or(() -> candidates.stream().filter(losses::excuse).findFirst())
                .orElse(null);
    }

    /** True if this batch was exposed once, and an unclean election or a rewind has taken it. */
    boolean wasGivenUp(Batch batch) {
        return losses.taken().contains(batch);
    }

    Batch lastExposed() {
        return exposed.isEmpty() ? null : exposed.lastEntry().getValue();
    }

    /** Returns the batches exposed in [from, to). After a skip (M13) a log may start behind all of them. */
    List<Batch> exposed(long from, long to) {
        return new ArrayList<>(exposed.subMap(Math.min(from, to), to).values());
    }

    /**
     * I3, I10, I13: a batch below the high watermark of any replica is the one that was exposed there.
     *
     * @param epoch leader epoch in which the replica leads or follows
     */
    void exposes(int broker, boolean leads, int epoch, Batch batch) {
        if (mirrored != null && leads) {
            mirrored.exposed(batch);
        }
        if (!losses.precede(epoch)) {
            // The replica does not know yet of the unclean election that lost this batch.
            if (!stands(batch)) {
                losses.addLate(batch);
            }
            return;
        }
        if (!leads && wasGivenUp(batch)) {
            // The replica was away during the unclean election. It keeps the lost batches until it follows the new
            // leader.
            return;
        }
        Batch known = exposed.get(batch.base());
        if (known == null && batch.next() <= Math.min(skippedTo, end)) {
            // A leader has committed and deleted this offset in one turn (M13), and its successor may still have it.
            // MI1 has compared it with the source.
            return;
        }
        if (!leads && batch.next() <= skippedTo && (known == null || mirrored.wasSkipped(known))) {
            // A follower that was ahead keeps what it has (M10) where its leader has skipped and deleted (M13).
            return;
        }
        if (batch.base() < end) {
            // A former leader keeps the filler of its skip, although the next one had been ahead and has the records
            // (M13).
            if (!batch.equals(known) && !(mirrored != null && mirrored.wasSkipped(batch))) {
                throw new Violation("I13", "broker " + broker + " exposes " + at(batch) + " where there was " + known);
            }
            return;
        }
        if (!leads) {
            throw new Violation("I10", "follower " + broker + " has a mark above every leader's, at " + at(batch));
        }
        // A leader alone in its ISR commits and deletes the fillers of a skip in one turn, unseen by the checks (M13).
        boolean skipped = mirrored != null && mirrored.source != null && batch.base() <= mirrored.source.floor();
        if (batch.base() != end && !skipped) {
            throw new Violation("I13", "broker " + broker + " exposes " + at(batch) + ", exposed ends at " + end);
        }
        exposed.put(batch.base(), batch);
        end = batch.next();
        if (batch.producer() >= 0 && batch.firstSequence() >= 0 && sequenced) {
            sequence(batch);
        }
    }

    /** I17. */
    private void sequence(Batch batch) {
        Batch last = sequences.put(new Producer(batch.producer(), batch.producerEpoch()), batch);
        if (last == null
                ? !lossless.contains(batch.producer())
                : last.next() <= deletedBelow || cutAtLogStart.contains(last)) {
            // R5.31: any first sequence of an unknown producer is accepted. A replica whose log starts after the
            // deleted records does not know the producers that wrote them.
            return;
        }
        int expected = last == null ? 0 : last.lastSequence() + 1;
        // R5.36: a producer is unknown if all its batches are lost, or if compaction has left only lost ones.
        boolean forgotten = batch.firstSequence() > expected
                && (last == null || mayLackValues())
                && losses.tookPredecessorOf(batch);
        if (batch.firstSequence() != expected && !forgotten) {
            throw new Violation("I17", "expected sequence " + expected + " in " + at(batch));
        }
    }

    /** Records that a broker leads in the latest leader epoch so far, and where its log would start after a crash. */
    void led(Process process, int epoch, long logStart) {
        leaderEpoch = epoch;
        leader = process;
        leaders.put(epoch, process.id());
        takesOver(process.id(), logStart);
    }

    /**
     * R3.26: a broker with an older copy of its log may lead if the copy has all records (B1), but it does not know of
     * later deletions.
     */
    void takesOver(int broker, long logStart) {
        Long known = olderCopies.remove(broker);
        if (known != null && logStart < deletedTo) {
            deletedTo = Math.min(deletedTo, known);
        }
    }

    /** Returns the broker that has led in that epoch; -1 if none has. */
    int leaderOf(int epoch) {
        return leaders.getOrDefault(epoch, -1);
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    Process leader() {
        return leader;
    }

    /** Records an unclean election, in which the records that the new leader does not have are lost. */
    void givenUp(int byEpoch, long newEnd, long now) {
        endBeforeLosses = Math.max(endBeforeLosses, end);
        end = Math.min(end, newEnd);
        endAtLoss = end;
        long unreconciled = mirrored == null ? deletedBelow : Math.max(deletedBelow, mirrored.floor());
        losses.add(
                new Losses.Loss(byEpoch, end, unreconciled, now),
                exposed.tailMap(end, true).values());
        exposed.tailMap(end, true).clear();
        exposed.values().stream()
                .filter(batch -> batch.next() > end && end <= deletedBelow)
                .forEach(cutAtLogStart::add);
        sequences.clear();
        exposed.values().stream()
                .filter(batch -> batch.producer() >= 0 && batch.firstSequence() >= 0)
                .forEach(batch -> sequences.put(new Producer(batch.producer(), batch.producerEpoch()), batch));
        if (end < compactedRemotelyTo) {
            compaction.incompleteLeader(end);
        }
        if (mirrored != null && uploadedTo > 0) {
            // The next marker of a mirrored topic may come from the other cluster, which knows nothing of this store.
            if (StoredRecord.open(records(0, end)).values().stream().anyMatch(first -> first < uploadedTo)) {
                hasTwoOutcomes = true;
                // The store compacts these records by their former outcome (H8), so a copy may lack older values.
                mirrored.doubtValues();
            }
        }
        // The new leader may have been away when records were deleted.
        deletedTo = 0;
    }

    /**
     * Records that the latest leader has its first whole batch at {@code base}. After a loss, an unclean election may pick
     * an older log, whose deleted records cover all that is left of the history. The history then goes on at that base,
     * unless records were exposed since the loss.
     */
    void leaderSkips(long logStart, long base) {
        if (end == endAtLoss && end <= logStart && logStart <= deletedBelow) {
            end = Math.max(end, base);
        }
    }

    private String at(Batch batch) {
        return "partition " + id.partition() + " " + batch;
    }

    /** Notes that nothing may commit in this partition epoch, because its ISR is in too few racks (RK1). */
    void lacksRacks(int partitionEpoch) {
        underMinIsr.put(partitionEpoch, true);
    }
}
