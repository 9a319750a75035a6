package io.tidemark.broker.storage.disk;

import com.google.common.base.Throwables;
import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Opens the files of one file system for reads past the page cache, or for ordinary reads if it has no others. Some
 * file systems on FUSE open a file for direct reads, and then refuse each read with EINVAL. That says nothing about the
 * device, and must not count as damage. Thread-safe.
 */
final class DirectReads {

    /** Opens a file for one kind of reads. */
    interface Opener {
        Disk.File open(Path path) throws IOException;
    }

    private enum Support {
        /** No file with content has been tried yet. */
        UNKNOWN,
        SERVED,
        REFUSED
    }

    private final Opener direct;
    private final Opener cached;
    private volatile Support support = Support.UNKNOWN;

    DirectReads(Opener direct, Opener cached) {
        this.direct = direct;
        this.cached = cached;
    }

    Disk.File open(Path path) throws IOException {
        if (support == Support.REFUSED) {
            return cached.open(path);
        }
        Disk.File file;
        try {
            file = direct.open(path);
        } catch (UnsupportedOperationException | FileSystemException e) {
            // Not every file system can do this. A missing file is reported by the next line.
            return cached.open(path);
        }
        if (support == Support.SERVED) {
            return file;
        }
        boolean hasContent = path.toFile().length() > 0;
        if (refusesReads(file)) {
            support = Support.REFUSED;
            file.close();
            return cached.open(path);
        }
        if (hasContent) {
            support = Support.SERVED;
        }
        return file;
    }

    /**
     * True if a read fails with EINVAL; any other error is left to the reads that need the bytes. Java reports errors
     * only as text in the language of the locale. A read whose end overflows supplies the text of EINVAL, because Linux
     * refuses it before it asks the file system.
     */
    private static boolean refusesReads(Disk.File file) {
        Optional<String> error = errorAt(file, 0);
        return error.isPresent() && error.equals(errorAt(file, Long.MAX_VALUE));
    }

    private static Optional<String> errorAt(Disk.File file, long position) {
        try {
            file.read(ByteBuffer.allocate(1), position);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.ofNullable(Throwables.getRootCause(e).getMessage());
        }
    }
}
