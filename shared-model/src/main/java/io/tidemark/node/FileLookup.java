package io.tidemark.node;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Looks for a file whose absence has a meaning, such as a checkpoint or a marker. {@code Files.exists} also answers false
 * after an I/O error, and a node would then start without what the file records.
 */
public final class FileLookup {
    private FileLookup() {}

    /** False only if the file is known to be missing; throws if the disk cannot tell. */
    public static boolean exists(Path path) throws IOException {
        try {
            path.getFileSystem().provider().checkAccess(path);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
