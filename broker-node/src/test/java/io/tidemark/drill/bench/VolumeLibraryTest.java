package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a Java process on the modelled disk, and reads its counts as the benchmark does. */
@Tag("machine")
@EnabledOnOs(value = OS.LINUX, disabledReason = "preloads a library, and reads /proc")
class VolumeLibraryTest {
    private static final int MIB = 1 << 20;
    private static final int BLOCKS = 10;
    private static final int SYNCS = BareDisk.WRITERS * BLOCKS;

    @TempDir
    private Path folder;

    private record Run(VolumeCounts counts, double seconds) {}

    @BeforeAll
    static void requireCompiler() throws Exception {
        TestSoftware.require(TestSoftware.GCC);
    }

    @ParameterizedTest
    @CsvSource({"direct, 1048576, 4", "buffered, 1048576, 4", "direct, 4096, 1", "buffered, 4096, 1"})
    void directAndBufferedWritesCostTheSame(String way, int blockBytes, int writesOfABlock) throws Exception {
        Run run = run("slow", way, blockBytes);

        assertThat(run.counts).isEqualTo(new VolumeCounts(SYNCS, SYNCS * writesOfABlock, SYNCS * blockBytes));
        assertThat(run.seconds).isGreaterThan(Math.max(BLOCKS * 0.010, SYNCS * blockBytes / 125e6));
    }

    @Test
    void syncPaysForThePagesThatAnotherDescriptorHasWritten() throws Exception {
        assertThat(run("cloud", "reopened", 5_000).counts).isEqualTo(new VolumeCounts(1, 1, 8_192));
    }

    @Test
    void bytesBeyondThePageCacheAreWrittenWithoutASync() throws Exception {
        assertThat(run("cloud", "unsynced", 260 * MIB).counts).isEqualTo(new VolumeCounts(0, 16, 4 * MIB));
    }

    @Test
    void realDiskOnlyCountsTheSyncs() throws Exception {
        assertThat(run("real", "buffered", 4_096).counts).isEqualTo(new VolumeCounts(SYNCS, 0, 0));
        assertThat(VolumeCounts.of(ProcessHandle.current().pid())).isEmpty();
    }

    private Run run(String disk, String way, int bytes) throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        Process writer = new ProcessBuilder(
                        VolumeLibrary.launcher(DiskModel.named(disk), Path.of(".."), folder)
                                .toString(),
                        "1",
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Writer.class.getName(),
                        data.toString(),
                        way,
                        Integer.toString(bytes))
                .redirectErrorStream(true)
                .start();
        try {
            double seconds = Double.parseDouble(writer.inputReader().readLine());
            assertThat(data).isEmptyDirectory();
            return new Run(VolumeCounts.of(writer.pid()).orElseThrow(), seconds);
        } finally {
            writer.destroyForcibly().waitFor();
        }
    }

    /** Writes in one way, prints the seconds that this took, and stays until its input ends. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) throws IOException {
            ProcessStart.begin();
            Path file = Path.of(arguments[0], "file");
            int bytes = Integer.parseInt(arguments[2]);
            long start = System.nanoTime();
            switch (arguments[1]) {
                case "reopened" -> {
                    Files.write(file, new byte[bytes]);
                    try (FileChannel again = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        again.force(true);
                    }
                }
                case "unsynced" -> {
                    try (FileChannel out =
                            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                        ByteBuffer block = ByteBuffer.allocateDirect(MIB);
                        for (int written = 0; written < bytes; written += MIB) {
                            out.write(block.clear(), 0);
                        }
                    }
                }
                default ->
                    new BareDisk(file.getParent(), 600, (long) BLOCKS * bytes)
                            .write(bytes, arguments[1].equals("direct"));
            }
            Files.deleteIfExists(file);
            System.out.println((System.nanoTime() - start) / 1e9);
            System.in.readAllBytes();
        }
    }
}
