package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.LogDirectory;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One entry of {@code log.dirs}, whichever disk is mounted there. It lasts as long as the broker, and gets a new
 * {@link LogDirectory} each time its disk returns. The real broker and the simulation each implement it for
 * {@link DiskKeeper}.
 */
public interface Drive {
    Path path();

    /** Returns the last directory that was opened here, also a failed one; null if there is none. */
    LogDirectory directory();

    /** Returns the reason why the drive is offline, or was offline last. */
    String problem();

    /**
     * Recovers the directory on other threads, once no call of its earlier use is left (D7).
     *
     * @param format true to format it first, if it is empty
     * @param taken the ids that it must not have
     */
    CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken);

    /** Returns the directory; null while the drive is offline. */
    default LogDirectory serving() {
        LogDirectory directory = directory();
        return directory == null || directory.failed() ? null : directory;
    }
}
