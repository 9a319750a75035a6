package io.tidemark.broker.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.io.LostWritesException;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens to a data directory when one of its logs fails (R7.23). */
@Tag("core")
class LogStoreTest {
    private static final Path ROOT = Path.of("/data");
    private static final LogName LOG = new LogName("orders", 0);

    private final SimDisk disk = new SimDisk(new Random(1));
    private final List<IOException> told = new ArrayList<>();

    private boolean trustedAfter(IOException problem) throws IOException {
        disk.createDirectory(ROOT);
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        directory.allLogsOpened();
        new LogStore(directory, ROOT, new DiskRoom(0), (log, failure) -> told.add(failure)).failed(LOG, problem);
        directory.close();
        return DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run")
                .sameBoot();
    }

    @Test
    void bootIsNotTrustedAfterAFailedSync() throws IOException {
        IOException problem = new LostWritesException(ROOT, new IOException("input/output error"));
        assertThat(trustedAfter(problem)).isFalse();
        assertThat(told).containsExactly(problem);
    }

    /** Found by the simulation (seed 136): the directory stayed, and the next log of that name could not be created. */
    @Test
    void failedCreationLeavesNothingToTheNextLogOfThatName() throws IOException {
        disk.createDirectory(ROOT);
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        LogStore store = new LogStore(directory, ROOT);
        Claim first = new Claim(LOG, new PartitionId(new TopicId(1, 1), 0));
        Claim second = new Claim(LOG, new PartitionId(new TopicId(2, 2), 0));
        List<Claim> granted = new ArrayList<>();
        store.whenFree(first, () -> granted.add(first));
        disk.faults((operation, path, bytes) -> {
            if (operation == SimDisk.Operation.CREATE) {
                throw new IOException("no space left on device");
            }
        });
        assertThatThrownBy(() -> store.create(first, store.newLog(first, LogSettings.DEFAULTS)))
                .isInstanceOf(IOException.class);
        disk.faults((operation, path, bytes) -> {});
        store.whenFree(second, () -> granted.add(second));
        store.remove(first, null, Removal.DELETE, Runnable::run, Assertions::assertNull);
        assertThat(granted).containsExactly(first, second);
        assertThat(store.create(second, store.newLog(second, LogSettings.DEFAULTS))
                        .log()
                        .logEndOffset())
                .isZero();
    }

    @Test
    void bootIsStillTrustedAfterAFullDisk() throws IOException {
        IOException problem = new IOException("no space left on device");
        assertThat(trustedAfter(problem)).isTrue();
        assertThat(told).containsExactly(problem);
    }
}
