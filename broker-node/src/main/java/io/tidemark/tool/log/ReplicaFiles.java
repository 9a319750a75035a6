package io.tidemark.tool.log;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.storage.directory.StoredDirectories;
import io.tidemark.broker.storage.directory.StoredDirectory;
import io.tidemark.broker.storage.log.PartitionFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The files of one replica as {@link LogTool} reads them. They are opened at first use, so a command has only those of
 * one partition open, and are found again if a running broker moves the log to another disk.
 */
final class ReplicaFiles {
    private static final int LOOKS_PER_SECOND = 10;

    /** A running broker stores a write within 200 ms (J13). One that is short of processor time takes longer. */
    private static final int MOST_LOOKS = 2 * LOOKS_PER_SECOND;

    private final String broker;
    private final StoredDirectories directories;
    private final Supplier<Optional<Path>> successor;
    private Path directory;
    private PartitionFiles files;

    /**
     * @param broker the name of the broker, or the folder if no broker is known
     * @param successor finds the folder after a move to another disk
     */
    ReplicaFiles(String broker, StoredDirectories directories, Path directory, Supplier<Optional<Path>> successor) {
        this.successor = successor;
        this.broker = broker;
        this.directories = directories;
        this.directory = directory;
    }

    String broker() {
        return broker;
    }

    /** Returns the name of the partition's folder. */
    String partition() {
        return directory.getFileName().toString();
    }

    /** Names the data directory too, for a broker that has the partition in several. */
    ReplicaFiles withDirectory() {
        return new ReplicaFiles(broker + " in " + directory.getParent(), directories, directory, successor);
    }

    boolean isInPlace() {
        return Files.exists(directory);
    }

    /** Follows the log if it has moved. Returns false if it is nowhere. */
    boolean follow() {
        Optional<Path> folder = isInPlace() ? Optional.of(directory) : successor.get();
        directory = folder.orElse(directory);
        return folder.isPresent();
    }

    /** The next use opens the files again. */
    void close() throws IOException {
        if (files != null) {
            files.close();
            files = null;
        }
    }

    PartitionFiles files() throws IOException {
        if (files == null) {
            files = dataDirectory().open(directory);
        }
        return files;
    }

    StoredDirectory dataDirectory() throws IOException {
        return directories.around(directory);
    }

    /** Opens the files again until a running broker has stored the offsets below {@code end}. Returns true if the log grew. */
    boolean awaitStored(long end) throws IOException {
        long before = files().endOffset();
        long now = before;
        RateLimiter pace = RateLimiter.create(LOOKS_PER_SECOND);
        for (int looks = 0; now < end && looks < MOST_LOOKS; looks++) {
            pace.acquire();
            close();
            now = files().endOffset();
        }
        return now > before;
    }

    /** Files that were opened before this call may end below the result. */
    OptionalLong storedHighWatermark() throws IOException {
        return dataDirectory().offsets().highWatermark(directory);
    }

    long storedLogStart() throws IOException {
        return dataDirectory().offsets().logStart(directory);
    }

    @Override
    public String toString() {
        return partition() + " of " + broker;
    }
}
