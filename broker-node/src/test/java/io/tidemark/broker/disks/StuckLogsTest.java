package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerDisks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A replica that waits for room moves to a disk on which it fits (D14). The disks a and b have 1,000 bytes and a
 * reserve of 100, and the log is on a.
 */
@Tag("core")
class StuckLogsTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 1), 0);

    private static LogDirectory directory(String id, long free) throws IOException {
        SimDisk disk = new SimDisk(new Random(1));
        Path root = Path.of("/" + id);
        disk.createDirectory(root);
        DataDirectory files = DataDirectory.open(disk, root, new MemoryOffsetIndex(), "boot", "run");
        files.startLoading();
        LogDirectory directory = new LogDirectory(id, files, new DiskRoom(100), null, (log, problem) -> {});
        directory.room().update(1_000, free);
        directory.recovered(1, List.of(), false);
        return directory;
    }

    @ParameterizedTest
    @CsvSource({
        "an empty log on a full disk, 50, 500, 0, 0, true, false, b",
        "its disk has its reserve, 150, 500, 0, 0, true, false,",
        "it has records, 50, 500, 1, 0, true, false,",
        "the other disk is full too, 50, 105, 0, 0, true, false,",
        "the other disk is cordoned, 50, 500, 0, 0, true, true,",
        "the broker must not balance, 50, 500, 0, 0, false, false,",
        "a copy that has not begun, 300, 500, 0, 300, false, false, b",
        "a copy that has begun, 300, 500, 50, 300, true, false, b",
        "it fits nowhere, 300, 500, 100, 300, true, false,"
    })
    void logMovesIfItCanGrowOnlyElsewhere(
            String name,
            long freeOnA,
            long freeOnB,
            long bytes,
            long needed,
            boolean balances,
            boolean cordoned,
            String target)
            throws IOException {
        Map<String, LogDirectory> serving = Map.of("a", directory("a", freeOnA), "b", directory("b", freeOnB));
        if (needed > 0) {
            serving.get("a").room().waiting().put(ID, needed);
        }
        BrokerDisks disks = BrokerDisks.only(1, "a", "")
                .with(
                        1,
                        serving.values().stream()
                                .map(one -> DriveStates.state(one, path -> cordoned))
                                .toList());
        Map<PartitionId, ReplicaOnDisk> seen = Map.of(ID, new ReplicaOnDisk("a", "", false, true, bytes, null));

        assertThat(StuckLogs.moves(seen, serving, new Targets(disks, serving, seen, 0), balances)
                        .get(ID))
                .isEqualTo(target);
        assertThat(target == null || StuckLogs.mayExist(serving.values(), balances))
                .isTrue();
    }
}
