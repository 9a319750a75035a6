package io.tidemark.released;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the command {@code tidemark} and the console's changes keep the statuses and JSON fields of the last release. It is
 * the slow part of {@link ReleasedInterfacesTest}, because each command starts a JVM.
 */
@Tag("long")
class ReleasedCommandsTest {
    @Test
    void commandsAndChangesAnswerWithTheirStatusesAndFields(@TempDir Path work) throws Exception {
        ReleasedInterfacesTest.answersAsTheRelease("commands.txt", work);
    }

    @Test
    void backupsTierAndMirrorsAnswerWithTheirStatusesAndFields(@TempDir Path work) throws Exception {
        ReleasedInterfacesTest.answersAsTheRelease("copies.txt", work);
    }
}
