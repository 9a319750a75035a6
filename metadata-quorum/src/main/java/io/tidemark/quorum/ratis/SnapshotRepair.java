package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.QueryCodec.QueryFailedException;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.FileLookup;
import io.tidemark.quorum.files.DirectorySource;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import io.tidemark.quorum.ratis.guard.LogRepair;
import io.tidemark.quorum.ratis.guard.NewestLogFile;
import io.tidemark.quorum.ratis.guard.ReceivedSnapshots;
import io.tidemark.quorum.ratis.guard.TermNote;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a damaged or missing snapshot before a controller starts (R7.100). Takes the first way that works:
 *
 * <ol>
 *   <li>computes the state at the snapshot's index from this controller's own files;
 *   <li>computes it from the files of another controller;
 *   <li>sets the log aside and joins the quorum again ({@link QuorumJoin}), if the others have a majority without it.
 * </ol>
 *
 * The first two leave the log and the vote as they are, so the controller keeps every promise that it has made. If
 * entries, the term or the members are lost, only the third is safe (R7.103).
 */
final class SnapshotRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRepair.class);

    /** The other controllers may be starting at the same time. */
    private static final long PATIENCE_MS = 30_000;

    /**
     * The snapshot that the log continues from, and what is wrong with it.
     *
     * @param term {@link Replay#ANY_TERM} if no file name shows it
     * @param index -1 if no file name shows it, or if no snapshot can make up for the loss
     */
    private record Loss(String what, long term, long index) {
        Loss(String what) {
            this(what, Replay.ANY_TERM, -1);
        }
    }

    private final QuorumSettings settings;
    private final Path snapshots;
    private final Loss loss;

    private SnapshotRepair(QuorumSettings settings, Path snapshots, Loss loss) {
        this.settings = settings;
        this.snapshots = snapshots;
        this.loss = loss;
    }

    /** Does nothing if the snapshot is intact. Throws {@link DirectoryException} if no way works. */
    static void run(QuorumSettings settings) throws IOException {
        Path group = QuorumStorage.group(settings.directory(), settings.clusterId());
        ReceivedSnapshots.finish(group);
        for (Loss loss = lossIn(group, settings); loss != null; loss = lossIn(group, settings)) {
            new SnapshotRepair(settings, group.resolve(NodeFiles.SNAPSHOTS), loss).repair();
        }
    }

    /** Repairs what a crash leaves behind. Returns null if the latest snapshot and the log make up the whole state. */
    private static Loss lossIn(Path group, QuorumSettings settings) throws IOException {
        Path snapshots = group.resolve(NodeFiles.SNAPSHOTS);
        Path current = group.resolve(NodeFiles.CURRENT);
        long missing = NewestLogFile.missing(group);
        if (missing >= 0) {
            return new Loss(current + " has lost the end of its log, the file that begins at index " + missing);
        }
        Optional<KeyframeFile> latest = Folders.list(snapshots).stream()
                .map(SnapshotRepair::withoutDigestSuffix)
                .flatMap(file -> KeyframeFile.parse(file).stream())
                .max(Comparator.comparingLong(KeyframeFile::index));
        OptionalLong logStart = Folders.list(current).stream()
                .flatMap(file -> SegmentFile.parse(file).stream())
                .mapToLong(SegmentFile::first)
                .min();
        long beforeLog = logStart.orElse(0) - 1;
        if (beforeLog > latest.map(KeyframeFile::index).orElse(-1L)) {
            return new Loss(
                    snapshots + " lacks the snapshot of the entries up to " + beforeLog, Replay.ANY_TERM, beforeLog);
        }
        String damage = latest.map(SnapshotStore::damage).orElse(null);
        if (damage != null) {
            return new Loss(damage, latest.get().term(), latest.get().index());
        }
        // Ratis writes this file when it applies an entry.
        if (latest.isEmpty() && logStart.isEmpty() && FileLookup.exists(current.resolve("raft-meta.conf"))) {
            return new Loss(group + " has lost its snapshot and its log");
        }
        LogRepair log = new LogRepair(
                group,
                latest.map(KeyframeFile::term).orElse(0L),
                latest.map(KeyframeFile::index).orElse(-1L),
                () -> !settings.others().isEmpty() && !othersDecideWithout(settings));
        String lost = log.run();
        lost = lost == null ? TermNote.repair(group) : lost;
        return lost == null ? null : new Loss(lost);
    }

    private static Path withoutDigestSuffix(Path file) {
        return file.resolveSibling(file.getFileName().toString().replace(KeyframeFile.DIGEST_SUFFIX, ""));
    }

    private void repair() throws IOException {
        LOG.warn("{}. This controller looks for another copy of that state; check its disk", loss.what());
        if (QuorumStorage.joining(settings.directory())) {
            joinAgain();
            return;
        }
        if (rebuiltFromOwnFiles()) {
            return;
        }
        if (settings.others().isEmpty()) {
            throw new DirectoryException(
                    loss.what() + ", and neither the log nor another controller has that state."
                            + " Restore the file from a copy, or start a new quorum from an exported image (docs/operating/controllers.md)");
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        while (!rebuiltFromAPeer()) {
            if (othersDecideWithout(settings)) {
                joinAgain();
                return;
            }
            if (System.nanoTime() - deadline >= 0) {
                throw new DirectoryException(
                        loss.what() + ", and neither the log nor a running controller has that"
                                + " state. Start the other controllers and then this one, or run: "
                                + ClusterCommand.of("quorum replace " + settings.nodeId())
                                + ". If they are lost too, start a new quorum from an exported image (docs/operating/controllers.md)");
            }
            if (Thread.interrupted()) {
                throw new InterruptedIOException(loss.what() + ", and the controller is stopping");
            }
            ActingController.pause();
        }
    }

    private boolean rebuiltFromOwnFiles() throws IOException {
        if (loss.index() < 0 || !Files.isDirectory(snapshots.resolveSibling(NodeFiles.CURRENT))) {
            return false;
        }
        try (MetadataSource own = new DirectorySource(settings.directory(), finding -> {})) {
            AppliedState state = Replay.to(own, loss.term(), loss.index());
            return store(state != null ? state : Replay.laterSnapshot(own, loss.index()), "its own files");
        }
    }

    private boolean rebuiltFromAPeer() throws IOException {
        for (QuorumVoter peer : loss.index() < 0 ? List.<QuorumVoter>of() : settings.others()) {
            if (store(stateOf(peer), "controller " + peer)) {
                return true;
            }
        }
        return false;
    }

    /** Returns null if that controller does not answer or lacks the state. */
    private AppliedState stateOf(QuorumVoter peer) {
        try (MetadataSource source = LiveSource.ofPeer(settings, peer)) {
            return Replay.to(source, loss.term(), loss.index());
        } catch (IOException | QueryFailedException | UnreadableException e) {
            LOG.debug("controller {} does not send the state at index {}", peer, loss.index(), e);
            return null;
        }
    }

    /** Returns false if {@code state} is null. */
    private boolean store(AppliedState state, String origin) throws IOException {
        if (state == null) {
            return false;
        }
        Files.createDirectories(snapshots);
        new SnapshotStore(snapshots).write(state);
        LOG.info("rebuilt the snapshot at index {} from {}", state.index(), origin);
        return true;
    }

    /** True if there is an active controller, which has every committed entry, and this controller is a member. */
    private static boolean othersDecideWithout(QuorumSettings settings) {
        try (QuorumAdmin quorum = settings.admin(settings.others(), 0)) {
            return QuorumAdmin.has(quorum.members(), settings.nodeId());
        } catch (IOException e) {
            LOG.debug("no other controller is active", e);
            return false;
        }
    }

    private void joinAgain() throws IOException {
        QuorumStorage.joinAgain(settings.directory(), settings.clusterId());
        LOG.warn(
                "this controller joins the quorum with an empty log. Its files are in {}, which may be deleted",
                settings.directory().resolve(QuorumStorage.SET_ASIDE));
    }
}
