package io.tidemark.broker.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.log.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that {@link DiskGuard} detects a call that hangs, and admits no call to a disk that has failed. */
@Tag("core")
class DiskGuardTest {
    private static final Path ROOT = Path.of("/data");

    private final DiskGuard guard = new DiskGuard(ROOT);

    @Test
    void onlyOneLongCallIsStuck() throws IOException {
        for (int call = 0; call < 5; call++) {
            guard.run(() -> assertThat(guard.stuckFor(1)).isEmpty());
        }
        guard.runLengthy(
                () -> assertThat(List.of(guard.stuckFor(1), guard.stuckFor(1))).allMatch(List::isEmpty));
        guard.run(() -> assertThat(List.of(guard.stuckFor(2), guard.stuckFor(2), guard.stuckFor(2)))
                .containsExactly(List.of(), List.of(), List.of(Thread.currentThread())));
        assertThat(guard.stuckFor(1)).isEmpty();
    }

    @Test
    void shutDiskIsIdleAfterItsLastCallAndTakesNoOther() throws IOException {
        Disk disk = new GuardedDisk(new SimDisk(new Random(1)), guard);
        Disk.File file = disk.create(ROOT.resolve("a"));

        guard.run(() -> {
            guard.shut();
            assertThat(guard.isIdle()).isFalse();
        });

        assertThatThrownBy(() -> file.write(new ByteBuffer[] {ByteBuffer.allocate(1)}, 0))
                .hasMessage("/data is offline");
        assertThatThrownBy(() -> disk.delete(ROOT.resolve("a"))).hasMessage("/data is offline");
        assertThatThrownBy(() -> disk.exists(ROOT.resolve("a"))).hasMessage("/data is offline");
        assertThat(file.size()).isZero();
        assertThat(guard.isIdle()).isTrue();
    }

    @Test
    void callWithinACallCountsAsProgress() throws IOException {
        guard.run(() -> {
            for (int call = 0; call < 5; call++) {
                guard.run(() -> assertThat(guard.isIdle()).isFalse());
                assertThat(guard.stuckFor(1)).isEmpty();
            }
            guard.run(() -> assertThat(List.of(guard.stuckFor(1), guard.stuckFor(1)))
                    .containsExactly(List.of(), List.of(Thread.currentThread())));
        });
        assertThat(guard.isIdle()).isTrue();
    }
}
