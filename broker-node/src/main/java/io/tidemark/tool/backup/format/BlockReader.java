package io.tidemark.tool.backup.format;

import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Reads the batches of one partition of a backup in order, a block at a time, and checks each block. It keeps at most
 * 64 KiB between two calls. Not thread-safe.
 */
public final class BlockReader implements Archive.Reader {
    /** The bytes that are read before the size of a block is known. Most pieces of frequent backups are smaller. */
    private static final int FIRST_READ = 64 * 1024;

    private final Store store;
    private final Catalog catalog;
    private final PartitionId partition;
    private final long from;
    private final Iterator<PackRange> pieces;

    private PackRange piece;
    /** The first offset of the next block. */
    private long offset;
    /** The bytes of the piece that precede the next block. */
    private int done;
    /** Those bytes from the next block on that have been read already. */
    private ByteBuffer ahead;

    BlockReader(Store store, Catalog catalog, PartitionId partition, PackRanges pieces, long from) {
        this.store = store;
        this.catalog = catalog;
        this.partition = partition;
        this.from = from;
        this.pieces = pieces.from(from).iterator();
    }

    @Override
    public PackBlock next() throws IOException {
        while (true) {
            if (piece == null || offset >= piece.end()) {
                if (!pieces.hasNext()) {
                    return null;
                }
                piece = pieces.next();
                offset = piece.first();
                done = 0;
                ahead = ByteBuffer.allocate(0);
            }
            PackBlock block = read();
            PackBlock wanted = block.end() > from ? trimmed(block) : null;
            done += block.size();
            if (wanted != null) {
                return wanted;
            }
        }
    }

    private PackBlock read() throws IOException {
        require(PackBlock.HEADER_BYTES, FIRST_READ);
        int size = PackBlock.sizeAt(ahead);
        require(size, (long) size + PackBlock.HEADER_BYTES);
        PackBlock block = PackBlock.read(ahead.slice(0, size));
        if (block == null) {
            throw damaged("a block has a wrong checksum");
        }
        if (!block.partition().equals(partition) || block.first() != offset) {
            throw damaged("a block has other records than the catalog says");
        }
        if (!BatchHeader.cover(block.batches(), block.first(), block.end())) {
            throw damaged("a block has other batches than its header says");
        }
        ahead = ByteBuffer.allocate(ahead.limit() - size)
                .put(ahead.position(size))
                .flip();
        offset = block.end();
        return block;
    }

    /** The piece bounds every read, so a damaged size cannot exhaust the memory. */
    private void require(int bytes, long wanted) throws IOException {
        int rest = piece.length() - done;
        if (bytes < PackBlock.HEADER_BYTES || bytes > rest) {
            throw damaged("a block has a wrong size");
        }
        if (ahead.limit() < bytes) {
            ahead = Backups.get(store, catalog.pack(piece.pack()), (long) piece.position() + done, bytes, (int)
                    Math.min(rest, wanted));
        }
    }

    /** Leaves out the batches below the wanted offset, and those beyond the end of the piece. */
    private PackBlock trimmed(PackBlock block) throws IOException {
        if (block.first() >= from && block.end() <= piece.end()) {
            return block;
        }
        ByteBuffer batches = block.batches();
        List<ByteBuffer> kept = new ArrayList<>();
        long first = block.first();
        int at = 0;
        while (at < batches.limit()) {
            BatchHeader header = BatchHeader.read(batches, at);
            ByteBuffer batch = batches.slice(at, header.sizeInBytes());
            if (header.nextOffset() <= from) {
                first = header.nextOffset();
            } else if (header.baseOffset() < piece.end()) {
                kept.add(header.nextOffset() <= piece.end() ? batch : cut(batch, header));
            }
            at += header.sizeInBytes();
        }
        ByteBuffer joined = ByteBuffer.allocate(
                kept.stream().mapToInt(ByteBuffer::remaining).sum());
        kept.forEach(joined::put);
        return new PackBlock(partition, first, Math.min(block.end(), piece.end()), block.maxTimestamp(), joined.flip());
    }

    /** Returns a batch up to the end of the piece. Each codec has its own exceptions for malformed records. */
    private ByteBuffer cut(ByteBuffer batch, BatchHeader header) throws BackupException {
        try {
            return BatchBuilder.part(batch, header.baseOffset(), piece.end());
        } catch (IOException | RuntimeException e) {
            throw damaged("the records of a batch cannot be read (" + e + ")");
        }
    }

    private BackupException damaged(String reason) {
        return new BackupException.Damaged(
                catalog.pack(piece.pack()),
                "is damaged in the block that begins at byte " + ((long) piece.position() + done) + ": " + reason);
    }
}
