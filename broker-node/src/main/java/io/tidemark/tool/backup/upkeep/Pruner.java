package io.tidemark.tool.backup.upkeep;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.tidemark.node.ClusterClock;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Head;
import io.tidemark.tool.backup.format.PackFiles;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.Summary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes old backups, and then the packs that no remaining catalog names (W8). Every listed backup is whole after each
 * step, so the command may be killed. It deletes nothing that an unreadable catalog of a kept backup may need.
 */
public final class Pruner {
    /**
     * The outcome of pruning.
     *
     * @param deleted the ids of the deleted backups
     * @param kept the number of remaining backups
     */
    public record Result(List<String> deleted, int kept, long freedBytes) {}

    /** So many pauses between backups may be jumps of a clock, or outages. A pause that comes more often is the schedule. */
    private static final int DOUBTED_PAUSES = 2;

    private final Backups backups;
    private final BackupHost host;
    private final Consumer<String> notes;

    public Pruner(Backups backups, BackupHost host, Consumer<String> notes) {
        this.backups = backups;
        this.host = host;
        this.notes = notes;
    }

    /** Returns the time for {@link #prune} that keeps the backups of the last {@code keepMs}, whatever a clock did. */
    public long limitMs(long nowMs, long keepMs) throws IOException {
        return limitMs(backups.list(damage -> {}).stream().map(Summary::timeMs).toList(), nowMs, keepMs);
    }

    /**
     * Counts {@code keepMs} back along the backups. This machine's clock may be wrong, and so may that of a cluster on one
     * machine. So the longest pauses, also that since the last backup, count only as long as the next longest.
     *
     * @param times of the backups, in the order in which they were made
     */
    static long limitMs(List<Long> times, long nowMs, long keepMs) {
        List<Long> ends =
                Stream.concat(times.stream().skip(1), Stream.of(nowMs)).toList();
        long longestMs = ClusterClock.TOLERANCE_MS
                + Streams.zip(times.stream(), ends.stream(), (start, end) -> Math.max(0, end - start))
                        .sorted(Comparator.reverseOrder())
                        .skip(DOUBTED_PAUSES)
                        .findFirst()
                        .orElse(0L);
        long limitMs = nowMs - keepMs;
        long leftMs = keepMs;
        for (int i = times.size() - 1; i >= 0; i--) {
            long countedMs = Math.min(longestMs, Math.max(0, ends.get(i) - times.get(i)));
            if (countedMs >= leftMs) {
                return Math.min(limitMs, ends.get(i) - leftMs);
            }
            leftMs -= countedMs;
            limitMs = Math.min(limitMs, times.get(i));
        }
        return Math.min(limitMs, Iterables.getFirst(times, nowMs) - leftMs);
    }

    /**
     * Chooses the backups that stay: those from that time on, the newest one, and the newest that is complete and
     * atomic. The one that a restore to that time needs stays too. So the first backup after a long pause, or after a
     * jump of the clock, never replaces all others; it may be that of an emptied cluster.
     *
     * @param all oldest first, as is the result
     */
    static List<Summary> kept(List<Summary> all, long fromMs) {
        Summary newest = Iterables.getLast(all);
        Summary best = best(all);
        Summary atLimit = lastWhole(all, fromMs).orElse(best);
        return all.stream()
                .filter(backup -> backup.timeMs() >= fromMs
                        || backup.equals(newest)
                        || backup.equals(best)
                        || backup.equals(atLimit))
                .toList();
    }

    private static Optional<Summary> lastWhole(List<Summary> all, long untilMs) {
        return Streams.findLast(all.stream().filter(backup -> backup.timeMs() <= untilMs && backup.successful()));
    }

    private static Summary best(List<Summary> all) {
        return Collections.max(
                all,
                Comparator.comparing(Summary::complete)
                        .thenComparing(Summary::successful)
                        .thenComparing(Summary::id));
    }

    /** Tells which backups {@link #prune} would delete, and changes nothing. */
    public Result preview(long fromMs) throws IOException {
        List<Summary> all = backups.list(notes);
        Set<Summary> kept = Set.copyOf(kept(all, fromMs));
        return new Result(
                all.stream()
                        .filter(backup -> !kept.contains(backup))
                        .map(Summary::id)
                        .toList(),
                kept.size(),
                0);
    }

    /** Deletes the backups that no restore to that time on the wall clock, or to a later one, needs. */
    public Result prune(long fromMs) throws IOException {
        // A folder without backups gets no lock file.
        backups.list(damage -> {});
        try (WriterLock lock = WriterLock.take(backups.store(), host, notes)) {
            List<String> damage = new ArrayList<>();
            List<Summary> all = backups.list(damage::add);
            Set<String> kept = kept(all, fromMs).stream().map(Summary::id).collect(Collectors.toSet());
            List<String> expired = all.stream()
                    .map(Summary::id)
                    .filter(id -> !kept.contains(id))
                    .toList();
            NavigableMap<String, String> files = backups.catalogs();
            NavigableMap<String, String> doomed =
                    new TreeMap<>(files.headMap(Iterables.getLast(all).id()));
            doomed.keySet().removeAll(kept);
            // An unreadable catalog may be that of any backup. It goes only if a later, complete one is old enough to
            // go.
            String oldTo = lastWhole(all, fromMs).map(Summary::id).orElse("");
            // Partial catalogs between kept backups stay, or each child would need a file with all its pieces.
            boolean keeps = false;
            for (String file : files.tailMap(oldTo).values()) {
                Summary read = head(file).summary();
                keeps = read.partial() ? keeps : !expired.contains(read.id());
                if (keeps) {
                    doomed.remove(read.id());
                }
            }
            // The packs of a missing parent would look unused.
            String needed = best(all).id();
            while (!needed.isEmpty()) {
                needed = head(Backups.fileOf(needed, files)).parent();
            }
            // The packs of killed runs go first, since a full store needs room for the next step.
            long freed = damage.isEmpty() ? sweep(lock) : 0;
            if (!doomed.isEmpty()) {
                requireWhole(backups.load(best(all).id()));
                backups.forgetCatalogs();
                deleteCatalogs(files, doomed, lock);
                freed += sweep(lock);
            }
            return new Result(expired, kept.size(), freed);
        } finally {
            backups.forgetCatalogs();
        }
    }

    /** An older backup may be the only one with the records that the best one has lost. */
    private void requireWhole(Catalog best) throws IOException {
        BackupListing files = backups.files();
        files.requirePacks(best, partition -> true);
        PackRange damaged = Iterables.getFirst(backups.broken(best, files).values(), null);
        if (damaged != null) {
            throw new BackupException.Damaged(
                    best.pack(damaged.pack()),
                    "is damaged, and the last complete backup needs it; older ones stay until 'tidemark backup create' has made a complete one");
        }
    }

    /**
     * A kept catalog that builds on one to be deleted first gets a file with all its pieces. Children are deleted
     * before parents.
     */
    private void deleteCatalogs(Map<String, String> files, NavigableMap<String, String> doomed, WriterLock lock)
            throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            lock.keep();
            if (!doomed.containsKey(file.getKey())
                    && doomed.containsKey(head(file.getValue()).parent())) {
                backups.write(backups.load(file.getKey()), null);
            }
        }
        delete(backups.files().obsolete(), lock);
        delete(doomed.descendingMap().values(), lock);
    }

    /** Deletes the packs that no catalog names, with the files that mark them as damaged, and returns their size. */
    private long sweep(WriterLock lock) throws IOException {
        BackupListing files = backups.files();
        PackFiles unused = files.packs();
        Set<String> markedAndGone = Set.copyOf(Sets.filter(files.marked(), pack -> !unused.contains(pack)));
        for (String file : files.catalogs().values()) {
            lock.keep();
            unused.remove(head(file));
        }
        delete(files.obsolete(), lock);
        delete(unused.names(), lock);
        delete(
                files.marked().stream()
                        .filter(pack -> unused.contains(pack) || markedAndGone.contains(pack))
                        .map(BackupListing::mark)
                        .toList(),
                lock);
        return unused.bytes();
    }

    private void delete(Iterable<String> files, WriterLock lock) throws IOException {
        if (!Iterables.isEmpty(files)) {
            lock.confirm();
        }
        for (String file : files) {
            lock.keep();
            backups.store().delete(file);
        }
    }

    private Head head(String file) throws IOException {
        try {
            return backups.head(file);
        } catch (BackupException.Damaged e) {
            throw new BackupException(
                    "cannot prune " + backups.store().location() + ", because " + file
                            + " is damaged and may need any pack; copy it from another place, or delete it to give up its backup");
        }
    }
}
