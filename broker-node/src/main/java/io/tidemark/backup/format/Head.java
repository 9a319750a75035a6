package io.tidemark.backup.format;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The first section of a catalog's file. It suffices to list backups and to find the files that they need.
 *
 * @param parent the id of the catalog whose pieces this one builds on; empty if it lists all
 * @param packs the numbers of the packs with the pieces that this file lists, by the run that wrote them
 */
public record Head(Summary summary, String parent, Map<String, List<Integer>> packs) {
    public Stream<String> packFiles() {
        return packs.entrySet().stream()
                .flatMap(run -> run.getValue().stream().map(number -> BackupListing.pack(number, run.getKey())));
    }
}
