package io.tidemark.broker.storage.disk;

import io.tidemark.broker.storage.io.ReadOnlyFile;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.node.DirectIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reads a file from the device, past the page cache. The kernel accepts whole blocks only. One thread at a time. */
final class DirectFile extends ReadOnlyFile {
    private static final int READ_BYTES = 256 << 10;

    /** Only a collection frees a direct buffer, and a recovery opens thousands of files. */
    private static final ThreadLocal<ByteBuffer> BLOCKS = new ThreadLocal<>();

    private final Path path;
    private final FileChannel channel;
    private final int block;

    private DirectFile(Path path, FileChannel channel, int block) {
        this.path = path;
        this.channel = channel;
        this.block = block;
    }

    private ByteBuffer blocks() {
        ByteBuffer blocks = BLOCKS.get();
        if (blocks == null || blocks.capacity() % block != 0 || blocks.alignmentOffset(0, block) != 0) {
            blocks = ByteBuffer.allocateDirect(Math.max(READ_BYTES, block) + block)
                    .alignedSlice(block);
            BLOCKS.set(blocks);
        }
        return blocks;
    }

    /** Throws UnsupportedOperationException or FileSystemException if the file system cannot do this. */
    static DirectFile open(Path path, int block) throws IOException {
        return new DirectFile(path, FileChannel.open(path, StandardOpenOption.READ, DirectIo.OPTION), block);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        ByteBuffer blocks = blocks();
        int total = 0;
        while (target.hasRemaining()) {
            long at = position + total;
            int skipped = (int) (at % block);
            long wanted = Math.min(blocks.capacity(), (long) skipped + target.remaining());
            blocks.clear().limit((int) Math.min(blocks.capacity(), (wanted + block - 1) / block * block));
            int count = readBlocks(blocks, at - skipped);
            if (count <= skipped) {
                break;
            }
            blocks.flip().position(skipped);
            blocks.limit(Math.min(blocks.limit(), skipped + target.remaining()));
            total += blocks.remaining();
            target.put(blocks);
        }
        return total;
    }

    private int readBlocks(ByteBuffer blocks, long position) throws IOException {
        try {
            return channel.read(blocks, position);
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadableException(path, e);
        }
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
