package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.tool.log.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code scripts/log.sh} compares compacted replicas by what a reader gets (G3.11). */
@Tag("core")
class CompactedReplicasTest {
    @TempDir
    Path root;

    private int copies;

    private static TransactionalLog compacted(String steps) throws IOException {
        TransactionalLog log = new TransactionalLog(1).write(steps + "; seal");
        log.keyed().compact();
        return log;
    }

    /** Returns the exit status and the output of the tool. */
    private String compare(List<TransactionalLog> logs, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("compare"));
        words.addAll(List.of(options));
        for (TransactionalLog log : logs) {
            Path broker = root.resolve("broker-" + ++copies);
            Path folder = Files.createDirectories(broker.resolve("t-3"));
            for (String name : log.disk.list(TransactionalLog.DIRECTORY)) {
                Files.write(folder.resolve(name), log.disk.read(TransactionalLog.DIRECTORY.resolve(name)));
            }
            words.addAll(List.of("--dir", broker.toString()));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        return LogTool.run(Optional.empty(), out, out, words.toArray(String[]::new)) + " "
                + bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void replicasAgreeHoweverFarEachIsCompacted() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            List<TransactionalLog> logs =
                    List.of(new TransactionalLog(1), new TransactionalLog(2), new TransactionalLog(3));
            for (int i = 0; i < 80; i++) {
                String records = "k" + random.nextInt(8) + "=" + i + " k" + random.nextInt(8);
                String producer = random.nextInt(1, 3) + ":";
                String step = List.of(
                                records,
                                producer + records,
                                producer + records,
                                producer + "commit",
                                producer + "abort")
                        .get(random.nextInt(5));
                for (TransactionalLog log : logs) {
                    log.write(step);
                    if (log != logs.get(1) && random.nextInt(15) == 0) {
                        log.keyed().seal().compact();
                    }
                }
            }
            logs.get(0).keyed().seal().compact();
            assertThat(logs.get(0).log.cleaned().completeFrom()).isPositive();
            assertThat(compare(logs))
                    .as("seed %d", seed)
                    .matches("0 t-3: 3 replicas agree .*=(\\w+), .*=\\1, .*=\\1}\\s+");
            assertThat(compare(logs, "--to", "40")).as("seed %d", seed).startsWith("0 t-3: 3 replicas agree");
        }
    }

    @Test
    void replicasAgreeIfOneHasRemovedTombstonesAndMarkers() throws IOException {
        String steps = "a=1 x=1; 1:b=1; 1:abort; 1:c=1; 1:commit; a; 1:d=1; 1:commit; seal";
        TransactionalLog settled = new TransactionalLog(2).write(steps);
        settled.keyed().settle(0, 0);
        List<TransactionalLog> logs = List.of(purged(steps), settled, new TransactionalLog(3).write(steps));

        assertThat(compare(logs)).matches("0 t-3: 3 replicas agree .*=(\\w+), .*=\\1, .*=\\1}\\s+");
        assertThat(compare(logs, "--to", "3")).startsWith("0 t-3: 3 replicas agree");
    }

    @Test
    void lostValueBelowThePurgedOffsetIsFound() throws IOException {
        TransactionalLog settled = new TransactionalLog(2).write("x=1; a; seal");
        settled.keyed().settle(0, 0);

        assertThat(compare(List.of(purged("a=1; a; seal"), settled)))
                .startsWith("1 t-3: DIFFERENT")
                .contains("lacks the record at offset 0");
    }

    private static TransactionalLog purged(String steps) throws IOException {
        TransactionalLog log = new TransactionalLog(1).write(steps);
        log.keyed().settle(Long.MAX_VALUE, 0).settle(Long.MAX_VALUE, Long.MAX_VALUE / 2);
        assertThat(log.log.cleaned().settlement().purgedTo()).isPositive();
        return log;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a=1; b=1; a=2 | a=1; b=2; a=2 | at offset 1",
                "a=1; b=1; a=2 | c=1; b=1; a=2 | lacks the record at offset 0, and has no later one with its key",
                "a=1; a=2; 1:b=1; 1:abort | b=1; a=2; 1:b=1; 1:abort | lacks the record at offset 0",
                "1:a=1; 1:abort | 1:a=1; 1:commit | has a marker",
                "a=1; a=2 | a=1; a=2; b=1 | lacks the record at offset 2, which"
            })
    void differenceThatAReaderGetsIsFound(String one, String other, String words) throws IOException {
        assertThat(compare(List.of(compacted(one), new TransactionalLog(2).write(other))))
                .startsWith("1 t-3: DIFFERENT")
                .contains(words);
    }

    @ParameterizedTest
    @CsvSource({"a=1; b=1; a=2, 0", "c=1; b=1; a=2, 1"})
    void copyOfACompactedSourceIsComparedByItsRecords(String other, String status) throws IOException {
        TransactionalLog copy = compacted("a=1; b=1; a=2");
        copy.log.cleaned().completeness.reset(0);
        assertThat(compare(List.of(copy, new TransactionalLog(2).write(other)))).startsWith(status + " t-3: ");
    }
}
