package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each round of {@link DiskKeeper} inspects all pending moves, so the number of rounds must not grow with the number of
 * logs on a disk that is drained.
 */
@Tag("core")
class DrainWorkTest {
    @Test
    void drainOfManyLogsTakesNoMoreRoundsThanOneOfFew() throws IOException {
        assertThat(new KeeperRig().drain(100)).isEqualTo(new KeeperRig().drain(5));
    }
}
