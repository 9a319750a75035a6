package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that had only a later segment would seem to begin there, and so would hide the records that it lacks. */
@Tag("core")
class SegmentListTest {
    private static final Path DIRECTORY = Path.of("/sim/t-0");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void powerLossKeepsNoLaterSegmentWithoutTheFirst(boolean syncedWhileEmpty) throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 50; round++) {
            SimDisk disk = new SimDisk(random);
            disk.createDirectory(DIRECTORY);
            SegmentList segments = SegmentList.recover(disk, DIRECTORY, List.of());
            if (syncedWhileEmpty) {
                segments.syncDirectory();
            }
            segments.create(4);
            segments.create(6);

            disk.losePower();

            assertThat(disk.list(DIRECTORY)).contains(Segment.fileName(4));
        }
    }
}
