package io.tidemark.common.store;

import static io.tidemark.common.store.StoreContract.bytes;
import static io.tidemark.common.store.StoreContract.fails;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.common.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store explains the errors of a real file system that is full or read-only. */
@Tag("machine")
class FullDirectoryTest {
    @Test
    void failedPutKeepsTheOldFileAndLeavesNothing(@TempDir Path disk) throws Exception {
        TestSoftware.require(TestSoftware.SMALL_DISKS);
        run("mount", "-t", "tmpfs", "-o", "size=1m", "tidemark-test", disk.toString());
        try (Store store = Store.open(disk.toString())) {
            store.put("file", bytes("old"));
            fails(Kind.FULL, "Free room", () -> store.put("file", ByteBuffer.allocate(2 << 20)));
            assertThat(disk.toFile().list()).containsExactly("file");

            run("mount", "-o", "remount,ro", disk.toString());
            fails(Kind.DENIED, "Mount it for writing", () -> store.put("file", bytes("new")));
            assertThat(store.get("file")).isEqualTo(bytes("old"));
        } finally {
            run("umount", disk.toString());
        }
    }

    private static void run(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }
}
