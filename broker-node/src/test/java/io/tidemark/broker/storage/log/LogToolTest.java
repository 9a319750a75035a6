package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.broker.storage.io.Gate;
import io.tidemark.model.TopicId;
import io.tidemark.tool.log.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tool behind scripts/log.sh, on the files of two brokers that are still running. */
@Tag("cluster")
class LogToolTest {
    @TempDir
    Path root;

    private final List<LogRig> rigs = new ArrayList<>();

    private record Run(int status, String out, String err) {}

    /** Both logs have the same batches; the second one has rolled at other offsets. */
    @BeforeEach
    void fill() throws IOException {
        for (int broker = 1; broker <= 2; broker++) {
            LogRig rig = LogRig.created(root.resolve("broker-" + broker), LogSettings.DEFAULTS);
            rigs.add(rig);
            for (int i = 0; i < 10; i++) {
                if (i == 4 * broker) {
                    rig.log.roll();
                }
                rig.append(i / 6, 5);
            }
        }
    }

    @AfterEach
    void close() throws IOException {
        for (LogRig rig : rigs) {
            rig.close();
        }
    }

    private Run run(String... words) {
        return run(() -> {}, words);
    }

    /** @param meanwhile runs when the tool prints its first result, so after it has found the logs */
    private Run run(Gate.Action meanwhile, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        if (!all.contains("--dir")) {
            rigs.forEach(rig -> all.addAll(List.of("--dir", rig.root.toString())));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                if (size() == 0) {
                    assertThatCode(meanwhile::run).doesNotThrowAnyException();
                }
                super.write(bytes, from, length);
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = LogTool.run(
                Optional.empty(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                all.toArray(String[]::new));
        return new Run(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void replicaWithoutLocalRecordsAgreesAndNamesTheTier() throws IOException {
        rigs.get(0).log.retention().release(50);
        rigs.get(0).log.retention().dropDeleted(Runnable::run);

        assertThat(run("compare").out()).contains("2 replicas agree from offset 50");
        assertThat(run("inspect").out()).containsOnlyOnce("the records below offset 50 are in the cold tier");
    }

    private static Path format(Path directory, int broker) throws IOException {
        Files.writeString(
                Files.createDirectories(directory).resolve("meta.properties"),
                "tidemark.format.version=1\nversion=1\ncluster.id=c\nnode.id=" + broker + "\ndirectory.id="
                        + new TopicId(1, directory.hashCode()));
        return directory;
    }

    /** Gives broker 2 a second disk, and both brokers a log that is read first. It is damaged on broker 1. */
    private String[] withSecondDisk(String command) throws IOException {
        List<String> words = new ArrayList<>(List.of(command));
        for (LogRig rig : rigs) {
            Path first = Files.createDirectory(
                    format(rig.root, 1 + rigs.indexOf(rig)).resolve("first-0"));
            Files.copy(rigs.get(0).segment(0), first.resolve(Segment.fileName(0)));
            words.addAll(List.of("--dir", rig.root.toString()));
        }
        LogRig.damage(rigs.get(0).root.resolve("first-0").resolve(Segment.fileName(0)), 70);
        words.addAll(List.of("--dir", format(root.resolve("second"), 2).toString()));
        return words.toArray(String[]::new);
    }

    /** Renames the log of broker 2 as a move does before its last step. Returns the copy on the second disk. */
    private Path beginSwitch() throws IOException {
        String name = "topic-3." + new TopicId(1, 1) + ".1x1.0.50.1-";
        Files.createDirectory(rigs.get(1).root.resolve(name + "moved"));
        return Files.move(rigs.get(1).root.resolve("topic-3"), root.resolve("second/" + name + "future"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"verify", "compare", "inspect"})
    void logThatMovesToAnotherDiskIsReadThere(String command) throws IOException {
        String[] words = withSecondDisk(command);
        Run atRest = run(words);

        Run moving = run(
                () -> {
                    Path copy = beginSwitch();
                    CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                            .execute(() -> copy.toFile()
                                    .renameTo(copy.resolveSibling("topic-3").toFile()));
                },
                words);

        assertThat(moving).isEqualTo(atRest);
    }

    @ParameterizedTest
    @ValueSource(strings = {"verify", "compare", "inspect"})
    void logThatLeavesItsBrokerIsNamedAndEndsNothing(String command) throws IOException {
        Run run = run(
                () -> Files.move(rigs.get(1).root.resolve("topic-3"), root.resolve("gone")), withSecondDisk(command));

        assertThat(run.err()).isEqualTo("note: topic-3 of broker 2 was deleted or moved away meanwhile\n");
        assertThat(run.status()).isEqualTo(command.equals("verify") ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "unmounted", "file"})
    void directoryThatCannotBeReadFailsTheCommandAfterTheOthersAreRead(String name) throws IOException {
        Files.createDirectories(root.resolve("unmounted/lost+found"));
        Files.createFile(root.resolve("file"));
        for (String command : List.of("verify", "compare")) {
            Run run = run(
                    command,
                    "--dir",
                    root.resolve(name).toString(),
                    "--dir",
                    rigs.get(0).root.toString(),
                    "--dir",
                    rigs.get(1).root.toString());

            assertThat(run.status()).isOne();
            assertThat(run.err()).contains("not read: " + root.resolve(name));
            assertThat(run.out()).containsAnyOf("2 logs verified", "2 replicas agree");
        }
    }

    @Test
    void inspectShowsTheOutcomeOfAMarker() throws IOException {
        rigs.get(0).append(1, Batches.marker(50, 1, 7, 0, true, 4));
        rigs.get(0).append(1, Batches.marker(51, 1, 7, 1, false, 5));
        assertThat(run("inspect", "topic", "3", "--batches").out())
                .containsSubsequence("COMMIT marker of coordinator epoch 4", "ABORT marker of coordinator epoch 5");
    }

    @Test
    void spareFolderIsReadOnlyIfItIsNamed() throws IOException {
        Path folder = rigs.get(1).root.resolve("topic-3");
        for (String kind : List.of("future", "moved", "old")) {
            folder = Files.move(folder, folder.resolveSibling("topic-3." + new TopicId(1, 1) + ".1x1.0.50.1-" + kind));
            assertThat(run("inspect").out()).contains("broker-1").doesNotContain("broker-2");
            assertThat(run("inspect", "--dir", folder.toString()).out()).contains("2 segments");
        }
        Files.move(folder, folder.resolveSibling("topic-3"));
    }

    @Test
    void twoCopiesOfOneBrokerAreToldApart() throws IOException {
        for (LogRig rig : rigs) {
            format(rig.root, 1);
        }
        Run run = run("compare");
        assertThat(run.err()).contains("topic-3 of broker 1 is in 2 directories");
        assertThat(run.out()).contains("broker 1 in " + rigs.get(0).root, "broker 1 in " + rigs.get(1).root);
    }

    @Test
    void inspectShowsSegmentsAndBatches() {
        Run segments = run("inspect", "topic", "3");
        assertThat(segments.status()).as(segments.err()).isZero();
        assertThat(segments.out())
                .contains("topic-3 of ", "2 segments", "leader epochs 0 from offset 0, 1 from offset 30")
                .contains("00000000000000000020.log: offsets 20 to 49, 6 batches, 30 records");
        Run batches = run(
                "inspect",
                "--batches",
                "--from",
                "23",
                "--to",
                "28",
                "--dir",
                rigs.get(0).root.toString());
        assertThat(batches.out().lines().skip(1))
                .hasSize(2)
                .first()
                .asString()
                .startsWith("  20 to 24, epoch 0, 5 records, ");
        assertThat(run("inspect", "--json").out().lines())
                .hasSize(4)
                .allMatch(line -> line.startsWith("{\"broker\":") && line.endsWith("}"));
    }

    @Test
    void replicasAgreeIfTheirBatchesDo() {
        Run same = run("compare");
        assertThat(same.status()).as(same.out() + same.err()).isZero();
        assertThat(same.out()).contains("topic-3: 2 replicas agree");
    }

    @Test
    void differenceIsFoundAlthoughAllChecksumsAreRight() throws IOException {
        rigs.get(0).append(1, 5);
        rigs.get(1).append(1, Batches.batch(50, 1, 5, 7));
        Run different = run("compare", "topic");
        assertThat(different.status()).isEqualTo(1);
        assertThat(different.out()).contains("DIFFERENT", "a batch with offsets 50 to 54");
        assertThat(run("compare", "--to", "50").status()).isZero();
        assertThat(run("verify").status()).isZero();
    }

    @Test
    void damageIsReportedWithOffsetsAndPositions() throws IOException {
        int batchBytes = Batches.batch(0, 0, 5, 0).remaining();
        LogRig.damage(rigs.get(0).segment(0), batchBytes + 15L);
        Run damaged = run("verify");
        assertThat(damaged.status()).isEqualTo(1);
        assertThat(damaged.out())
                .contains("offsets 5 to 9 cannot be read", "position " + batchBytes + " to " + 2 * batchBytes)
                .contains("2 logs verified, 1 damaged");
        assertThat(run("inspect").status())
                .as("a wrong epoch is none of the header")
                .isZero();
        LogRig.damage(rigs.get(0).segment(0), batchBytes + 16L);
        Run inspected = run("inspect");
        assertThat(inspected.status()).isEqualTo(1);
        assertThat(inspected.out()).contains("offsets 0 to 19, 3 batches, 15 records");
    }

    /** A broker may be writing it. */
    @Test
    void partialBatchAtTheEndIsNoDamage() throws IOException {
        ByteBuffer next = Batches.batch(50, 1, 5, 0);
        try (FileChannel file = FileChannel.open(rigs.get(0).segment(20), StandardOpenOption.APPEND)) {
            file.write(next.limit(100));
        }
        assertThat(run("verify").status()).isZero();
        assertThat(run("inspect").status()).isZero();
        try (FileChannel file = FileChannel.open(rigs.get(0).segment(20), StandardOpenOption.APPEND)) {
            file.write(ByteBuffer.allocate(next.capacity() - 100));
        }
        assertThat(run("verify").out()).contains("offsets 50 to 54 cannot be read");
    }

    @Test
    void folderOfAPartitionCanBeReadByItself() throws IOException {
        Path aside = root.resolve("topic-3.AAAAAAAAAAcAAAAAAAAACQ-damaged");
        Files.createDirectory(aside);
        Files.copy(rigs.get(0).segment(0), aside.resolve(Segment.fileName(0)));
        Run run = run("verify", "--dir", aside.toString());
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).contains("1 log verified, no damage");
    }

    @Test
    void mistakesAreExplained() {
        assertThat(run("verify", "other")).satisfies(run -> {
            assertThat(run.status()).isEqualTo(1);
            assertThat(run.err()).contains("contains other");
        });
        assertThat(run("compare", "--dir", rigs.get(0).root.toString()).status())
                .isEqualTo(2);
        assertThat(run("verify", "--dir", "/nowhere").err()).contains("/nowhere: no such file or folder");
    }
}
