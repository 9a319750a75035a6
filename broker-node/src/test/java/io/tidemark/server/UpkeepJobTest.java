package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a periodic job ends its broker only if a write to the data directory fails. */
@Tag("core")
class UpkeepJobTest {
    private final List<String> fatal = new ArrayList<>();

    private void store(UpkeepJob.Work work) {
        UpkeepJob.writing(Path.of("/data"), fatal::add, "store the high watermarks", work)
                .run();
    }

    @Test
    void failedWriteEndsTheBrokerAndIsNamed() {
        store(() -> {
            throw new IOException("No space left on device");
        });
        assertThat(fatal)
                .containsExactly("the data directory /data failed: cannot store the high watermarks:"
                        + " java.io.IOException: No space left on device");
    }

    @Test
    void otherFailureOfAWritingJobDoesNotEndTheBroker() {
        store(() -> {
            throw new IllegalStateException("an event loop did not answer");
        });
        assertThat(fatal).isEmpty();
    }

    @Test
    void jobThatWritesNothingRunsAgainAfterAnyFailure() {
        List<Integer> runs = new ArrayList<>();
        UpkeepJob job = UpkeepJob.of("measure the free disk space", () -> {
            runs.add(runs.size());
            if (runs.size() == 1) {
                throw new IOException("Too many open files");
            }
            throw new StackOverflowError();
        });
        job.run();
        job.run();
        assertThat(runs).containsExactly(0, 1);
    }
}
