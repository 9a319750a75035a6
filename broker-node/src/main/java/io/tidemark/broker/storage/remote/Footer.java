package io.tidemark.broker.storage.remote;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The index at the end of an object (H3).
 *
 * @param aborted every aborted transaction that overlaps the object, also if its marker lies behind the object
 */
public record Footer(List<Block> blocks, List<AbortedTransaction> aborted) {
    /**
     * Whole batches that are read and checked together. The checksum also covers their offsets and leader epochs, which
     * the checksums of the batches leave out.
     */
    public record Block(long first, long end, long maxTimestamp, int position, int bytes, int crc) implements TierSpan {
        /** Throws unless the remaining bytes of the buffer are this block. The buffer's position stays. */
        public void check(RemoteName object, ByteBuffer content) throws DamagedFileException {
            if (content.remaining() != bytes || checksum(content) != crc) {
                throw damaged(object, "has a wrong checksum");
            }
            if (!BatchHeader.cover(content, first, end)) {
                throw damaged(object, "has other batches than the footer says");
            }
        }

        private DamagedFileException damaged(RemoteName object, String problem) {
            return new DamagedFileException(
                    object, "the block with the offsets " + first + " to " + (end - 1) + " " + problem);
        }

        static int checksum(ByteBuffer content) {
            CRC32C crc = new CRC32C();
            crc.update(content.duplicate());
            return (int) crc.getValue();
        }
    }

    /** Returns the aborted transactions that begin below {@code to} and end at or above {@code from}. */
    public List<AbortedTransaction> aborted(long from, long to) {
        return aborted.stream()
                .filter(one -> one.firstOffset() < to && one.markerOffset() >= from)
                .toList();
    }

    ByteBuffer write(RemoteName object) {
        return FileFrame.write(object, out -> {
            FileFrame.writeList(out, blocks, block -> {
                FileFrame.writeLongs(out, block.first, block.end, block.maxTimestamp);
                out.writeInt(block.position);
                out.writeInt(block.bytes);
                out.writeInt(block.crc);
            });
            FileFrame.writeList(out, aborted, one -> {
                FileFrame.writeLongs(out, one.producerId(), one.firstOffset(), one.markerOffset());
                FileFrame.writeLongs(out, one.stableOffset(), one.previousMarker());
            });
        });
    }

    /** Reads the {@code object.footerBytes()} from the position {@code object.bytes()} of the file. */
    public static Footer read(RemoteObject object, ByteBuffer bytes) throws IOException {
        Footer footer = read(object.name(), object.bytes(), bytes);
        if (footer.first() != object.first() || footer.end() != object.end()) {
            throw new DamagedFileException(object.name(), "it has other offsets than the manifest says");
        }
        return footer;
    }

    /** Reads the footer of an object that has {@code batchBytes} before it. */
    static Footer read(RemoteName object, long batchBytes, ByteBuffer bytes) throws IOException {
        return FileFrame.read(object, bytes, in -> {
            List<Block> blocks = FileFrame.list(in, Footer::readBlock);
            Check.that(
                    !blocks.isEmpty() && TierSpan.cover(blocks, blocks.get(0).first, blocks.getLast().end),
                    "the offsets of the blocks follow each other");
            long position = 0;
            for (Block block : blocks) {
                Check.that(block.position == position && block.bytes > 0, "the blocks follow each other");
                position += block.bytes;
            }
            Check.that(position == batchBytes, "the blocks fill the object");
            return new Footer(blocks, FileFrame.list(in, Footer::readAborted));
        });
    }

    long first() {
        return blocks.get(0).first;
    }

    long end() {
        return blocks.getLast().end;
    }

    private static Block readBlock(ByteBuffer in) {
        return new Block(in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt());
    }

    private static AbortedTransaction readAborted(ByteBuffer in) {
        return new AbortedTransaction(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
