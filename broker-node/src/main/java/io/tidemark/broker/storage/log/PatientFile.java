package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ReadOnlyFile;
import io.tidemark.broker.storage.io.UnreadableException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads a file in spite of bad sectors: bytes that the disk cannot read are replaced, so that the batches that have them
 * do not match their checksums any more. Only reads.
 */
final class PatientFile extends ReadOnlyFile {
    /** Sectors have this size, or a part of it. */
    private static final int SECTOR = 4096;
    /** Any value will do that a batch does not have by chance in so many places. */
    private static final byte UNREADABLE = (byte) 0xa5;

    private final Disk.File file;
    private UnreadableException failure;

    PatientFile(Disk.File file) {
        this.file = file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        try {
            return file.read(target, position);
        } catch (UnreadableException e) {
            target.position(start);
            failure = e;
            return readSectors(target, position);
        }
    }

    /** The last error of the device; null if there was none. */
    UnreadableException failure() {
        return failure;
    }

    private int readSectors(ByteBuffer target, long position) throws IOException {
        int limit = target.limit();
        int count = (int) Math.min(target.remaining(), Math.max(0, file.size() - position));
        for (int read = 0; read < count; ) {
            long at = position + read;
            int length = (int) Math.min(count - read, SECTOR - at % SECTOR);
            int from = target.position();
            target.limit(from + length);
            try {
                file.read(target, at);
            } catch (UnreadableException e) {
                byte[] unreadable = new byte[length];
                Arrays.fill(unreadable, UNREADABLE);
                target.position(from).put(unreadable);
            }
            target.limit(limit).position(from + length);
            read += length;
        }
        return count;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
