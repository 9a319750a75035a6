package io.tidemark.broker.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.io.Boot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the value by which a broker detects a reboot or a remount, either of which can lose unsynced data. */
@Tag("core")
class BootEvidenceTest {
    private static final List<String> MOUNTS = List.of(
            "21 1 8:1 / / rw,relatime - ext4 /dev/sda1 rw",
            "35 21 8:17 / /data rw,relatime - ext4 /dev/sdb1 rw",
            "36 21 8:33 / /data/with\\040blank rw - xfs /dev/sdc1 rw",
            "40 21 8:49 / /data rw,relatime - ext4 /dev/sdd1 rw",
            "short line");

    @Test
    void theInnermostNewestMountCounts() {
        assertThat(BootEvidence.mountOf("/var/lib", MOUNTS).map(String::valueOf))
                .contains("8:1 21 /");
        assertThat(BootEvidence.mountOf("/database", MOUNTS).map(String::valueOf))
                .contains("8:1 21 /");
        assertThat(BootEvidence.mountOf("/data", MOUNTS).map(String::valueOf)).contains("8:49 40 /data");
        assertThat(BootEvidence.mountOf("/data/logs", MOUNTS).map(String::valueOf))
                .contains("8:49 40 /data");
        assertThat(BootEvidence.mountOf("/data/with blank/x", MOUNTS).map(String::valueOf))
                .contains("8:33 36 /data/with blank");
        assertThat(BootEvidence.mountOf("/data", List.of())).isEmpty();
    }

    @Test
    void theEvidenceStaysTheSameWithinABoot(@TempDir Path directory) throws IOException {
        assertThat(BootEvidence.of(directory)).isEqualTo(BootEvidence.of(directory));
    }

    @ParameterizedTest
    @CsvSource({
        "7:0, ext4, /dev/loop0, fs/ext4/loop0",
        "7:0, ext3, /dev/loop0, fs/ext4/loop0",
        "7:0, xfs, /dev/mapper/data, fs/xfs/loop0",
        "0:52, btrfs, /nowhere/loop0, fs/btrfs/some-uuid",
        "0:52, nfs4, server:/data, class/bdi/0:52"
    })
    void volumeThatIsMountedAgainDiffersAlthoughItsLineIsTheSame(
            String device, String type, String source, String entry, @TempDir Path system) throws IOException {
        Path proc = Files.createDirectories(system.resolve("proc/self")).getParent();
        Files.writeString(
                Files.createDirectories(proc.resolve("sys/kernel/random")).resolve("boot_id"), "b\n");
        Files.writeString(
                proc.resolve("self/mountinfo"),
                "72 52 " + device + " / / rw shared:1 - " + type + " " + source + " rw\n");
        Files.createSymbolicLink(
                Files.createDirectories(system.resolve("sys/dev/block")).resolve("7:0"),
                Files.createDirectories(system.resolve("sys/devices/loop0")));
        Path instance = system.resolve("sys").resolve(entry);
        assertThat(BootEvidence.of(system, system)).isEqualTo(new Boot("b " + device + " 72 /", ""));

        Files.createDirectories(instance.resolve("devices/loop0"));
        Boot first = BootEvidence.of(system, system);
        assertThat(BootEvidence.of(system, system)).isEqualTo(first);
        Files.move(instance, system.resolve("unmounted"));
        Files.createDirectories(instance.resolve("devices/loop0"));

        Boot second = BootEvidence.of(system, system);
        assertThat(second.mount()).isEqualTo(first.mount());
        assertThat(second.instance()).isNotEmpty().isNotEqualTo(first.instance());
    }
}
