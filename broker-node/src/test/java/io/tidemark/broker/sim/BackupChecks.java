package io.tidemark.broker.sim;

import com.google.common.collect.Streams;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.Summary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Compares each new backup with what the partitions have exposed, and with the transactions of the clients (W4 to W7). */
record BackupChecks(Simulation sim, BackupChecks.Run run, KeptBackups.Backup backup) {
    /** A leader's log at the beginning of a run. */
    record Size(int leaderEpoch, long bytes, long remoteBytes, long compactedTo) {}

    /** Holds the answers that one run of the tool got, and the true log ends at that time. */
    static final class Run {
        final long beganMicros;
        final Map<PartitionId, Size> sizes = new HashMap<>();
        final Map<PartitionId, Long> exposedBeforeCut = new HashMap<>();

        /** The last one; null before the first. */
        Cut cut;

        Run(long beganMicros) {
            this.beganMicros = beganMicros;
        }
    }

    void check() {
        Summary summary = backup.catalog().summary();
        Map<PartitionId, Contents.Log> logs = backup.catalog().contents().logs();
        saw(summary.atomic() ? "backup atomic" : summary.complete() ? "backup not atomic" : "backup incomplete");
        for (PartitionState state : sim.topic().partitions()) {
            require(logs.containsKey(state.id()), "log at the cut", () -> "lacks " + state.id());
        }
        logs.forEach(this::checkLog);
        logs.forEach((id, log) -> sim.lossPlots().passes(TellingMoment.BACKUP, id, Math.max(0, log.end() - 1)));
        backup.catalog().contents().topics().forEach(this::checkGroups);
        if (summary.atomic() && sim.transactions() != null) {
            sim.transactions().checks().transactions().forEach(transaction -> checkAtomic(transaction, logs));
        }
    }

    /** False if the backup may rightly show a log that has lost records since, or is about to. */
    private boolean isComparable(PartitionId id, Contents.Log log) {
        PartitionHistory history = sim.checks().history(id);
        boolean confirmed = log.problem().isEmpty() && run.cut.problems().isEmpty();
        return !history.deleted()
                && !sim.checks().restores().mayBeTooLate(id)
                && !history.losses().since(confirmed ? run.beganMicros : 0);
    }

    private void checkLog(PartitionId id, Contents.Log log) {
        PartitionHistory history = sim.checks().history(id);
        if (!isComparable(id, log)) {
            saw("log not comparable");
            if (!history.deleted()) {
                StoredRecord stray = history.unexplained(backup.records(id));
                require(stray == null, "log at the cut", () -> id + " has " + stray + ", which was never exposed");
            }
            return;
        }
        boolean atCut = log.problem().isEmpty();
        require(atCut || !backup.catalog().summary().complete(), "log at the cut", () -> "is complete with " + log);
        require(log.start() <= history.deletedBelow(), "log at the cut", () -> id + " begins late: " + log);
        if (atCut) {
            long least = run.cut.problems().isEmpty() ? run.exposedBeforeCut.getOrDefault(id, 0L) : 0;
            require(
                    log.end() >= least,
                    "log at the cut",
                    () -> id + " ends at " + log.end() + ", before the cut it ended at " + least);
            require(
                    run.cut.ends().stream().anyMatch(end -> end.id().equals(id) && end.highWatermark() == log.end()),
                    "log at the cut",
                    () -> id + " has " + log + " for " + run.cut.ends());
            checkSize(id, log);
        }
        // A partition that could not be read may end within its compacted part. The backup says so (W5).
        if (log.end() >= log.completeFrom() || (atCut && !history.compaction.hadIncompleteLeader())) {
            List<StoredRecord> written = history.records(log.start(), log.end());
            List<StoredRecord> copied = backup.records(id);
            boolean exact = sim.plan().get(Setting.EXACT_BACKUPS) == 1 && !history.compaction.hadIncompleteLeader();
            String difference = exact
                    ? StoredRecord.difference(written, copied, sim.compacts())
                    : history.difference(written, copied, sim.compacts());
            require(difference == null, "log at the cut", () -> id + " " + difference + ": " + log);
            saw(!atCut ? "log stale" : copied.size() < written.size() ? "log compacted" : "log equal");
            if (!history.losses().none() || history.isCopy()) {
                saw(history.isCopy() ? "log of a restored topic" : "log after an unclean election");
            }
            if (sim.compacts()) {
                noteChangedKeys(id, log);
            }
        }
    }

    /** Notes the situations in which a run could not have kept the previous backup's copy of a compacted log (W7). */
    private void noteChangedKeys(PartitionId id, Contents.Log log) {
        Map.Entry<String, KeptBackups.Backup> previous = sim.backups().kept.byId.lowerEntry(backup.id());
        if (previous == null || !previous.getValue().batches().containsKey(id)) {
            return;
        }
        Contents.Log before = previous.getValue().catalog().contents().logs().get(id);
        Map<String, StoredRecord> then = StoredRecord.lastOfEachKey(
                StoredRecord.committed(previous.getValue().records(id)));
        Map<String, StoredRecord> now = StoredRecord.lastOfEachKey(StoredRecord.committed(backup.records(id)));
        then.forEach((key, old) -> {
            StoredRecord last = now.get(key);
            if (last == null) {
                if (old.value() != null
                        && old.offset() >= log.start()
                        && sim.checks().history(id).losses().none()) {
                    saw("a tombstone comes and goes between two backups");
                }
            } else if (last.value() != null
                    && last.offset() < old.offset()
                    && last.epoch() <= old.epoch()
                    && last.offset() >= before.start()
                    && !previous.getValue().records(id).contains(last)) {
                saw("a value returns that the previous backup had lost to compaction");
            }
        });
    }

    /** W7: a run keeps no earlier pieces of a compacted log that have more than twice its size. */
    private void checkSize(PartitionId id, Contents.Log log) {
        Size size = run.sizes.get(id);
        Catalog catalog = backup.catalog();
        long earlier = Streams.stream(catalog.piecesOf(id))
                .filter(piece -> !backup.id().endsWith(catalog.run(piece.pack())))
                .mapToLong(PackRange::length)
                .sum();
        boolean fetched = earlier < catalog.piecesOf(id).bytes();
        if (fetched && size != null && size.leaderEpoch == log.leaderEpoch() && size.compactedTo > log.start()) {
            require(
                    earlier
                            <= Math.max(
                                    2 * (size.bytes + size.remoteBytes),
                                    sim.backups().sizes.wasteBytes()),
                    "backup size",
                    () -> id + " keeps " + earlier + " bytes for " + size);
        }
    }

    private void checkGroups(Contents.Topic topic) {
        for (Contents.GroupOffset offset : topic.offsets()) {
            Contents.Log log = topic.partitions().get(offset.partition());
            PartitionId id = topic.partition(offset.partition());
            // An atomic backup has all that a reader has read, so it has no reason to lower that offset.
            boolean exact = backup.catalog().summary().atomic()
                    && GroupStandIn.isReader(offset.group())
                    && isComparable(id, log)
                    && !sim.checks().history(id).isCopy();
            long read = exact ? Long.parseLong(offset.metadata()) : offset.offset();
            require(
                    read <= log.end() && read == offset.offset(),
                    "group not ahead",
                    () -> "has " + offset + " for " + log);
            saw(offset.share() ? "offset of a share group" : "offset of a group");
        }
    }

    /** A transaction has committed in all its partitions and in its group, or nowhere. */
    private void checkAtomic(ClientTransaction transaction, Map<PartitionId, Contents.Log> logs) {
        Map<PartitionId, Boolean> committed = new TreeMap<>();
        transaction.spans.forEach((id, span) -> {
            if (sim.transactions().checks().isExcused(transaction, id)
                    || span.owner != transaction
                    || sim.checks().history(id).losses().since(run.beganMicros)
                    || sim.checks().restores().mayBeTooLate(id)) {
                return;
            }
            if (logs.containsKey(id)) {
                long end = logs.get(id).end();
                committed.put(id, span.committed && span.marker < end);
                if (span.first() < end && end <= span.marker) {
                    saw("transaction open at the cut");
                }
            } else if (id.equals(sim.transactions().offsets().id())) {
                committed.put(id, span.committed && lastOfGroup(transaction.id) >= transaction.number);
            }
        });
        require(
                !committed.containsValue(true) || !committed.containsValue(false),
                "not torn",
                () -> "tears " + transaction + ": " + committed);
    }

    /** Returns the number of the transaction whose offsets the backup has for that group; -1 if it has none. */
    private int lastOfGroup(String group) {
        return backup.catalog().contents().topics().stream()
                .filter(topic -> topic.name().equals(Operator.TOPIC))
                .flatMap(topic -> topic.offsets().stream())
                .filter(offset -> offset.group().equals(group))
                .mapToInt(offset -> Integer.parseInt(offset.metadata()))
                .findAny()
                .orElse(-1);
    }

    private void saw(String situation) {
        sim.backups().seen.add(situation);
    }

    private void require(boolean holds, String check, Supplier<String> problem) {
        if (!holds) {
            throw new Violation(check, "backup " + backup.id() + " " + problem.get());
        }
    }
}
