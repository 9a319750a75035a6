package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.FileLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a controller that led for a moment while its cluster was formed, and wrote a first entry that no other
 * controller has. {@link PeerCalls#bounded} lets the log of the others replace that entry. A controller of an earlier
 * version can be stuck until its next start, which comes here. Such a log holds no metadata but only Ratis'
 * configuration of the group, which is the same on all controllers. So the log is deleted, and the controller fetches
 * that of the others. Its votes are kept.
 *
 * <p>This is safe at every start: a controller whose log holds no metadata has never helped to commit any.
 */
public final class UnsharedStart {
    private static final Logger LOG = LoggerFactory.getLogger(UnsharedStart.class);
    private static final SizeInBytes LARGEST_ENTRY = SizeInBytes.valueOf("16MB");

    private UnsharedStart() {}

    /** Deletes the log files in the quorum's folder if they hold no metadata and there is no snapshot. */
    public static void forget(Path root) throws IOException {
        try (Stream<Path> groups = Files.list(root)) {
            for (Path group : groups.toList()) {
                Path current = group.resolve("current");
                if (Files.isDirectory(current) && !hasSnapshot(group)) {
                    forgetIn(current);
                }
            }
        }
    }

    private static boolean hasSnapshot(Path group) throws IOException {
        Path snapshots = group.resolve("sm");
        if (!FileLookup.exists(snapshots)) {
            return false;
        }
        try (Stream<Path> files = Files.list(snapshots)) {
            return files.findAny().isPresent();
        }
    }

    private static void forgetIn(Path current) throws IOException {
        List<LogSegmentPath> segments;
        try (Stream<Path> files = Files.list(current)) {
            segments = files.map(LogSegmentPath::matchLogSegment)
                    .filter(path -> path != null)
                    .toList();
        }
        AtomicBoolean metadata = new AtomicBoolean();
        for (LogSegmentPath segment : segments) {
            // Leaves a damaged log alone; opening it later reports the damage.
            LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    LARGEST_ENTRY,
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entry -> metadata.compareAndSet(false, entry.hasStateMachineLogEntry()));
            if (metadata.get()) {
                return;
            }
        }
        // Delete these files first: without a log and a snapshot they would show that both were lost.
        NewestLogFile.forget(current.getParent());
        Files.deleteIfExists(current.resolve("raft-meta.conf"));
        for (LogSegmentPath segment : segments) {
            LOG.info(
                    "deleting {}, which holds no metadata: this controller fetches the log from the others",
                    segment.getPath());
            Files.delete(segment.getPath());
        }
    }
}
