package io.tidemark.quorum.ratis.guard;

import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.SegmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Notes the first index of the log file that a controller writes to, so that the loss of that file shows (R7.103). To
 * Ratis a snapshot with a shorter log, or with none, is a complete state. The note is an empty file {@code
 * log-reaches-INDEX} in the folder of the group: it needs no space, and a rename changes it atomically.
 */
public final class NewestLogFile {
    private static final String PREFIX = "log-reaches-";

    private NewestLogFile() {}

    /** Called when the name of the log file is durable, and before an entry in it is acknowledged. */
    static void beginsAt(Path group, long firstIndex) throws IOException {
        Path note = group.resolve(PREFIX + firstIndex);
        List<Path> earlier = notes(group);
        if (earlier.isEmpty()) {
            Files.createFile(note);
        } else {
            Files.move(earlier.get(0), note, StandardCopyOption.ATOMIC_MOVE);
        }
        Folders.sync(group);
    }

    /** Called before the newest log file is deleted on purpose. */
    static void forget(Path group) throws IOException {
        for (Path note : notes(group)) {
            Files.deleteIfExists(note);
            Folders.sync(group);
        }
    }

    /** Returns the first index of the newest log file if that file is gone, otherwise -1. */
    public static long missing(Path group) throws IOException {
        long noted = notes(group).stream()
                .mapToLong(note -> Long.parseLong(note.getFileName().toString().substring(PREFIX.length())))
                .min()
                .orElse(-1);
        boolean found = Folders.list(group.resolve(NodeFiles.CURRENT)).stream()
                .flatMap(file -> SegmentFile.parse(file).stream())
                .anyMatch(file -> file.first() >= noted);
        return found ? -1 : noted;
    }

    private static List<Path> notes(Path group) throws IOException {
        return Folders.list(group).stream()
                .filter(file -> file.getFileName().toString().matches(PREFIX + "\\d{1,18}"))
                .toList();
    }
}
