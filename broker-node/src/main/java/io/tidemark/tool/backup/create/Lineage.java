package io.tidemark.tool.backup.create;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.PackRanges;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.WriterLock;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The catalogs on which a run builds, and those that it adds (W3). It refuses a store that is not this cluster's, and
 * falls back to an older catalog if the newest is damaged, or unknown to the cluster.
 */
final class Lineage {
    /** Clocks differ: a broker dates a backup, and the active controller's clock limits the time in the metadata. */
    private static final long CLOCKS_DIFFER_MS = 60_000;

    /** The random part in the names of this run's files. */
    final String run;

    private final Backups backups;
    private final Sizes sizes;
    private final Consumer<String> notes;
    private final NavigableMap<String, String> files;
    private final NavigableMap<Integer, String> runs = new TreeMap<>();
    /** The newest readable catalog that is not partial; null if there is none. */
    private final Catalog lastBackup;
    /** The first missing or damaged piece of each partition in {@link #lastBackup}. */
    private final Map<PartitionId, PackRange> brokenInLast;
    /** The newest readable catalog; null if there is none. */
    private Catalog newest;

    /**
     * The caller holds the lock.
     *
     * @param noted the last backup that the cluster's metadata records; may be null
     */
    Lineage(Backups backups, LastBackup noted, String run, Sizes sizes, Consumer<String> notes) throws IOException {
        this.backups = backups;
        this.run = run;
        this.sizes = sizes;
        this.notes = notes;
        BackupListing listing = backups.files();
        files = listing.catalogs();
        newest = loadNewest(any -> true);
        Catalog last = newest == null || !newest.summary().partial() ? newest : loadNewest(one -> !one.partial());
        long knownToMs = noted == null ? Long.MAX_VALUE : noted.timeMs() + CLOCKS_DIFFER_MS;
        if (last != null && last.summary().timeMs() > knownToMs) {
            // W6: a cluster that has returned to snapshots of its disks gives the same offsets and epochs to other
            // records.
            notes.accept(
                    "warning: the cluster does not know the backup "
                            + last.summary().id()
                            + ", as after a return to snapshots of its disks or with a wrong clock; that backup's new records are copied again");
            last = loadNewest(one -> !one.partial() && one.timeMs() <= knownToMs);
            newest = last;
        }
        if (last != null && newest != last && !agreeOnPacks(last, newest)) {
            newest = last;
        }
        lastBackup = last;
        brokenInLast = last == null ? Map.of() : backups.broken(last, listing);
        int lastPack = listing.packs().last();
        for (Catalog catalog :
                Stream.of(lastBackup, newest).filter(Objects::nonNull).toList()) {
            runs.putAll(catalog.runs());
            for (PackRanges pieces : catalog.pieces().values()) {
                lastPack = Math.max(lastPack, pieces.lastPack());
            }
        }
        runs.put(Math.max(lastPack, runs.isEmpty() ? 0 : runs.lastKey()) + 1, run);
    }

    /**
     * True if one table of runs names the packs of both catalogs. A killed run that could not read the last backup may
     * have used the number of its lost pack again.
     */
    private static boolean agreeOnPacks(Catalog backup, Catalog partial) {
        NavigableMap<Integer, String> both = new TreeMap<>(backup.runs());
        both.putAll(partial.runs());
        return Stream.of(backup, partial)
                .allMatch(catalog -> Iterables.all(
                        Iterables.concat(catalog.pieces().values()),
                        piece -> both.floorEntry(piece.pack()).getValue().equals(catalog.run(piece.pack()))));
    }

    /** Fails unless the store is empty or has the backups of this cluster. It writes nothing. */
    static void requireOwn(Backups backups, String clusterId, long historyId) throws IOException {
        String location = backups.store().location();
        NavigableMap<String, String> catalogs = backups.catalogs();
        for (String file : catalogs.descendingMap().values()) {
            try {
                Summary last = backups.head(file).summary();
                if (last.clusterId().equals(clusterId) && last.historyId() == historyId) {
                    return;
                }
                throw new BackupException(location + " has the backups of "
                        + (last.clusterId().equals(clusterId)
                                ? "an earlier cluster with the same id"
                                : "the cluster " + last.clusterId() + ", and this one is " + clusterId)
                        + "; give each cluster a folder of its own");
            } catch (BackupException.Damaged e) {
                // An older catalog names the cluster too.
            }
        }
        if (!catalogs.isEmpty()) {
            throw new BackupException("all catalogs in " + location + " are damaged; name a new or empty folder");
        }
        List<String> strangers = backups.files().strangers();
        if (!strangers.isEmpty()) {
            throw new BackupException(location + " has files that are no backup, such as " + Collections.min(strangers)
                    + "; name a new or empty folder");
        }
    }

    private Catalog loadNewest(Predicate<Summary> usable) throws IOException {
        // The catalogs that build on a damaged one fail with the same message.
        Set<String> damage = new HashSet<>();
        for (Map.Entry<String, String> file : files.descendingMap().entrySet()) {
            try {
                if (usable.test(backups.head(file.getValue()).summary())) {
                    return backups.load(file.getKey(), files, null);
                }
            } catch (BackupException.Damaged e) {
                if (damage.add(e.getMessage())) {
                    notes.accept("warning: " + e.getMessage() + ". The new backup will not need that file.");
                }
            }
        }
        return null;
    }

    int firstPack() {
        return runs.lastKey();
    }

    /** Returns the copies from which the run continues. */
    Map<PartitionId, PartitionCopy> newestCopies() throws IOException {
        return copiesOf(newest);
    }

    /** Returns the copies of the last backup, for the partitions that cannot be read now (W5). */
    Map<PartitionId, PartitionCopy> lastCopies() throws IOException {
        return copiesOf(lastBackup);
    }

    Contents lastContents() {
        return lastBackup == null ? Contents.EMPTY : lastBackup.contents();
    }

    private Map<PartitionId, PartitionCopy> copiesOf(Catalog catalog) throws IOException {
        Map<PartitionId, PartitionCopy> copies = new TreeMap<>();
        if (catalog != null) {
            catalog.contents()
                    .logs()
                    .forEach((id, log) -> copies.put(id, new PartitionCopy(id, log, catalog.piecesOf(id), sizes)));
            drop(catalog == lastBackup ? brokenInLast : backups.broken(catalog, backups.files()), copies);
            dropMissing(copies);
        }
        return copies;
    }

    /** W8: takes each copy back to its first missing pack, such as one that a bucket's expiry rule has removed. */
    void dropMissing(Map<PartitionId, PartitionCopy> copies) throws IOException {
        drop(backups.files().missing(Maps.transformValues(copies, PartitionCopy::pieces), runs), copies);
    }

    private void drop(Map<PartitionId, PackRange> broken, Map<PartitionId, PartitionCopy> copies) {
        Maps.filterKeys(broken, copies::containsKey)
                .forEach((id, piece) -> copies.get(id).truncate(piece.first()));
        if (!broken.isEmpty()) {
            notes.accept(
                    "warning: packs of " + Quantities.count(broken.size(), "partition")
                            + " are missing or damaged, so their records are copied anew; 'tidemark backup verify' names the damaged backups");
        }
    }

    /**
     * W8: describes the damaged records of the last backup that these copies lack, because the cluster has deleted
     * them.
     *
     * @param excluded tests the name of a topic
     */
    Map<PartitionId, String> losses(Map<PartitionId, PartitionCopy> copies, Predicate<String> excluded) {
        Map<PartitionId, String> losses = new TreeMap<>();
        for (Contents.Topic topic : lastContents().topics()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                PartitionId id = topic.partition(i);
                if (!brokenInLast.containsKey(id) || excluded.test(topic.name())) {
                    continue;
                }
                long from = Math.max(
                        brokenInLast.get(id).first(), topic.partitions().get(i).start());
                PartitionCopy copy = copies.get(id);
                if (copy == null || copy.start() > from) {
                    String deleted = copy == null ? "the topic" : "the records below " + copy.start();
                    losses.put(
                            id,
                            topic.name() + "-" + i + ": earlier backups are damaged from offset " + from
                                    + " on, and the cluster has deleted " + deleted);
                }
            }
        }
        return losses;
    }

    String nextId() {
        return BackupListing.id(files.isEmpty() ? 1 : BackupListing.number(files.lastKey()) + 1, run);
    }

    /**
     * Writes the next catalog. It lists all pieces once in {@link Sizes#fullEvery} catalogs, and if a catalog has
     * vanished during the run.
     */
    void add(Summary summary, Contents contents, Map<PartitionId, PackRanges> pieces, WriterLock lock)
            throws IOException {
        boolean full = newest == null
                || newest.depth() + 1 >= sizes.fullEvery()
                || !backups.catalogs().keySet().containsAll(files.keySet());
        Catalog catalog = new Catalog(summary, contents, pieces, runs, full ? 0 : newest.depth() + 1);
        String file = BackupListing.catalog(summary.id(), full);
        lock.confirm();
        backups.write(catalog, full ? null : newest);
        // A command that has taken the lock over during the write may have pruned the new packs.
        lock.confirm();
        files.put(summary.id(), file);
        newest = catalog;
    }
}
