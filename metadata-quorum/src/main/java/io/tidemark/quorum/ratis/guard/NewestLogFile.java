package io.tidemark.quorum.ratis.guard;

import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Notes the first index of the log file that a controller writes to, so that the loss of that file shows (R7.103). To
 * Ratis a snapshot with a shorter log, or with none, is a complete state.
 */
public final class NewestLogFile {
    private NewestLogFile() {}

    private static NumberNote note(Path group) {
        return new NumberNote(group, "log-reaches-");
    }

    /** Called when the name of the log file is durable, and before an entry in it is acknowledged. */
    static void beginsAt(Path group, long firstIndex) throws IOException {
        note(group).write(firstIndex);
    }

    /** Called before the newest log file is deleted on purpose. */
    static void forget(Path group) throws IOException {
        note(group).delete();
    }

    /** False from the beginning of a truncation until the next sync of the log. */
    static boolean isNoted(Path group) throws IOException {
        return note(group).read() >= 0;
    }

    /** Returns the first index of the newest log file if that file is gone, otherwise -1. */
    public static long missing(Path group) throws IOException {
        long noted = note(group).read();
        boolean found = Folders.list(group.resolve(NodeFiles.CURRENT)).stream()
                .flatMap(file -> SegmentFile.parse(file).stream())
                .anyMatch(file -> file.first() >= noted);
        return found ? -1 : noted;
    }
}
