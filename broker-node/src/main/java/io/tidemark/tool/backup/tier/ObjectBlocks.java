package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.remote.DamagedFileException;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.TierSpan;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.PackBlock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads the objects of one partition for a restore, a checked block at a time. */
final class ObjectBlocks implements Archive.Reader {
    private final RemoteFiles files;
    private final List<RemoteObject> objects;
    private long offset;
    private RemoteObject object;
    private Footer footer;

    ObjectBlocks(RemoteFiles files, List<RemoteObject> objects, long from) {
        this.files = files;
        this.objects = objects;
        this.offset = from;
    }

    @Override
    public PackBlock next() throws IOException {
        try {
            if (object == null || offset >= object.end()) {
                object = TierSpan.holding(objects, offset);
                if (object == null) {
                    return null;
                }
                footer = files.footer(object);
            }
            return read(TierSpan.holding(footer.blocks(), offset));
        } catch (DamagedFileException e) {
            throw new BackupException(files.folder().path() + ": " + e.getMessage()
                    + "; to restore the records behind that file, move it away and add --start-over");
        }
    }

    private PackBlock read(Footer.Block block) throws IOException {
        ByteBuffer batches = files.block(object, block).slice();
        long first = block.first();
        BatchHeader header;
        while (batches.hasRemaining() && (header = BatchHeader.read(batches, 0)).nextOffset() <= offset) {
            first = header.nextOffset();
            batches = batches.position(header.sizeInBytes()).slice();
        }
        offset = block.end();
        return new PackBlock(files.folder().partition(), first, block.end(), block.maxTimestamp(), batches);
    }
}
