package io.tidemark.broker.storage.disk;

import io.tidemark.broker.storage.io.Disk;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;

/**
 * Deletes files and folders, also while a reader has them open. Thread-safe.
 *
 * <p>NFS and FUSE keep a deleted file under a hidden name until its last reader has closed it, and FUSE for a moment
 * longer. Its folder cannot be deleted meanwhile, which is no failure of the disk. Such a folder gets a name that the next
 * start deletes, and later deletions try it again.
 */
final class Deletions {
    private static final Pattern HIDDEN = Pattern.compile("\\.(nfs|fuse_hidden)\\p{XDigit}+");

    private final Queue<Path> renamed = new ConcurrentLinkedQueue<>();

    /** Does nothing to a path that does not exist. */
    void delete(Path path) throws IOException {
        Path earlier = renamed.poll();
        if (earlier != null && !deleted(earlier)) {
            renamed.add(earlier);
        }
        if (!deleted(path)) {
            Path later = path.resolveSibling("in-use." + UUID.randomUUID() + Disk.DELETED_SUFFIX);
            renamed.add(Files.move(path, later, StandardCopyOption.ATOMIC_MOVE));
        }
    }

    /** Returns false if a folder remains because it is not empty. */
    private static boolean deleted(Path path) throws IOException {
        try {
            Files.walkFileTree(path, new Walk());
            return true;
        } catch (DirectoryNotEmptyException e) {
            return false;
        }
    }

    private static final class Walk extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            try {
                Files.deleteIfExists(file);
            } catch (FileSystemException e) {
                // NFS refuses to delete a hidden file that is still open.
                if (!HIDDEN.matcher(file.getFileName().toString()).matches()) {
                    throw e;
                }
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (!(failure instanceof NoSuchFileException)) {
                throw failure;
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, IOException failure) throws IOException {
            if (failure != null && !(failure instanceof NoSuchFileException)) {
                throw failure;
            }
            Files.deleteIfExists(directory);
            return FileVisitResult.CONTINUE;
        }
    }
}
