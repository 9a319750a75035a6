package io.tidemark.broker.health;

import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.SpareFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Builds the lines of {@code /warnings} about {@code -old} folders. These are copies of logs that a returning disk
 * brought, while the metadata places their replicas in another directory (D2).
 */
final class OldCopies {
    private OldCopies() {}

    /** One line for each directory that has any. */
    static List<String> warnings(LogDirectories directories) {
        return directories.serving().stream()
                .map(directory -> directory.spare().stream()
                        .filter(folder -> folder.kind() == SpareFolder.Kind.OLD)
                        .map(SpareFolder::path)
                        // The broker does not notice that the operator has deleted one.
                        .filter(Files::exists)
                        .sorted()
                        .toList())
                .filter(folders -> !folders.isEmpty())
                .map(OldCopies::words)
                .toList();
    }

    private static String words(List<Path> folders) {
        return "an old copy of a log is kept in " + folders.get(0)
                + (folders.size() > 1 ? ", and " + (folders.size() - 1) + " more beside it" : "")
                + ". If it stays although the replica is in sync, it has committed records that the present log lacks:"
                + " save them if they are needed, then delete the folder. See docs/operating/disks.md";
    }
}
