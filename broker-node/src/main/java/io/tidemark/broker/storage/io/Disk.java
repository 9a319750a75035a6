package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file system as logs see it, small enough to be replaced by a simulated disk with crashes and torn writes. Written
 * data survives the death of the process, but only synced data survives a power loss. A file that was created, renamed
 * or deleted survives it only if its directory was synced afterwards.
 */
public interface Disk {
    /** Ends the name of a folder whose deletion has begun. A start deletes those in a data directory. */
    String DELETED_SUFFIX = "-delete";

    /** Opens for reading and writing; throws NoSuchFileException if there is no such file. */
    File open(Path path) throws IOException;

    /**
     * Opens for reading what the device has, if the file system can do that; otherwise the page cache may answer. What is
     * wrong in the cache only is then no damage of the disk.
     */
    default File openPastCache(Path path) throws IOException {
        return open(path);
    }

    /**
     * Opens a file with content for writes of whole blocks of 4 KiB from aligned direct buffers. They pass the page cache if
     * the file system can do that.
     */
    default File openForBlocks(Path path) throws IOException {
        return open(path);
    }

    /** Opens a new, empty file for reading and writing. Replaces the file if there is one. */
    File create(Path path) throws IOException;

    /** False only if the file is known to be missing; throws if the disk cannot tell. */
    boolean exists(Path path) throws IOException;

    /** Bytes of the file; throws NoSuchFileException if there is none. */
    long size(Path path) throws IOException;

    /** The wall clock at the last write to the file, ms; Long.MAX_VALUE on a disk that keeps no times. */
    default long writtenMs(Path path) throws IOException {
        return Long.MAX_VALUE;
    }

    /** Sets the time that {@link #writtenMs} returns. Not durable by itself. */
    default void setWrittenMs(Path path, long wallMs) throws IOException {}

    /** Names (not paths) of the entries of a directory, in no particular order. */
    List<String> list(Path directory) throws IOException;

    /** Creates the directory and its missing parents, durably. */
    void createDirectory(Path directory) throws IOException;

    /** Creates a directory in an existing one. Its name is durable after the next sync of the parent. */
    void addDirectory(Path directory) throws IOException;

    /** The whole content of a small file; throws NoSuchFileException if there is none. */
    byte[] read(Path path) throws IOException;

    /** R9.22: writes {@code path}.tmp, syncs it, renames it over {@code path} and syncs the directory. */
    void replace(Path path, byte[] content) throws IOException;

    /**
     * Like {@link #replace}, but does not sync the directory: after a power loss the file has either the old or the new
     * content, complete. The new content is durable after {@link #syncDirectory}.
     */
    void put(Path path, byte[] content) throws IOException;

    /** Writes the bytes of a file from {@code position} on to a new file, and syncs that. */
    default void copy(Path from, long position, Path to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        try (File source = open(from);
                File target = create(to)) {
            for (long done = 0; source.read(buffer.clear(), position + done) > 0; done += buffer.limit()) {
                target.write(new ByteBuffer[] {buffer.flip()}, done);
            }
            target.sync();
        }
    }

    /** Gives a file a second name, or copies it if the file system cannot do that. Not durable by itself. */
    default void link(Path from, Path to) throws IOException {
        copy(from, 0, to);
    }

    /** Renames within one directory, atomically and durably. Replaces a file that has the new name. */
    void rename(Path from, Path to) throws IOException;

    /** Gives a file or a directory a free name in its parent, atomically. Durable after the next sync of the parent. */
    default void move(Path from, Path to) throws IOException {
        rename(from, to);
    }

    /**
     * Deletes a file, or a directory with all its content. Does nothing if the path does not exist. Not durable by
     * itself.
     */
    void delete(Path path) throws IOException;

    /** Makes the creations and deletions of names in this directory durable. */
    void syncDirectory(Path directory) throws IOException;

    /** Returns the limit for the segment files that stay open on this disk. */
    default OpenFiles openFiles() {
        return OpenFiles.UNLIMITED;
    }

    /** An open file. Other threads may read and {@link #sync} during a write. */
    interface File extends AutoCloseable {
        /**
         * Reads from {@code position} until the target is full or the file ends. Returns the number of bytes read, 0 at
         * the end of the file.
         */
        int read(ByteBuffer target, long position) throws IOException;

        /**
         * Writes all remaining bytes of all sources, in order, at {@code position}; with one gathering write if
         * possible.
         */
        void write(ByteBuffer[] sources, long position) throws IOException;

        /** Makes the content durable. */
        void sync() throws IOException;

        /** Shortens the file to {@code size} bytes. */
        void truncate(long size) throws IOException;

        long size() throws IOException;

        /** The channel of this file, for sendfile; empty on a simulated disk. */
        Optional<FileChannel> channel();

        @Override
        void close() throws IOException;
    }
}
