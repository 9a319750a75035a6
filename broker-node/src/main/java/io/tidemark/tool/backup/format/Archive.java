package io.tidemark.tool.backup.format;

import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;

/**
 * The files from which a restore reads its batches: the packs of backups, or the objects of a cold tier. Calls block.
 */
public interface Archive {
    /** Reads and checks the batches of one partition, in order. Not thread-safe. */
    interface Reader {
        /**
         * Returns the next block, or null at the end. The first one begins with the batch that has the wanted offset.
         */
        PackBlock next() throws IOException;
    }

    /** Opens a reader for the batches of a partition, from the one that has this offset on. */
    Reader read(Catalog catalog, PartitionId partition, long from);

    /** Fails if a file of these partitions is missing or too short. */
    void requireFiles(Collection<Catalog> catalogs, Set<PartitionId> wanted) throws IOException;
}
