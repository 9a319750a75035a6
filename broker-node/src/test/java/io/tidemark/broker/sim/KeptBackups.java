package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.BlockReader;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackBlock;
import io.tidemark.tool.backup.format.Summary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Holds the files of the simulated store, and checks that each backup stays whole until it may be pruned (W8). A catalog
 * that arrives after its put has failed is no such backup, because its packs may have been pruned by then.
 */
final class KeptBackups {
    /**
     * A backup that was read completely.
     *
     * @param batches the records of each partition; the first batch can have some below the log start offset
     * @param files those that the reading needed
     */
    record Backup(Catalog catalog, Map<PartitionId, List<StoredRecord>> batches, Set<String> files) {
        /** Returns the records of a partition from its log start offset on. */
        List<StoredRecord> records(PartitionId id) {
            Contents.Log log = catalog.contents().logs().get(id);
            return StoredRecord.within(batches.get(id), log.start(), log.end());
        }

        String id() {
            return catalog.summary().id();
        }
    }

    final MemoryStore files = new MemoryStore();
    final TreeMap<String, Backup> byId = new TreeMap<>();
    private final BackupWork work;

    /** The operator has given up the backups from before this time on the wall clock. */
    long keptFromMs;

    KeptBackups(BackupWork work) {
        this.work = work;
    }

    /** Returns the backup that this new file has made exist; null if it is a pack, a lock or a partial catalog. */
    Backup add(String file) {
        try {
            Summary summary =
                    file.startsWith("catalogs/") ? new Backups(files).head(file).summary() : null;
            if (summary == null) {
                return null;
            } else if (summary.partial()) {
                work.saw("partial catalog");
                return null;
            }
            byId.put(summary.id(), read(summary.id()));
            return byId.get(summary.id());
        } catch (IOException e) {
            throw new Violation("backup whole", file + " is written, but " + e.getMessage());
        }
    }

    private Backup read(String id) throws IOException {
        Set<String> needed = new TreeSet<>();
        files.before((call, name) -> needed.add(name));
        try {
            Backups backups = new Backups(files);
            Catalog catalog = backups.load(id);
            Map<PartitionId, List<StoredRecord>> records = new TreeMap<>();
            for (Map.Entry<PartitionId, Contents.Log> log :
                    catalog.contents().logs().entrySet()) {
                records.put(
                        log.getKey(),
                        read(backups.read(catalog, log.getKey(), log.getValue().start()), log.getValue()));
            }
            return new Backup(catalog, records, needed);
        } finally {
            files.before((call, name) -> {});
        }
    }

    /** W6: the batches cover all offsets of the log. */
    private static List<StoredRecord> read(BlockReader reader, Contents.Log log) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        long next = log.start();
        for (PackBlock block = reader.next(); block != null; block = reader.next()) {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(block.batches()).batches()) {
                if (Math.max(batch.baseOffset(), log.start()) != next) {
                    throw new Violation("backup whole", log + " goes on at " + batch.baseOffset() + " after " + next);
                }
                next = batch.nextOffset();
            }
            records.addAll(StoredRecord.of(block.batches()));
        }
        if (next != log.end()) {
            throw new Violation("backup whole", log + " has batches up to " + next);
        }
        return records;
    }

    /** Deletes a file for the tool. */
    void delete(String file) throws IOException {
        files.delete(file);
        for (Backup backup : List.copyOf(byId.values())) {
            if (!backup.files.contains(file)) {
                continue;
            } else if (!new Backups(files).catalogs().containsKey(backup.id())) {
                pruned(byId.remove(backup.id()).catalog.summary());
                continue;
            }
            byId.put(
                    backup.id(),
                    tryToRead(backup.id())
                            .filter(now -> now.batches.keySet().stream()
                                    .allMatch(id -> now.records(id).equals(backup.records(id))))
                            .orElseThrow(
                                    () -> new Violation("backup whole", backup.id() + " needs the deleted " + file)));
        }
    }

    private Optional<Backup> tryToRead(String id) {
        try {
            return Optional.of(read(id));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void pruned(Summary gone) throws IOException {
        work.saw("backup pruned", gone.id());
        if (gone.timeMs() >= keptFromMs) {
            throw new Violation("backup kept", gone + " is pruned before its time");
        }
        Backups backups = new Backups(files);
        if (gone.atomic()
                && backups.list(damage -> {}).stream()
                        .noneMatch(other -> other.atomic() && other.id().compareTo(gone.id()) > 0)) {
            throw new Violation("backup kept", gone + " was the newest atomic backup");
        }
    }

    /** Removes a pack, as a bucket's expiry rule does. The backups that need it are lost, but later ones must be whole. */
    void expirePack(Chance chance) throws IOException {
        List<Store.Entry> packs = files.list("packs/");
        if (!packs.isEmpty()) {
            String pack = chance.of(packs).name();
            files.delete(pack);
            if (byId.values().removeIf(backup -> backup.files.contains(pack))) {
                work.saw("needed pack expired", pack);
            }
        }
    }

    /** After an undisturbed prune of all but the newest backup, no other catalog or pack exists. */
    void checkNothingElseIsLeft() throws IOException {
        Catalog last = byId.lastEntry().getValue().catalog;
        BackupListing listing = new Backups(files).files();
        Set<String> left = Sets.newTreeSet(listing.packs().names());
        left.addAll(listing.catalogs().keySet());
        left.remove(last.summary().id());
        Iterables.concat(last.pieces().values()).forEach(piece -> left.remove(last.pack(piece.pack())));
        if (!left.isEmpty()) {
            throw new Violation("nothing left", "the store still has " + left);
        }
    }
}
