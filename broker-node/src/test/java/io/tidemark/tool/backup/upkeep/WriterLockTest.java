package io.tidemark.tool.backup.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.store.MemoryStore;
import io.tidemark.tool.backup.create.ScriptedCluster;
import io.tidemark.tool.backup.format.BackupListing;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One command writes at a time, and a killed one needs no cleaning up (W8). */
@Tag("core")
class WriterLockTest {
    private final ScriptedCluster cluster = new ScriptedCluster();

    private WriterLock take() throws IOException {
        return WriterLock.take(cluster.store, cluster, cluster.notes::add);
    }

    @Test
    void rivalGivesWayToAHolderThatWorks() throws IOException {
        try (WriterLock held = take()) {
            cluster.meanwhile = () -> {
                held.keep();
                return null;
            };
            assertThatThrownBy(this::take).hasMessageContaining("another 'tidemark backup' command");
            held.confirm();
        }
        assertThat(cluster.files("")).isEmpty();
    }

    @Test
    void silentHolderLosesTheLockAndNoticesIt() throws IOException {
        try (WriterLock paused = take();
                WriterLock rival = take()) {
            assertThat(cluster.nowMs()).isEqualTo(WriterLock.STALE_MS);
            assertThatThrownBy(paused::keep).hasMessageContaining("lost its lock");
            rival.confirm();
        }
    }

    @Test
    void commandGivesWayToOneThatLocksAtTheSameTime() throws IOException {
        String other = BackupListing.lock("other", cluster.randomName());
        cluster.store.before((call, name) -> {
            if (call == MemoryStore.Call.PUT && !name.equals(other)) {
                cluster.store.put(other, ByteBuffer.allocate(0));
            }
        });
        assertThatThrownBy(this::take).hasMessageContaining("another 'tidemark backup' command");
        assertThat(cluster.files("")).containsExactly(other);
    }
}
