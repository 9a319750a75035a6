package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.Gate;
import io.tidemark.broker.storage.log.LogCopy;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file operations that move one open log to another data directory (D9). The partition's {@code LogMove} calls them
 * in the order of these methods; those that throw IOException block. The suffixes of the two folders tell a start after
 * a crash how far the move came (plain means no suffix):
 *
 * <pre>
 *                 source     target     a start finds the log in
 *   begin, copy   plain      -future    the source
 *   leave         -moved     -future    the target, once it can read both
 *   arrive        -moved     plain      the target
 *   arrived       -delete    plain      the target
 * </pre>
 */
public final class LogTransfer {
    private final LogDirectory source;
    private final LogDirectory target;
    private final Claim from;
    private final Claim to;
    private final SegmentLog log;
    private final LogName name;
    private final SpareFolder future;
    private final LogCopy copy;
    private final Disk disk;

    /** The offsets in the target's checkpoints. */
    private record Expected(long highWatermark, long recoveryPoint, long firstDirty) {}

    /** Null until the first {@link #complete}. The first one that finds records fixes these offsets. */
    private Expected expected;

    private SpareFolder.Committed committed;
    /** The renamed original; null until {@link #leave} has succeeded. */
    private SpareFolder moved;

    private LogMount mount;
    /** True once the copy has the partition's usual folder name. */
    private boolean plain;

    /** @param move differs from that of every other attempt; letters and digits */
    public LogTransfer(
            LogDirectory source, Claim from, LogName name, SegmentLog log, LogDirectory target, String move) {
        this.source = source;
        this.target = target;
        this.from = from;
        this.to = new Claim(name, log.id());
        this.log = log;
        this.name = name;
        this.disk = target.files().disk;
        this.future = SpareFolder.named(
                SpareFolder.Kind.FUTURE, target.path(), name, log.id(), move, SpareFolder.Committed.NOTHING);
        this.copy = log.copyTo(disk, future.path(), target.files().index);
    }

    /** The claim in the target, which must be granted first. */
    public Claim claim() {
        return to;
    }

    public LogCopy copy() {
        return copy;
    }

    public void begin() throws IOException {
        target.files().makeWayFor(name, log.id());
        disk.addDirectory(future.path());
        PartitionMetadata.write(disk, future.path(), log.id().topicId());
        LogFileNames.storeTopic(disk, future.path(), name);
        disk.syncDirectory(target.path());
    }

    /**
     * Returns a step that makes the copy complete and durable, with its checkpoints. The first one runs beside appends,
     * so that little is left for the one in the pause.
     */
    public Gate.Action complete(long highWatermark) {
        Gate.Action rest = copy.rest();
        boolean first = expected == null;
        boolean synced = source.logs().synced(from);
        // The checkpoints do not name a log whose offsets are 0, so a start would not miss its folder.
        expected = first || expected.recoveryPoint == 0
                ? new Expected(highWatermark, log.logEndOffset(), log.cleaned().firstDirty())
                : expected;
        committed = SpareFolder.Committed.of(log, highWatermark);
        return () -> {
            if (log.base().isPresent()) {
                target.files().markAsTiered();
            }
            rest.run();
            if (first) {
                target.files().index.flush();
            }
            target.files()
                    .expect(
                            name,
                            committed.logStart(),
                            expected.highWatermark,
                            expected.recoveryPoint,
                            expected.firstDirty);
            target.files().synced(name, synced);
        };
    }

    /** Deletes the copy in the background. Only before {@link #commit}. */
    public void discard() {
        target.beside(() -> {
            copy.close();
            target.erase(List.of(future));
            release(target, to);
        });
    }

    /**
     * From here on each directory must get its last call: {@link #arrived}, or {@link #strandSource} and
     * {@link #strandTarget}.
     */
    public void commit() {
        source.switches.incrementAndGet();
        target.switches.incrementAndGet();
    }

    public void leave() throws IOException {
        source.logs().underName(from, held -> {
            Disk own = source.files().disk;
            SpareFolder folder =
                    SpareFolder.named(SpareFolder.Kind.MOVED, source.path(), held, log.id(), future.move(), committed);
            source.files().unlist(held);
            source.logs().claims.departed(from);
            mount = source.files().mount(held);
            mount.folder.relocate(
                    own,
                    folder.path(),
                    held,
                    () -> own.move(LogFileNames.directory(source.path(), held), folder.path()));
            own.syncDirectory(source.path());
            moved = folder;
            return null;
        });
    }

    public void arrive() throws IOException {
        Path folder = LogFileNames.directory(target.path(), name);
        disk.rename(future.path(), folder);
        plain = true;
        mount.folder.relocate(disk, folder, name, () -> {});
        target.files().adopt(log, mount);
        copy.adopt();
    }

    /** Deletes the original in the background. */
    public void arrived() {
        target.logs().claims.created(to);
        target.switches.decrementAndGet();
        source.beside(() -> {
            source.files().removeMoved(new DataDirectory.FoundLog(from.held, from.id, moved.path()));
            free(source, from);
            source.switches.decrementAndGet();
        });
    }

    /** Keeps the original as a spare folder, because the target has failed after {@link #leave}. */
    public void strandSource() {
        source.beside(() -> {
            source.logs().spare.add(moved);
            release(source, from);
            abandon();
            source.switches.decrementAndGet();
        });
    }

    /** Keeps the copy as a spare folder, because the source has failed, and with it the partition. */
    public void strandTarget() {
        target.beside(() -> {
            copy.close();
            if (plain) {
                abandon();
                disk.rename(LogFileNames.directory(target.path(), name), future.path());
            }
            target.logs().spare.add(future);
            release(target, to);
            target.switches.decrementAndGet();
        });
    }

    private void abandon() {
        try {
            log.abandon();
        } catch (IOException e) {
            // Some of its files are on the disk that has failed.
        }
    }

    private static void release(LogDirectory directory, Claim claim) throws IOException {
        directory.files().forget(claim.held, claim.id);
        free(directory, claim);
    }

    private static void free(LogDirectory directory, Claim claim) {
        directory.logs().claims.removed(claim);
        directory.logs().renameDue(Runnable::run);
    }
}
