package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kafka's own {@code dump-log} on the files of a log that is open. */
@Tag("cluster")
class KafkaDumpLogTest {
    @Test
    void readsCompactedAndActiveSegments(@TempDir Path root) throws Exception {
        try (LogRig rig = LogRig.created(root, LogSettings.DEFAULTS.withRetention(-1, -1))) {
            new KeyedLog(rig.log)
                    .write(0, "a=old b=kept", "c=old")
                    .seal()
                    .write(1, "a=new", "c")
                    .seal()
                    .write(1, "d=active")
                    .compact();
            Path epochs = rig.directory.resolve("leader-epoch-checkpoint");
            Process tool = new ProcessBuilder(
                            "../scripts/kafka.sh",
                            "dump-log",
                            "--print-data-log",
                            "--files",
                            rig.segment(0) + "," + rig.segment(5) + "," + epochs)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(tool.waitFor()).as(output).isZero();
            assertThat(output)
                    .containsSubsequence(
                            "key: b payload: kept", "key: a payload: new", "key: c", "key: d payload: active")
                    .doesNotContain("payload: old", "isvalid: false", "invalid bytes");
            // The tool does not know this file, in Kafka's own directories either. Kafka's broker reads it.
            assertThat(new LeaderEpochCheckpointFile(epochs.toFile(), new LogDirFailureChannel(1)).read())
                    .containsExactly(new EpochEntry(0, 0), new EpochEntry(1, 3));
            assertThat(output).contains("Ignoring unknown file " + epochs);
        }
    }
}
