package io.tidemark.broker.disks.drive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.disk.DescriptorShortage;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.config.DiskConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drive tells a disk that hangs from a process without free file descriptors (D5, R10.10). */
@Tag("core")
class DataDriveTest {
    private static final int LOOKS = 3;

    @TempDir
    Path root;

    @Test
    void waitForADescriptorDoesNotCountAsAHang() throws IOException {
        DataDrive drive = drive();
        AtomicInteger attempts = new AtomicInteger();

        drive.open().gate.run(() -> {
            DescriptorShortage.outlast(OpenFiles.UNLIMITED, () -> {
                drive.watch();
                if (attempts.incrementAndGet() < 3 * LOOKS) {
                    throw new IOException("Too many open files");
                }
                return null;
            });
            assertThat(drive.usable()).as(drive.problem()).isTrue();
            assertThat(drive.stuckFor(DriveLifecycle.WATCH_MS))
                    .as("a loop that waits still has its broker fenced")
                    .containsExactly(Thread.currentThread());

            for (int look = 0; look < LOOKS; look++) {
                drive.watch();
            }
            assertThat(drive.usable()).as("the call hangs with its descriptor").isFalse();
        });
    }

    private DataDrive drive() {
        DiskConfig config = new DiskConfig(List.of(root), root, LOOKS * DriveLifecycle.WATCH_MS, -1, false, "", 0);
        DrivePorts ports = new DrivePorts(
                1,
                config,
                LogSettings.DEFAULTS,
                JournalSettings.of(0, 0),
                0,
                null,
                null,
                null,
                false,
                RealDisk::new,
                () -> 1,
                () -> false,
                why -> {});
        LogDirectory.Workers workers =
                new LogDirectory.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run);
        return new SeveralDrives(ports, path -> new DataDrive.Pools(workers, null, mayHang -> {}))
                .all()
                .get(0);
    }
}
