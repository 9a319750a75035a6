package io.tidemark.tool.backup.format;

import io.tidemark.model.PartitionId;
import java.util.Map;
import java.util.NavigableMap;

/**
 * One backup in memory: its contents, and the places of its batches (W3). {@link Backups} loads and writes it.
 *
 * @param pieces may lack the partitions without batches
 * @param runs the random name of each run that wrote packs, by the lowest number of these packs
 * @param depth the number of earlier catalogs that this one builds on; 0 if its file lists all pieces
 */
public record Catalog(
        Summary summary,
        Contents contents,
        Map<PartitionId, PackRanges> pieces,
        NavigableMap<Integer, String> runs,
        int depth) {
    public PackRanges piecesOf(PartitionId partition) {
        return pieces.getOrDefault(partition, PackRanges.NONE);
    }

    /** Returns the file name of the pack with that number. */
    public String pack(int number) {
        return BackupListing.pack(number, run(number));
    }

    /** Returns the run that wrote the pack with that number. */
    public String run(int number) {
        return runs.floorEntry(number).getValue();
    }
}
