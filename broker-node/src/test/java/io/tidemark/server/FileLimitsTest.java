package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.run.DrillMain;
import io.tidemark.quorum.files.BundleSource;
import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tool.cli.CliMain;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program with a heap of 256 MB refuses a file past its limit in one sentence (docs/reference/limits.md). */
@Tag("long")
class FileLimitsTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path folder;

    @Test
    void nodeFileIsRefused() throws Exception {
        assertRefused(SmallHeap.run(folder, NodeMain.class, huge("node.properties")), "is larger than 1 MiB");
    }

    @Test
    void inventoryIsRefused() throws Exception {
        List<String> command = List.of(
                "../scripts/cluster.sh",
                "--inventory",
                huge("cluster.conf").toString(),
                "--data",
                folder.resolve("data").toString(),
                "bootstrap");
        assertRefused(ProcessCluster.run(command, Map.of(), folder, 60), "is larger than 1 MiB");
    }

    @Test
    void drillIsRefusedForItsSizeItsDepthAndItsValues() throws Exception {
        assertRefused(SmallHeap.run(folder, DrillMain.class, "--list", huge("huge.yaml")), "is larger than 1 MiB");
        for (String steps : List.of("[".repeat(2_000) + "]".repeat(2_000), "[" + "a,".repeat(500_000) + "a]")) {
            Path drill = Files.writeString(folder.resolve("drill.yaml"), "steps: " + steps);
            assertRefused(
                    SmallHeap.run(folder, DrillMain.class, "--list", drill), "at most 50 levels and 100000 values");
        }
    }

    @Test
    void logOfABundleIsRefused() throws Exception {
        assertRefused(dump(bundleOfZeros(300)), "is larger than a whole bundle, 256 MiB");
        assertRefused(dump(bundleOfZeros(255)), "is damaged");
        assertRefused(dump(huge(BundleSource.FILE).getParent()), "is larger than a whole bundle, 256 MiB");
    }

    private Run dump(Path bundle) throws Exception {
        return SmallHeap.run(folder, CliMain.class, "metadata", "dump", "--bundle", bundle);
    }

    private Path bundleOfZeros(int mebibytes) throws IOException {
        Path bundle = folder.resolve("bundle.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(bundle))) {
            zip.setLevel(1);
            zip.putNextEntry(new ZipEntry(BundleSource.FILE));
            BundleSource.writeHeader(new DataOutputStream(zip), 0);
            for (int i = 0; i < mebibytes; i++) {
                zip.write(new byte[MIB]);
            }
        }
        return bundle;
    }

    /** Returns a file that is larger than the heap, and takes no room on the disk. */
    private Path huge(String name) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            file.setLength(300 * MIB);
        }
        return folder.resolve(name);
    }

    private static void assertRefused(Run run, String reason) {
        assertThat(run.output()).contains(reason).doesNotContain("\tat ");
        assertThat(run.status()).isNotZero();
    }
}
