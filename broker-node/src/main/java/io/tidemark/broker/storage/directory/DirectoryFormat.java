package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Keeps the format in {@code meta.properties} in step with the content of a data directory, so that no release opens what it
 * would misread. All methods block; {@link DataDirectory} holds its lock while it calls those that write.
 */
public record DirectoryFormat(Disk disk, Path root) {
    /** H9: releases without the cold tier would take the first segment of a log for its start. */
    void markAsTiered() throws IOException {
        change(DirectoryIdentity::asTiered);
    }

    /** J10: releases without a journal would vouch for logs that lack records. */
    void markAsJournaled() throws IOException {
        change(DirectoryIdentity::withJournal);
    }

    /** Returns the entries that the last run has left. Only the format tells a lost journal from none. */
    public JournalContent readJournal() throws IOException {
        return hasJournal() ? JournalContent.read(disk, root) : JournalContent.NONE;
    }

    /** A journal counts with any format, because an operator may have written {@code meta.properties} again. */
    boolean hasJournal() throws IOException {
        return Journal.exists(disk, root) || disk.exists(file()) && DirectoryIdentity.hasJournal(disk.read(file()));
    }

    /** Restores the former format, and deletes the journal, of which no entry may be needed. */
    void dropJournal() throws IOException {
        change(DirectoryIdentity::withoutJournal);
        Journal.delete(disk, root);
    }

    private Path file() {
        return root.resolve(DirectoryIdentity.FILE);
    }

    private void change(UnaryOperator<byte[]> how) throws IOException {
        if (disk.exists(file())) {
            byte[] before = disk.read(file());
            byte[] after = how.apply(before);
            if (!Arrays.equals(before, after)) {
                disk.replace(file(), after);
            }
        }
    }
}
