package io.tidemark.broker.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.remote.RemoteStore.Lane;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.config.TierConfig;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("cluster")
class PooledStoreTest {
    private static final TierConfig ONE_THREAD =
            new TierConfig(Optional.empty(), 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);

    private final MemoryStore files = new MemoryStore();
    private final CompletableFuture<Void> answers = new CompletableFuture<>();

    private void hang(MemoryStore.Call hanging) {
        files.before((call, name) -> {
            if (call == hanging) {
                answers.join();
            }
        });
    }

    @AfterEach
    void release() {
        answers.complete(null);
    }

    /** An upload of Aiven's plug-in hung for ever, without an error (its issue 820). */
    @Test
    void uploadThatHangsFailsAtItsDeadlineAndDelaysNoOtherLane() throws Exception {
        hang(MemoryStore.Call.PUT);
        try (PooledStore store = new PooledStore("test-", ONE_THREAD, 1_000, 10, () -> files)) {
            for (CompletableFuture<Void> put :
                    List.of(store.put("hung", ByteBuffer.allocate(1)), store.put("queued", ByteBuffer.allocate(1)))) {
                assertThatThrownBy(put::join)
                        .hasCauseInstanceOf(StoreException.class)
                        .hasMessageContaining("has not answered");
            }
            assertThat(store.list(Lane.READ, "").get()).isEmpty();
            release();
            assertThat(store.list(Lane.UPLOAD, "").get())
                    .extracting(Store.Entry::name)
                    .containsExactly("hung");
        }
    }

    @Test
    void storeIsSilentFromTheSecondLookAtAHangingCallUntilAnyCallEnds() throws Exception {
        hang(MemoryStore.Call.PUT);
        try (PooledStore store = new PooledStore("test-", ONE_THREAD, 60_000, 10, () -> files)) {
            assertThat(List.of(store.isSilent(), store.isSilent())).containsOnly(false);
            store.put("hung", ByteBuffer.allocate(1));
            assertThat(List.of(store.isSilent(), store.isSilent())).containsExactly(false, true);
            store.list(Lane.PROBE, "").get();
            assertThat(List.of(store.isSilent(), store.isSilent())).containsExactly(false, true);
        }
    }

    @Test
    void uploadsThatHangCannotFillTheHeap() {
        hang(MemoryStore.Call.PUT);
        TierConfig twoThreads = new TierConfig(Optional.empty(), 1, 1, 1, 2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
        try (PooledStore store = new PooledStore("test-", twoThreads, 60_000, 10, () -> files)) {
            CompletableFuture<?> first = CompletableFuture.anyOf(
                    store.put("one", ByteBuffer.allocate(11)), store.put("other", ByteBuffer.allocate(11)));
            assertThatThrownBy(first::join).hasMessageContaining("earlier writes still hang");
        }
    }

    @Test
    void listingDiscardsOldFilesOfKilledUploads(@TempDir Path root) throws Exception {
        Path running = Files.createFile(root.resolve("~tidemark-running"));
        Path killed =
                Files.setLastModifiedTime(Files.createFile(root.resolve("~tidemark-killed")), FileTime.fromMillis(0));
        Files.setLastModifiedTime(Files.createFile(root.resolve("old")), FileTime.fromMillis(0));
        try (PooledStore store =
                new PooledStore("test-", ONE_THREAD, 60_000, 10, () -> Store.openForBroker(root.toString()))) {
            assertThat(store.list(Lane.UPLOAD, "").get())
                    .extracting(Store.Entry::name)
                    .containsExactly("old");
        }
        assertThat(killed).doesNotExist();
        assertThat(running).exists();
    }

    @Test
    void readFromAnEmptyMountPointNamesTheRemedy(@TempDir Path empty) {
        try (PooledStore store =
                new PooledStore("test-", ONE_THREAD, 60_000, 10, () -> Store.openForBroker(empty.toString()))) {
            assertThatThrownBy(store.get(Lane.READ, "cold")::join)
                    .cause()
                    .hasMessageContainingAll("cold is missing", "mounted", "tier verify")
                    .hasFieldOrPropertyWithValue("kind", StoreException.Kind.NO_FILE);
        }
    }

    @Test
    void readBeyondTheQueueFailsAtOnce() {
        hang(MemoryStore.Call.GET);
        try (PooledStore store = new PooledStore("test-", ONE_THREAD, 60_000, 10, () -> files)) {
            assertThat(store.get(Lane.READ, "running")).isNotDone();
            assertThat(store.get(Lane.READ, "queued")).isNotDone();
            assertThat(store.get(Lane.READ, "surplus")).isCompletedExceptionally();
        }
    }

    @Test
    void storeThatIsAbsentAtFirstIsOpenedLater(@TempDir Path root) throws Exception {
        Path late = root.resolve("late");
        try (PooledStore store =
                new PooledStore("test-", ONE_THREAD, 60_000, 10, () -> Store.openForBroker(late.toString()))) {
            assertThatThrownBy(store.list(Lane.READ, "")::join).hasCauseInstanceOf(StoreException.class);
            Files.createDirectory(late);
            assertThat(store.list(Lane.READ, "").get()).isEmpty();
        }
    }
}
