package io.tidemark.broker.storage.io;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;

/** A file that is only read. */
public abstract class ReadOnlyFile implements Disk.File {

    @Override
    public final void write(ByteBuffer[] sources, long position) {
        throw new UnsupportedOperationException();
    }

    @Override
    public final void sync() {
        throw new UnsupportedOperationException();
    }

    @Override
    public final void truncate(long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public final Optional<FileChannel> channel() {
        return Optional.empty();
    }
}
