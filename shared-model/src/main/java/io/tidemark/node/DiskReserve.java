package io.tidemark.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves a part of a node's disk for the next start of the node, by means of a file. A node whose disk is full ends
 * its process. It must still be able to start, or it could never delete data that is no longer needed.
 * {@link NodeDirectory#open} deletes the reserve before it writes anything; the running node creates it again when
 * there is room. Scripts delete it too, since they write before the node does.
 */
public final class DiskReserve {
    /**
     * Half of the reserve is for the native libraries that a start unpacks, if they are on the same disk. The other
     * half is for the files that a start writes.
     */
    static final int BYTES = 32 << 20;

    /** Bytes that must remain free beside the reserve. If less is free, the logs need the space more. */
    static final long ROOM = 2 * BYTES;

    static final String FILE = "disk.reserve";

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
    private static final long LOOK_MS = 10_000;
    private static final int PIECE = 1 << 20;

    /** The directories for which a thread waits. A disk that is opened again and again needs only one. */
    private static final Set<Path> AWAITED = ConcurrentHashMap.newKeySet();

    private DiskReserve() {}

    /** Deletes the reserve. */
    static void free(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
    }

    /**
     * Creates the reserve of a running node as soon as there is room, on a thread of its own. Called each time
     * that the directory was opened.
     */
    public static void keep(Path directory) {
        if (AWAITED.add(directory)) {
            Threads.daemon("disk-reserve")
                    .newThread(() -> keepTrying(directory))
                    .start();
        }
    }

    private static void keepTrying(Path directory) {
        boolean told = false;
        try {
            // A disk that has failed may have been unmounted.
            while (!(told && !Files.exists(directory.resolve(DirectoryIdentity.FILE))) && !made(directory, told)) {
                told = true;
                Thread.sleep(LOOK_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            AWAITED.remove(directory);
        }
    }

    private static boolean made(Path directory, boolean told) {
        String problem = "the disk is nearly full";
        try {
            if (make(directory)) {
                return true;
            }
        } catch (IOException e) {
            problem = e.toString();
        }
        if (!told) {
            LOG.warn(
                    "cannot write {} yet ({}): without this reserve, the node may be unable to start again on a full"
                            + " disk",
                    directory.resolve(FILE),
                    problem);
        }
        return false;
    }

    /** Creates the reserve. Returns false if there is no room yet. */
    static boolean make(Path directory) throws IOException {
        return make(directory, DiskSpace.of(directory).usable());
    }

    static boolean make(Path directory, long usable) throws IOException {
        if (usable < BYTES + ROOM) {
            return false;
        }
        Path file = directory.resolve(FILE);
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            // Random bytes: a file system that compresses would store zeros or repeated bytes in almost no space.
            SplittableRandom bytes = new SplittableRandom();
            byte[] piece = new byte[PIECE];
            for (int written = 0; written < BYTES; written += PIECE) {
                bytes.nextBytes(piece);
                ByteBuffer rest = ByteBuffer.wrap(piece);
                while (rest.hasRemaining()) {
                    channel.write(rest);
                }
            }
            channel.force(true);
            return true;
        } catch (IOException e) {
            free(directory);
            throw e;
        }
    }
}
