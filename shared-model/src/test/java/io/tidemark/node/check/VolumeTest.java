package io.tidemark.node.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A directory is traced to its mount and its disk. */
@Tag("core")
class VolumeTest {
    private static final String TABLE = """
            25 1 254:1 / / rw,relatime shared:1 - ext4 /dev/vda1 rw,discard
            31 25 0:26 / /data rw shared:7 master:2 - tmpfs tmpfs rw,size=1024k
            32 25 8:17 / /data rw,noatime - xfs /dev/sdb1 rw,nobarrier
            33 32 0:52 / /data/far\\040away ro - nfs4 filer:/logs ro,vers=4.2
            34 25 0:53 / /scratch rw - tmpfs  rw
            """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "/var/lib/tidemark, ext4, discard",
        "/database, ext4, relatime",
        "/data/broker, xfs, nobarrier",
        "/data/far away/broker, nfs4, ro",
        "/scratch, tmpfs, rw"
    })
    void deepestAndLastMountCounts(Path path, String type, String option) {
        Mount mount = Mount.of(path, TABLE);
        assertThat(mount.type()).isEqualTo(type);
        assertThat(mount.options()).contains(option);
    }

    @Test
    void partitionsAndLogicalVolumesLeadToTheirDisk() throws IOException {
        Path numbers = Files.createDirectory(folder.resolve("numbers"));
        Path partition = Files.createDirectories(folder.resolve("sdb/sdb1"));
        Files.createFile(partition.resolve("partition"));
        Path logical = Files.createDirectories(folder.resolve("dm-0/slaves"));
        Files.createSymbolicLink(logical.resolve("sdb1"), partition);
        Files.createSymbolicLink(numbers.resolve("8:17"), partition);
        Files.createSymbolicLink(numbers.resolve("253:0"), logical.getParent());

        for (String number : List.of("8:17", "253:0")) {
            assertThat(Volume.device(new Mount(folder, number, "ext4", "", List.of()), numbers))
                    .contains("/dev/sdb");
        }
        assertThat(Volume.device(Mount.of(Path.of("/scratch"), TABLE), numbers)).isEmpty();
    }

    @Test
    void directoryThatDoesNotExistYetIsMeasuredInItsParentAndNothingStays() {
        Path directory = folder.resolve("cluster/broker-1");
        assertThat(Volume.of(directory, false).problem()).isEmpty();
        DiskTimes times = DiskTimes.measure(directory);
        assertThat(times.problem()).isEmpty();
        assertThat(times.slowestSyncMs()).isPositive();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void fileInPlaceOfTheDirectoryIsAProblem() throws IOException {
        Path file = Files.createFile(folder.resolve("broker-1"));
        assertThat(Volume.of(file, false).problem()).contains("cannot be opened");
        assertThat(DiskTimes.measure(file).problem()).isNotEmpty();
    }
}
