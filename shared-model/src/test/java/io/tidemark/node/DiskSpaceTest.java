package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.DiskFill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** There is a warning before a volume is full, and none while it has enough space. */
@Tag("core")
class DiskSpaceTest {
    private static final Path DATA = Path.of("/data");
    private static final long MIB = 1 << 20;

    @Test
    void lessThanATenthFreeCausesAWarning() {
        assertThat(DiskSpace.warning(DATA, 1_000 * MIB, 99 * MIB))
                .contains("9.9 % of the volume of /data are free (99 MiB)");
        assertThat(DiskSpace.warning(DATA, 1_000 * MIB, 0)).isPresent();
    }

    /** The figures are those of a volume that keeps most of its free blocks for root, and for which df says 74 %. */
    @Test
    void blocksThatOnlyRootMayUseCountAsNeitherUsedNorFree() {
        DiskSpace space = DiskSpace.of(1_000 * MIB, 750 * MIB, 90 * MIB, "");

        assertThat(space.total()).isEqualTo(340 * MIB);
        assertThat(DiskFill.percent(space.total(), space.usable())).isEqualTo(74);
    }

    @Test
    void twoDirectoriesOnOneFileSystemCountOnce(@TempDir Path folder) throws IOException {
        DiskSpace first = DiskSpace.of(Files.createDirectory(folder.resolve("a")));
        DiskSpace second = DiskSpace.of(Files.createDirectory(folder.resolve("b")));

        assertThat(DiskSpace.sum(List.of(first, second, new DiskSpace(100, 40, "another"))))
                .isEqualTo(new DiskSpace(first.total() + 100, first.usable() + 40));
    }

    @Test
    void aTenthFreeCausesNoWarning() {
        assertThat(DiskSpace.warning(DATA, 1_000 * MIB, 100 * MIB)).isEmpty();
    }

    @Test
    void volumeWithoutASizeCausesNoWarning() {
        assertThat(DiskSpace.warning(DATA, 0, 0)).isEmpty();
    }

    @Test
    void unreadableVolumeCausesAWarning(@TempDir Path folder) {
        assertThat(DiskSpace.warning(folder.resolve("gone")))
                .hasValueSatisfying(text -> assertThat(text).contains("cannot read the free space of the volume"));
    }
}
