package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces the files of sealed segments by a {@link NewSegment} (G1.52). The task is taken on the partition loop,
 * {@link #run} on another thread beside appends and reads, and handed back with {@link CleanedLog#completed}. Until then
 * readers use the originals, whose files are open. Only a roll may change the list of segments meanwhile (G1.50).
 *
 * <pre>
 *   BASE.log.cleaned   a crash leaves the originals
 *   BASE-END.swap      decided: after a crash, recovery deletes the originals
 *   BASE.log           done
 * </pre>
 *
 * A single original is replaced in one step, so that a version that knows no swaps never finds a hole.
 */
public final class SegmentSwap {
    private static final Pattern DECIDED = Pattern.compile("(\\d{20})-(\\d{20})\\.swap");

    final NewSegment replacement;
    private final PartitionId id;
    private final SegmentList files;
    private final OffsetIndex index;
    private final Completeness completeness;
    private final SettlementFile settled;
    private final long cleanedTo;
    /** The segments that may have unsynced batches below {@link #cleanedTo}. */
    private final List<Segment> unsynced;

    SegmentSwap(
            PartitionId id,
            SegmentList files,
            OffsetIndex index,
            Completeness completeness,
            SettlementFile settled,
            NewSegment replacement,
            long cleanedTo,
            List<Segment> unsynced) {
        this.id = id;
        this.files = files;
        this.index = index;
        this.completeness = completeness;
        this.settled = settled;
        this.replacement = replacement;
        this.cleanedTo = cleanedTo;
        this.unsynced = unsynced;
    }

    /** Blocking. After an IOException the log must be abandoned. */
    public void run() throws IOException {
        syncMarkers();
        long base = replacement.base;
        SegmentSummary summary = replacement.summary();
        completeness.cleans(cleanedTo);
        storeSettlement();
        for (Segment original : replacement.originals) {
            // G1.51: soon the name leads to no file, or to the new one.
            original.keepOpen();
            original.replaced = true;
            index.deleteSegment(id, original.base());
        }
        index.deleteSnapshots(id, base + 1, summary.endOffset());
        // An entry that survived would point into a record of the new file, whose value may look like a batch.
        index.flush();
        install(base, summary.endOffset());
        index.put(id, base, replacement.index.takeUnstored(summary.size(), 0));
        index.putSummary(id, base, summary);
    }

    /** The aborted transactions whose markers go must leave the index first: they would hide later committed ones. */
    private void storeSettlement() throws IOException {
        Settlement changed = settled.settlement().and(replacement.settlement);
        // No round has counted the tombstones and markers of a damaged segment.
        settled.store(changed, replacement.repairs ? Removables.unseenFrom(0) : settled.removables());
        if (replacement.settlement.purgedTo() > 0) {
            index.deleteAborted(id, 0, changed.forgottenBelow());
        }
    }

    private void install(long base, long end) throws IOException {
        List<Path> originals = replacement.originals.stream().map(Segment::path).toList();
        if (originals.size() == 1) {
            files.disk().rename(replacement.path, originals.get(0));
            return;
        }
        Path decided = files.directory().resolve(String.format("%020d-%020d.swap", base, end));
        files.disk().rename(replacement.path, decided);
        complete(files.disk(), decided, base, originals);
    }

    /** G1.13: a power loss must not take the marker of a transaction whose records have replaced others. */
    private void syncMarkers() throws IOException {
        for (Segment segment : unsynced) {
            segment.sync();
        }
        if (!unsynced.isEmpty()) {
            files.syncDirectory();
        }
    }

    private static void complete(Disk disk, Path decided, long base, List<Path> originals) throws IOException {
        for (Path original : originals) {
            disk.delete(original);
        }
        disk.syncDirectory(decided.getParent());
        disk.rename(decided, decided.resolveSibling(Segment.fileName(base)));
    }

    /** True if the file is a new segment whose originals may be gone already. */
    static boolean isDecided(String fileName) {
        return DECIDED.matcher(fileName).matches();
    }

    /** G1.53: completes a swap that was decided, and deletes new segments for which none was. */
    static void recover(Disk disk, Path directory, List<String> names) throws IOException {
        for (String name : names) {
            Matcher decided = DECIDED.matcher(name);
            if (decided.matches()) {
                long base = Long.parseLong(decided.group(1));
                long end = Long.parseLong(decided.group(2));
                // The last run may have ended before this name was durable.
                disk.syncDirectory(directory);
                complete(
                        disk,
                        directory.resolve(name),
                        base,
                        names.stream()
                                .filter(other -> Segment.baseOf(other) >= base && Segment.baseOf(other) < end)
                                .map(directory::resolve)
                                .toList());
            } else if (name.endsWith(NewSegment.SUFFIX)) {
                disk.delete(directory.resolve(name));
            }
        }
    }
}
