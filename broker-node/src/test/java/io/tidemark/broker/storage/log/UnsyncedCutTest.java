package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.log.CrashRig.Crash;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker may be killed after it has cut a segment, and before it has synced that cut (B22). */
@Tag("core")
class UnsyncedCutTest {
    private static final Path SEGMENT =
            CrashRig.ROOT.resolve(CrashRig.NAME.toString()).resolve(Segment.fileName(20));

    /** The disk decides by chance whether a loss of power undoes an unsynced cut. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void cutStaysOnceLaterRecordsAreSyncedInANewSegment(int seed) throws IOException {
        CrashRig rig = new CrashRig(seed, false);
        rig.log().flush();
        long whole = rig.disk.size(SEGMENT);
        rig.disk.faults((operation, path, bytes) -> {
            if (operation == SimDisk.Operation.SYNC && rig.disk.size(SEGMENT) < whole) {
                throw new IllegalStateException("killed");
            }
        });
        assertThatThrownBy(() -> rig.log().log.truncation().to(26)).hasMessage("killed");
        long cut = rig.disk.size(SEGMENT);
        rig.disk.faults((operation, path, bytes) -> {});
        rig.crash(Crash.PROCESS);
        rig.start();

        rig.log().log.roll();
        rig.log().append(3, 2);
        rig.log().flush();
        rig.disk.losePower();

        assertThat(rig.disk.size(SEGMENT)).isEqualTo(cut);
    }
}
