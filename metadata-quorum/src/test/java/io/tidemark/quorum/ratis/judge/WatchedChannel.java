package io.tidemark.quorum.ratis.judge;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file or folder of a {@link ModelDisk}. It refuses the ways to write that the model would not see. */
final class WatchedChannel extends FileChannel {
    private final FileChannel real;
    private final ModelDisk disk;
    private final Inode inode;
    private final String name;

    WatchedChannel(FileChannel real, ModelDisk disk, Inode inode, String name) {
        this.real = real;
        this.disk = disk;
        this.inode = inode;
        this.name = name;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        long at = real.position();
        int written = write(source, at);
        real.position(at + written);
        return written;
    }

    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        byte[] bytes = new byte[source.remaining()];
        source.duplicate().get(bytes);
        disk.write((Inode.Content) inode, name, Math.toIntExact(at), bytes, () -> {
            for (long next = at; source.hasRemaining(); ) {
                next += real.write(source, next);
            }
        });
        return bytes.length;
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        disk.truncate((Inode.Content) inode, name, Math.toIntExact(size), () -> real.truncate(size));
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        // Like a real sync, this fails on a closed channel, and closes the channel of an interrupted thread.
        real.size();
        disk.sync(inode, name);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return real.read(target);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
        return real.read(targets, offset, length);
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        return real.read(target, at);
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long at) throws IOException {
        real.position(at);
        return this;
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
        return real.transferTo(at, count, target);
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) throws IOException {
        return real.lock(at, size, shared);
    }

    @Override
    public FileLock tryLock(long at, long size, boolean shared) throws IOException {
        return real.tryLock(at, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException("the model has no gathering write");
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) {
        throw new UnsupportedOperationException("the model has no transfer");
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long size) {
        throw new UnsupportedOperationException("the model has no mapped file");
    }
}
