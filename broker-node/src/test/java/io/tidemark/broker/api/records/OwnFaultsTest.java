package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A valid batch is not reported as invalid if this broker cannot read it because a library cannot be unpacked. */
@Tag("cluster")
class OwnFaultsTest {
    /** Validates the batch in a file twice, as a partition loop would, and prints both errors. */
    static final class Main {
        private Main() {}

        public static void main(String[] arguments) throws IOException {
            ProcessStart.begin();
            byte[] batch = Files.readAllBytes(Path.of(arguments[0]));
            System.out.println("ERRORS " + validate(batch, "producer") + " " + validate(batch, "gzip"));
        }

        private static Errors validate(byte[] batch, String compression) {
            TopicSettings settings = new TopicSettings(
                    LogSettings.DEFAULTS,
                    compression,
                    CompressionLevels.DEFAULTS,
                    false,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    Integer.MAX_VALUE - 8,
                    "delete");
            try {
                ProducedBatch.of(
                                Time.SYSTEM,
                                new TopicPartition("t", 0),
                                MemoryRecords.readableRecords(SentBatches.direct(ByteBuffer.wrap(batch))),
                                FakeCall.ofProduce(),
                                (error, base, start, time, message, cause) -> {})
                        .validated(settings, 0, 0);
                return Errors.NONE;
            } catch (ClientBatch.RefusedException e) {
                return Errors.forException(e.getCause());
            }
        }
    }

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"SNAPPY", "ZSTD"})
    void missingLibraryCausesARetriableError(CompressionType type) throws Exception {
        ByteBuffer packed = MemoryRecords.withRecords(
                        Compression.of(type).build(), new SimpleRecord(1, new byte[100], new byte[100]))
                .buffer();
        byte[] bytes = new byte[packed.remaining()];
        packed.get(bytes);
        Path batch = Files.write(folder.resolve("batch"), bytes);
        assertThat(errors(folder, batch)).isEqualTo("ERRORS NONE NONE");
        assertThat(errors(batch, batch)).isEqualTo("ERRORS KAFKA_STORAGE_ERROR KAFKA_STORAGE_ERROR");
    }

    private static String errors(Path temporary, Path batch) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        batch.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return said.lines()
                .filter(line -> line.startsWith("ERRORS"))
                .findFirst()
                .orElse(said);
    }
}
