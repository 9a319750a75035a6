package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.journal.PreparedJournal;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.Scrape;
import io.tidemark.server.StoredLog;
import io.tidemark.tool.log.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code tidemark log} on two replicas with ten batches of five records. Broker 2 was killed: it has flushed four batches, and
 * its journal has the others. Leader epoch 1 begins with the seventh, which the file of its epochs lacks.
 */
@Tag("cluster")
class LogToolJournalTest {
    private static final long STAMP = 77;
    private static final int BATCH_BYTES = batch(0).remaining();
    private static final String JOURNAL_HAS = "journal: topic-3 of broker 2: only the journal has ";
    private static final String FRAMES = "tidemark_log_datadirectory_journalframes_total";

    @TempDir
    Path root;

    private Path killed;
    private Path folder;
    private Path frames;

    private record Run(int status, String out, String err) {}

    @BeforeEach
    void killBroker2() throws IOException {
        String cluster = Uuids.random();
        for (int broker = 1; broker <= 2; broker++) {
            killed = root.resolve("broker-" + broker);
            NodeDirectory.format(killed, cluster, broker, false);
            folder = Files.createDirectory(killed.resolve("topic-3"));
            Files.writeString(folder.resolve(PartitionMetadata.NAME), "version: 0\ntopic_id: " + LogRig.ID.topicId());
            Files.writeString(folder.resolve(EpochCheckpoint.NAME), broker == 1 ? "0\n2\n0 0\n1 30\n" : "0\n1\n0 0\n");
            Files.createFile(folder.resolve(StampNote.KIND.nameOf(STAMP)));
            segment(0, bytes(0, broker == 1 ? 10 : 5));
            checkpoint(DataDirectory.HIGH_WATERMARKS, 50);
            checkpoint(DataDirectory.RECOVERY_POINTS, broker == 1 ? 50 : 20);
        }
        frames = journal(4);
    }

    private static ByteBuffer batch(int index) {
        return Batches.batch(5L * index, index / 6, 5, 0);
    }

    private static ByteBuffer[] batches(int from, int to) {
        return IntStream.range(from, to).mapToObj(LogToolJournalTest::batch).toArray(ByteBuffer[]::new);
    }

    private static byte[] bytes(int from, int to) {
        ByteBuffer all = ByteBuffer.allocate((to - from) * BATCH_BYTES);
        Arrays.stream(batches(from, to)).forEach(all::put);
        return all.array();
    }

    private Path journal(int firstBatch) {
        return PreparedJournal.write(killed, LogRig.ID, STAMP, batches(firstBatch, 10));
    }

    private Path segment(long base, byte[] content) throws IOException {
        return Files.write(folder.resolve(Segment.fileName(base)), content);
    }

    private void checkpoint(String file, long offset) throws IOException {
        Files.writeString(killed.resolve(file), "0\n1\ntopic 3 " + offset + "\n");
    }

    private Run run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        if (!all.contains("--dir")) {
            all.addAll(List.of("--dir", root.resolve("broker-1").toString(), "--dir", killed.toString()));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = LogTool.run(
                Optional.empty(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                all.toArray(String[]::new));
        return new Run(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private void assertWholeWith(String offsets) {
        for (String command : List.of("inspect", "verify", "compare")) {
            Run run = run(command);
            assertThat(run.status()).as(run.toString()).isZero();
            assertThat(run.err()).isEmpty();
            assertThat(run.out()).containsOnlyOnce(JOURNAL_HAS + offsets + ", which the broker's next start appends");
        }
    }

    @Test
    void batchesThatOnlyTheJournalHasAreNamedAndRead() {
        assertWholeWith("offsets 25 to 49");
        assertThat(run("inspect", "--dir", folder.toString()).out())
                .contains("1 segments, " + 5 * BATCH_BYTES + " bytes", "epochs 0 from offset 0, 1 from offset 30")
                .contains("00000000000000000000.log: offsets 0 to 24", "  journal: offsets 25 to 49, 5 batches");
        assertThat(run("verify", "--json").out().lines())
                .containsExactly(
                        "{\"onlyInJournal\":\"topic-3\",\"broker\":\"broker 2\",\"fromOffset\":25,\"toOffset\":50}",
                        "{\"logs\":2,\"damaged\":0,\"damagedJournals\":0,\"complete\":true}");
    }

    @Test
    void journalOfARealBrokerHasWhatALossOfPowerTakes(@TempDir Path data) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(data, 1, 2, Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
                Producer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 2))).all().get();
            // The journal begins after a hundred syncs.
            Awaitility.await().atMost(BrokerCluster.PATIENCE).until(() -> {
                for (int i = 0; i < 20; i++) {
                    producer.send(new ProducerRecord<>("t", "early")).get();
                }
                return Scrape.metrics(cluster.healthPort(2))
                                .get(FRAMES + "{logDirectory=\"" + cluster.directory(2) + "\"}")
                        > 3;
            });
            long last = producer.send(new ProducerRecord<>("t", "last")).get().offset();
            String[] compare = "compare t --to %d --dir %s --dir %s"
                    .formatted(last + 1, cluster.directory(1), cluster.directory(2))
                    .split(" ");
            assertThat(run(compare).out()).contains("2 replicas agree");

            StoredLog stored = StoredLog.of(cluster, 2, new TopicPartition("t", 0));
            StoredLog.eventually(() -> assertThat(stored.batches()).anyMatch(batch -> batch.lastOffset() == last));
            cluster.kill(2);
            try (FileChannel segment = FileChannel.open(
                    cluster.directory(2).resolve("t-0").resolve(Segment.fileName(0)), StandardOpenOption.WRITE)) {
                segment.truncate(segment.size() - 1);
            }

            assertThat(run(compare).out()).contains("only the journal has offset " + last, "2 replicas agree");
        }
    }

    @Test
    void differenceInTheJournalIsFound() {
        ByteBuffer[] other = batches(4, 10);
        other[5] = Batches.batch(45, 1, 5, 7);
        PreparedJournal.write(killed, LogRig.ID, STAMP, other);

        assertThat(run("compare").out()).contains("DIFFERENT", "broker 2 has a batch with offsets 45 to 49");
    }

    @Test
    void writesThatALossOfPowerHasTornAreNoDamage() throws IOException {
        byte[] torn = bytes(0, 8);
        Arrays.fill(torn, 5 * BATCH_BYTES + 70, 7 * BATCH_BYTES, (byte) 0);
        segment(0, torn);
        segment(45, bytes(9, 10));

        assertWholeWith("offsets 25 to 49");
    }

    @Test
    void emptyLastSegmentIsContinued() throws IOException {
        segment(25, new byte[0]);

        assertWholeWith("offsets 25 to 49");
    }

    @Test
    void damageBelowTheRecoveryPointStaysAFinding() throws IOException {
        journal(0);
        LogRig.damage(folder.resolve(Segment.fileName(0)), BATCH_BYTES + 70L);

        assertThat(run("verify").out())
                .contains("offsets 5 to 9 cannot be read", JOURNAL_HAS + "offsets 25 to 49", "1 damaged");
    }

    @Test
    void damageBeforeCommittedBatchesThatTheJournalLacksStaysAFinding() throws IOException {
        PreparedJournal.write(killed, LogRig.ID, STAMP, batches(4, 7));
        LogRig.damage(segment(0, bytes(0, 10)), 5L * BATCH_BYTES + 70);

        assertThat(run("verify").out())
                .contains("offsets 25 to 29 cannot be read")
                .doesNotContain(JOURNAL_HAS);
    }

    @Test
    void newFolderWithoutAnyFileIsReadFromTheJournal() throws IOException {
        for (String name : folder.toFile().list()) {
            Files.delete(folder.resolve(name));
        }
        Files.delete(killed.resolve(DataDirectory.RECOVERY_POINTS));
        Files.writeString(killed.resolve("new.logs"), "topic-3 " + LogRig.ID.topicId() + " " + STAMP + "\n");
        journal(0);

        assertWholeWith("offsets 0 to 49");
    }

    @Test
    void epochsThatTheFileLacksAreNoDamageAboveTheRecoveryPoint() throws IOException {
        Path segment = segment(0, bytes(0, 10));
        assertThat(run("verify").out()).isEqualTo("2 logs verified, no damage\n");

        LogRig.damage(segment, 8L * BATCH_BYTES + 14);
        assertThat(run("verify").out()).contains("offsets 40 to 44 cannot be read");

        segment(0, bytes(0, 10));
        checkpoint(DataDirectory.RECOVERY_POINTS, 50);
        assertThat(run("verify").out()).contains("damage: topic-3 of broker 2: offsets 30 to");
    }

    @Test
    void entriesWithAnEarlierStampAreVoid() throws IOException {
        Files.move(folder.resolve(StampNote.KIND.nameOf(STAMP)), folder.resolve(StampNote.KIND.nameOf(STAMP + 1)));

        assertThat(run("verify").out()).isEqualTo("2 logs verified, no damage\n");
        assertThat(run("compare").out()).contains("broker 2 has no further batch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"inspect", "verify"})
    void entriesOfAFolderThatHasLostItsStampAreAFinding(String command) throws IOException {
        Files.delete(folder.resolve(StampNote.KIND.nameOf(STAMP)));

        Run run = run(command);
        assertThat(run.status()).isOne();
        assertThat(run.out()).contains("offsets 25 to 49 cannot be read, " + killed.resolve("journal"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"inspect", "verify", "compare"})
    void damagedJournalIsAFindingAlthoughTheSegmentsAreWhole(String command) throws IOException {
        segment(0, bytes(0, 10));
        LogRig.damage(frames, 2L * PreparedJournal.BLOCK + 100);

        Run run = run(command);
        assertThat(run.status()).isOne();
        assertThat(run.out())
                .containsOnlyOnce("damage: the journal of " + killed + ": frames are missing or damaged")
                .doesNotContain("no damage");
        assertThat(run(command, "--json").out()).contains("{\"damagedJournal\":\"" + killed + "\"");
    }

    @Test
    void missingJournalIsAFinding() throws IOException {
        Files.move(killed.resolve("journal"), root.resolve("gone"));

        assertThat(run("verify").out()).contains("state is missing or damaged", "0 damaged; 1 journal is damaged");
    }

    @Test
    void journalIsReadBesideADamagedIdentity() throws IOException {
        Files.write(killed.resolve("meta.properties"), new byte[100]);

        assertThat(run("inspect").out()).contains("only the journal has offsets 25 to 49");
    }

    @Test
    void journalOfARunningBrokerIsNotRead() throws IOException {
        LogRig.damage(frames, 2L * PreparedJournal.BLOCK + 100);
        try (NodeDirectory running = NodeDirectory.open(killed, 2)) {
            Run run = run("verify");

            assertThat(run.status()).isZero();
            assertThat(run.out()).isEqualTo("2 logs verified, no damage\n");
            assertThat(run.err()).contains("the broker of " + running.path() + " is running", "last 200 ms");
        }
    }

    @Test
    void compareWaitsForTheWritesThatARunningBrokerHolds() {
        try (NodeDirectory running = NodeDirectory.open(killed, 2)) {
            assertThat(run("compare").out()).contains("broker 2 has no further batch");

            Path segment = running.path().resolve("topic-3").resolve(Segment.fileName(0));
            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(() -> {
                try {
                    Files.write(segment, bytes(5, 10), StandardOpenOption.APPEND);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertThat(run("compare").out()).contains("2 replicas agree");
        }
    }
}
