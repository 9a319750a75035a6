package io.tidemark.broker.storage.journal;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.UnreadableException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file {@code journal/state}, which tells a start where the needed frames are.
 *
 * @param id marks the frames of this journal. It is random, so that no client can forge a frame in its records
 * @param firstFrame the number of the oldest frame that is needed
 * @param files the numbers of the files in the order of their use, the free ones included
 */
record JournalState(long id, int blockBytes, int fileBytes, long firstFrame, List<Integer> files) {
    static final String FOLDER = "journal";

    private static final String FILE = "state";
    private static final int VERSION = 1;
    private static final int FIXED_BYTES = 32;

    static Path pathOf(Path root, int file) {
        return root.resolve(FOLDER).resolve(file + ".frames");
    }

    static Path pathIn(Path root) {
        return root.resolve(FOLDER).resolve(FILE);
    }

    /** Durable on return, and so are the names of all files. */
    void write(Disk disk, Path root) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + Integer.BYTES * files.size());
        bytes.putInt(0)
                .putInt(VERSION)
                .putLong(id)
                .putInt(blockBytes)
                .putInt(fileBytes)
                .putLong(firstFrame);
        files.forEach(bytes::putInt);
        disk.replace(pathIn(root), bytes.putInt(0, checksum(bytes.array())).array());
    }

    /** Returns nothing if the file is missing or damaged. */
    static Optional<JournalState> read(Disk disk, Path root) throws IOException {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(disk.read(pathIn(root)));
        } catch (NoSuchFileException | UnreadableException e) {
            return Optional.empty();
        }
        if (bytes.limit() < FIXED_BYTES || bytes.getInt() != checksum(bytes.array()) || bytes.getInt() != VERSION) {
            return Optional.empty();
        }
        long id = bytes.getLong();
        int blockBytes = bytes.getInt();
        int fileBytes = bytes.getInt();
        long firstFrame = bytes.getLong();
        List<Integer> files = new ArrayList<>();
        while (bytes.hasRemaining()) {
            files.add(bytes.getInt());
        }
        return Optional.of(new JournalState(id, blockBytes, fileBytes, firstFrame, files));
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content, Integer.BYTES, content.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
