package io.tidemark.broker.sim.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.sim.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows the judge small histories of one partition, each of which keeps or breaks one of its rules. */
@Tag("core")
class JudgeTest {
    private static final long NOW_MS = 10_000;
    private static final long PRODUCER = 7;
    private static final JudgedLog.Settings PLAIN = new JudgedLog.Settings(false, -1, -1);

    private final Judge judge = new Judge();
    private final JudgedTransaction transaction = new JudgedTransaction("x");

    /**
     * A record is KEY=VALUE, or KEY= for a tombstone. The key t belongs to the one transaction. "write" sends a record
     * and has it acknowledged; "end" lists what the last reader gets, with ! before a record that it drops as aborted.
     * "outside" sends a record without the transaction, and "elsewhere" sends it to the partition that it names of
     * another topic.
     */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            plain     | write 0 a=1; write 1 b=2; end 0 a=1 1 b=2                       |
            plain     | write 0 a=1; write 1 b=2; end 0 a=1                             | is lost
            plain     | write 0 a=1; write 1 b=2; end 1 b=2                             | is lost
            plain     | send a=1; read 0 a=1; end                                       | is lost
            plain     | send a=1; end                                                   |
            plain     | write 0 a=1; end 1 a=1                                          | is lost
            plain     | write 0 a=1; end 0 a=1 1 a=1                                    | is a duplicate
            plain     | send a=1; write 1 a=1; end 0 a=1 1 a=1                          |
            plain     | write 0 a=1; write 0 b=2                                        | has replaced
            plain     | write 0 a=1; send b=2; read 0 b=2                               | has replaced
            plain     | read 0 a=1                                                      | was never sent
            plain     | elsewhere 1 a=1; end 0 a=1                                      | was never sent
            plain     | elsewhere 0 a=1; end 0 a=1                                      |
            plain     | write 0 a=1; write 1 b=2; delete 1; end 1 b=2                   |
            plain     | write 0 a=1; write 1 b=2; delete 1; end                         | is lost
            plain     | write 0 a=1                                                     | is lost
            plain     | write 0 a=1; drop                                               |
            plain     | write 0 a=1; drop; end                                          | is lost
            plain     | write 0 a=1; write 1 a=2; end 1 a=2                             | is lost
            size 100  | write 0 a=1; write 1 b=2; write 2 c=3; end 1 b=2 2 c=3          |
            size 100  | write 0 a=1; write 1 b=2; write 2 c=3; end 2 c=3                | is lost
            time 9000 | write 0 a=1; end                                                |
            time 9999 | write 0 a=1; end                                                | is lost
            compacted | write 0 a=1; write 1 a=2; end 1 a=2                             |
            compacted | write 0 a=1; write 1 a=2; end 0 a=1                             | is lost
            compacted | write 0 a=1; write 1 a=; end                                    |
            compacted | write 0 a=1; send a=; end                                       |
            compacted | write 0 a=1; write 1 a=; end 0 a=1                              | is lost
            compacted | write 0 a=; write 1 a=1; end                                    | is lost
            compacted | write 0 t=1; commit; told; end                                  | is lost
            compacted | write 0 t=1; abort; told; end                                   |
            compacted | outside t=1; read 0 t=1; write 1 t=; commit; end                |
            compacted | outside t=1; read 0 t=1; write 1 t=; abort; told; end           | is lost
            compacted | outside t=1; read 0 t=1; write 1 t=; commit; end 1 !t=          | is lost
            compacted | outside t=; write 1 t=; abort; told; end 0 t= 1 !t=             |
            plain     | write 0 t=1; commit; told; end 0 t=1                            |
            plain     | write 0 t=1; commit; told; end 0 !t=1                           | the other outcome
            plain     | write 0 t=1; abort; told; end 0 !t=1                            |
            plain     | write 0 t=1; abort; told; end 0 t=1                             | has not asked
            plain     | write 0 t=1; end 0 t=1                                          | has not asked
            plain     | write 0 t=1; write 1 t=2; commit; end 0 !t=1 1 !t=2             |
            plain     | write 0 t=1; write 1 t=2; commit; end 0 t=1 1 !t=2              | the other outcome
            plain     | subscribe; write 0 a=1; finish 0; end 0 a=1                     |
            plain     | subscribe; write 0 a=1; write 1 b=2; finish 1; end 0 a=1 1 b=2  | never finished
            plain     | subscribe; write 0 t=1; end 0 !t=1                              |
            plain     | subscribe; write 0 a=1; delete 1; end 0 a=1                     |
            plain     | subscribe; write 0 a=1; write 1 b=2; delete 1; end 1 b=2        | never finished
            plain     | subscribe; write 0 a=1; write 1 a=2; finish 1; end 0 a=1 1 a=2  | never finished
            compacted | subscribe; write 0 a=1; write 1 a=2; finish 1; end 0 a=1 1 a=2  |
            compacted | subscribe; write 0 a=1; write 1 a=2; finish 0; end 0 a=1 1 a=2  | never finished
            compacted | subscribe; write 0 a=; end 0 a=                                 |
            plain     | unclean                                                         | is unclean
            """)
    void historyIsJudged(String settings, String history, String verdict) {
        if (verdict == null) {
            assertThatCode(() -> play(settings, history)).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(() -> play(settings, history))
                    .isInstanceOf(Violation.class)
                    .hasMessageContaining(verdict);
        }
    }

    @Test
    void deletionAtTheSourceOfAMirrorReachesItsCopy() {
        JudgedLog copy = judge.log("copy", "orders", 0, PLAIN);
        JudgedLog source = judge.log("source", "orders", 0, PLAIN);
        copy.acknowledged(send(copy, "a=1"), 0);
        source.deletesBelow(1);
        assertThatThrownBy(() -> judge.close(NOW_MS)).hasMessageContaining("is lost");

        copy.isMirroredWith(List.of(copy, source));

        assertThatCode(() -> judge.close(NOW_MS)).doesNotThrowAnyException();
    }

    @Test
    void answerWithoutAListOfAbortedTransactionsShowsACommit() {
        JudgedLog log = judge.log("id", "orders", 0, PLAIN);
        MemoryRecords batch = send(log, "t=1");

        assertThatThrownBy(() -> log.received(0, batch, null)).hasMessageContaining("has not asked");
    }

    private void play(String settings, String history) {
        long limit = settings.contains(" ") ? Long.parseLong(settings.substring(settings.indexOf(' ') + 1)) : -1;
        JudgedLog log = judge.log(
                "id",
                "orders",
                0,
                new JudgedLog.Settings(
                        settings.equals("compacted"),
                        settings.startsWith("size") ? limit : -1,
                        settings.startsWith("time") ? limit : -1));
        for (String step : history.split("; ", -1)) {
            String[] words = step.split(" ", -1);
            switch (words[0]) {
                case "send" -> send(log, words[1]);
                case "outside" -> log.sent(batch(0, words[1]), null);
                case "elsewhere" -> send(judge.log("other", "other", Integer.parseInt(words[1]), PLAIN), words[2]);
                case "write" -> log.acknowledged(send(log, words[2]), Long.parseLong(words[1]));
                case "read" -> read(log, words);
                case "end" -> log.readWhole(read(log, words));
                case "delete" -> log.deletesBelow(Long.parseLong(words[1]));
                case "drop" -> judge.deletes("orders");
                case "commit", "abort" -> transaction.asksFor(words[0].equals("commit"));
                case "told" -> transaction.told();
                case "subscribe" -> log.subscribed("jobs");
                case "finish" -> log.finishes("jobs", Long.parseLong(words[1]));
                case "unclean" -> judge.electedUncleanly("orders-0");
                default -> throw new IllegalArgumentException(step);
            }
        }
        judge.close(NOW_MS);
    }

    private MemoryRecords send(JudgedLog log, String record) {
        MemoryRecords batch = batch(0, record);
        log.sent(batch, record.startsWith("t") ? transaction : null);
        return batch;
    }

    private static List<Delivery> read(JudgedLog log, String[] words) {
        List<Delivery> all = new ArrayList<>();
        for (int i = 1; i < words.length; i += 2) {
            long offset = Long.parseLong(words[i]);
            List<AbortedTransaction> aborted = words[i + 1].startsWith("!")
                    ? List.of(new AbortedTransaction().setProducerId(PRODUCER).setFirstOffset(offset))
                    : List.of();
            all.addAll(log.received(offset, batch(offset, words[i + 1].replace("!", "")), aborted));
        }
        return all;
    }

    private static MemoryRecords batch(long offset, String text) {
        String[] parts = text.split("=", -1);
        ByteBuffer value = parts[1].isEmpty() ? null : ByteBuffer.wrap(Utils.utf8(parts[1]));
        SimpleRecord record = new SimpleRecord(500, ByteBuffer.wrap(Utils.utf8(parts[0])), value);
        return parts[0].equals("t")
                ? MemoryRecords.withTransactionalRecords(offset, Compression.NONE, PRODUCER, (short) 0, 0, 0, record)
                : MemoryRecords.withRecords(offset, Compression.NONE, record);
    }

    /** The exception that it throws is the only class of the project that the judge may name. */
    @Test
    void judgeIsShortAndKnowsNothingOfTheProduct() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/test/java/io/tidemark/broker/sim/judge"))) {
            for (Path file :
                    files.filter(one -> !one.endsWith("JudgeTest.java")).toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        assertThat(lines).hasSizeBetween(200, 500);
        assertThat(lines)
                .filteredOn(line -> line.contains("io.tidemark") && !line.contains("io.tidemark.broker.sim.judge"))
                .containsOnly("import io.tidemark.broker.sim.Violation;");
    }
}
