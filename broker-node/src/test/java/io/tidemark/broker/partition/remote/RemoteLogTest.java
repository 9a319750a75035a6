package io.tidemark.broker.partition.remote;

import static io.tidemark.broker.partition.remote.StoredPartition.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tidemark.broker.core.tier.ReadAhead;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.config.TierConfig;
import io.tidemark.model.UploadedOutcome;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests H17 to H19 with a store and a clock that the test drives. A block stands for a MiB. */
@Tag("core")
class RemoteLogTest {
    private static final long PATIENCE_MS = 30_000;
    private static final long RETRY_MS = 1_000;

    private final StoredPartition store = new StoredPartition();
    private RemoteCache cache;
    private RemoteLog log;
    private long nowMs = -5;
    private int wakes;

    private interface Attempt<T> {
        T run() throws NotLoaded;
    }

    private void open(int objects, long cachedBlocks) {
        store.write(objects, offset -> offset);
        ReadAhead.Window ahead = new ReadAhead.Window(32L * BLOCK, 8L * BLOCK);
        cache = new RemoteCache(
                store, "cluster", new ReadLimits(cachedBlocks * BLOCK, ahead, 20, PATIENCE_MS, RETRY_MS), () -> nowMs);
        log = new RemoteLog(StoredPartition.FOLDER.partition(), cache, () -> store.pointer, () -> wakes++);
    }

    private RemoteLog.Batches read(long offset, boolean forClient) throws NotLoaded {
        return log.read(
                new RemoteLog.Query(offset, Long.MAX_VALUE, BLOCK, true, true, forClient), store.pointer.localStart());
    }

    private NotLoaded miss(long offset) {
        return assertThrows(NotLoaded.class, () -> read(offset, true));
    }

    /** Answers calls until the attempt succeeds. Each miss must wake the reader, and must not be an error. */
    private <T> T loaded(Attempt<T> attempt) {
        while (true) {
            try {
                return attempt.run();
            } catch (NotLoaded e) {
                int before = wakes;
                store.answer();
                assertThat(e.error).isEqualTo(ErrorCode.NONE);
                assertThat(wakes).as(e.getMessage()).isGreaterThan(before);
            }
        }
    }

    private FileSlice slice(long offset, boolean forClient) {
        ReadResult.Slice read =
                (ReadResult.Slice) loaded(() -> read(offset, forClient)).result();
        assertThat(read.firstBatchBase()).isEqualTo(offset);
        return read.slice();
    }

    @Test
    void sixteenObjectsTakeAtMost160GetsAndNoBlockIsLoadedTwice() throws IOException {
        open(16, 128);
        int mostAtOnce = 0;
        for (long offset = 0; offset < store.pointer.remoteEnd(); offset += 2) {
            FileSlice slice = slice(offset, true);
            ByteBuffer bytes = ByteBuffer.allocate(BLOCK);
            slice.copyTo(bytes);
            slice.release();
            assertThat(bytes.getLong(BLOCK / 2)).isEqualTo(offset + 1);
            assertThat(cache.figures().cachedBytes()).isLessThanOrEqualTo(128L * BLOCK);
            mostAtOnce = Math.max(mostAtOnce, store.calls.size());
        }
        assertThat(mostAtOnce).isGreaterThanOrEqualTo(4);
        assertThat(cache.figures().gets()).isLessThanOrEqualTo(160);
        assertThat(cache.figures().bytes())
                .isEqualTo(store.files.values().stream()
                        .mapToLong(ByteBuffer::limit)
                        .sum());
    }

    @Test
    void aLongReadReusesTheBuffersOfItsCalls() {
        open(16, 128);
        for (long offset = 0; offset < store.pointer.remoteEnd(); offset += 2) {
            slice(offset, true).release();
        }
        assertThat(store.filled.stream().mapToLong(array -> array.length).sum())
                .isLessThan(cache.figures().bytes() / 10);
    }

    @Test
    void anUnsentSliceNeverGetsTheBlockThatHasTakenItsMemory() {
        open(1, 2);
        FileSlice unsent = slice(0, false);
        nowMs += PATIENCE_MS;

        slice(2, false).release();

        assertThat(store.filled).filteredOn(array -> array.length >= BLOCK).hasSize(1);
        assertThrows(IOException.class, () -> unsent.copyTo(ByteBuffer.allocate(BLOCK)));
    }

    @Test
    void aLookOfTheBrokerLoadsTheManifestAFooterAndOneBlock() {
        open(2, 128);
        slice(131, false).release();
        assertThat(cache.figures().gets()).isEqualTo(3);
        assertThat(cache.figures().bytes()).isLessThan(2L * BLOCK);
    }

    @Test
    void aHangingStoreGetsABoundedNumberOfCallsAndEveryReaderAnErrorAfter30Seconds() {
        open(1, 128);
        slice(127, false).release();
        IntStream.range(0, 100).forEach(this::miss);
        nowMs += PATIENCE_MS - 1;
        assertThat(IntStream.range(0, 100)).allMatch(offset -> miss(offset).error == ErrorCode.NONE);
        nowMs++;
        assertThat(IntStream.range(0, 100)).allMatch(offset -> miss(offset).error == ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(store.calls).hasSize(20);
        store.answer();
        slice(0, true);
    }

    @Test
    void aFailedCallIsRepeatedOnceASecondAndGivesItsRoomBack() {
        open(1, 128);
        store.down = true;
        for (int i = 0; i < 300; i++, nowMs += 100) {
            assertThat(miss(0).error).isEqualTo(ErrorCode.NONE);
            store.answer();
            cache.expire();
        }
        assertThat(cache.figures()).isEqualTo(new RemoteCache.Figures(30, 30, 0, 0, 0, 0, "down", PATIENCE_MS));
        assertThat(miss(0).error).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        store.down = false;
        store.answer();
        slice(0, true);
        assertThat(cache.figures().failure()).isNull();
    }

    @Test
    void onlyABlockThatIsWrongTwiceIsCorruptAndOnlyUntilItIsRight() {
        open(1, 128);
        slice(0, false);
        store.wrongAnswers = 1;
        slice(2, false);
        store.wrongAnswers = 2;
        for (int i = 0; i < 2; i++) {
            assertThat(miss(4).error).isEqualTo(ErrorCode.NONE);
            store.answer();
        }
        nowMs += RETRY_MS;
        assertThat(miss(4).error).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        store.answer();
        slice(4, true);
    }

    @Test
    void aNewPointerLeadsPastObjectsThatAreGoneOrStillCached() throws IOException {
        open(1, 128);
        slice(0, false);
        miss(10);
        store.write(1, offset -> 7_000 + offset);
        slice(10, true);
        assertThat(loaded(() -> log.load(log.firstWith(0, 0, 1)))
                        .find(0, 0, false)
                        .orElseThrow()
                        .timestamp())
                .isEqualTo(7_000);
    }

    @Test
    void aBlockWaitsASecondForItsReaderAnd30ForItsResponseEvenInACacheThatIsTooSmall() {
        open(1, 1);
        FileSlice unsent = slice(0, true);
        assertThat(miss(10)).hasMessageContaining("cache is full");
        unsent.release();
        miss(10);
        store.answer();
        nowMs += RETRY_MS - 1;
        assertThat(miss(20)).hasMessageContaining("cache is full");
        nowMs++;
        FileSlice stalled = slice(20, true);
        nowMs += PATIENCE_MS - 1;
        assertThat(miss(30)).hasMessageContaining("cache is full");
        nowMs++;
        slice(30, true).release();
        assertThrows(IOException.class, () -> stalled.copyTo(ByteBuffer.allocate(BLOCK)));
        nowMs += 10 * PATIENCE_MS;
        cache.expire();
        assertThat(cache.figures().cachedBytes()).isZero();
    }

    /** Fills the cache with blocks whose readers never return for them, and returns their number. */
    private int leaveBlocksBehind() {
        slice(127, false).release();
        int blocks = 0;
        for (; miss(4 * blocks).limit.isEmpty(); blocks++) {
            store.answer();
        }
        return blocks;
    }

    @Test
    void readersThatHaveLeftDelayOthersForASecond() {
        open(1, 16);
        int left = leaveBlocksBehind();
        assertThat(left).isGreaterThan(10);

        nowMs += RETRY_MS - 1;
        assertThat(miss(100).limit).isEqualTo(TierConfig.CACHE_BYTES);
        nowMs++;
        // Each of these readers keeps its block, so the next one needs further room.
        for (int reader = 0; reader < left; reader++) {
            slice(100 + 2 * reader, true);
            nowMs += RETRY_MS / 20;
        }
    }

    @Test
    void oneFetchOfASlowReaderDisplacesOnlyOneOfItsBlocks() {
        open(1, 16);
        leaveBlocksBehind();
        nowMs += 10 * RETRY_MS;

        IntStream.range(50, 60).forEach(block -> miss(2 * block));

        assertThat(store.calls).hasSize(1);
    }

    @Test
    void aCacheThatIsFullOfHangingCallsBlamesTheStore() {
        open(1, 16);
        slice(127, false).release();
        IntStream.range(0, 20).forEach(block -> miss(2 * block));
        nowMs += RETRY_MS;

        assertThat(miss(100).limit).isEmpty();
        assertThat(miss(100)).hasMessageContaining("store has not answered");
    }

    @Test
    void aFailureIsForgottenSoonAfterItsLastReaderHasLeft() {
        open(1, 128);
        store.down = true;
        miss(0);
        store.answer();
        nowMs += 5 * RETRY_MS + 1;
        cache.expire();
        assertThat(cache.figures().failure()).isNull();
    }

    @Test
    void aBlockThatEndsWithEmptyBatchesGivesWayToTheNextOne() throws NotLoaded {
        store.compacted = true;
        open(1, 1);
        slice(0, true).release();
        // Each fetch asks for offset 1 again, until one brings records.
        for (int fetches = 0; fetches < 2; fetches++, nowMs += 500) {
            assertThat(read(1, true).result()).isEqualTo(new ReadResult.Skipped(2));
            slice(2, true).release();
        }
    }

    @Test
    void theQuotaDelaysClientsWithoutAnErrorAndNoSearch() {
        open(1, 128);
        cache.configure(BLOCK / 50, PATIENCE_MS);
        slice(0, true);
        for (int i = 0; i < 45; i++, nowMs += 1_000) {
            assertThat(miss(2).error).isEqualTo(ErrorCode.NONE);
            assertThat(miss(2).limit).isEqualTo(TierConfig.FETCH_RATE);
            assertThat(store.calls).isEmpty();
        }
        assertThat(cache.figures().throttledMs()).isEqualTo(44_000);
        nowMs += 5_000;
        slice(2, true);
        slice(40, false);
    }

    @Test
    void aReadGetsTheAbortedTransactionsThatOverlapIt() {
        open(1, 128);
        AbortedTransaction endsBehindTheObject = new AbortedTransaction(7, 3, 900, 901, -1);
        store.write(1, offset -> 0, endsBehindTheObject);
        assertThat(loaded(() -> read(0, true)).aborted()).isEmpty();
        assertThat(loaded(() -> read(126, true)).aborted()).containsExactly(endsBehindTheObject);
    }

    @Test
    void theTreeFindsTheSameTimestampsAsAScan() {
        open(1, 128);
        Random random = new Random(1);
        long[] times = random.longs(8 * 128, 0, 10_000).toArray();
        store.write(8, offset -> times[(int) offset]);
        for (int i = 0; i < 500; i++) {
            int from = 2 * random.nextInt(times.length / 2);
            int to = from + 2 + 2 * random.nextInt((times.length - from) / 2);
            long wanted = 9_900L + random.nextInt(100);
            RemoteLog.Place place = loaded(() -> log.firstWith(wanted, from, to));
            assertThat(place == null ? -1 : place.block().first())
                    .isEqualTo(IntStream.range(from, to)
                            .filter(at -> times[at] >= wanted)
                            .map(at -> at & ~1)
                            .findFirst()
                            .orElse(-1));
            assertThat(loaded(() -> log.largestTimestamp(from, to)))
                    .isEqualTo(Arrays.stream(times, from, to).max().orElseThrow());
        }
    }

    @Test
    void anOffsetThatThePointerLacksIsAStorageError() {
        open(1, 128);
        assertThat(miss(128).error).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        log = new RemoteLog(StoredPartition.FOLDER.partition(), null, () -> store.pointer, () -> {});
        assertThat(miss(0)).hasMessageContaining("remote.log.storage.url");
    }

    /** Producer 9 has its batch at an odd offset, which the store has given up. Producer 10 has none. */
    @ParameterizedTest
    @CsvSource({"7, COMMIT", "8, ABORT", "9, NONE", "10, NONE"})
    void h8_storeHasTheOutcomeOfATransactionWhoseMarkerItLacks(long producerId, UploadedOutcome outcome) {
        open(1, 8);
        store.compacted = true;
        store.open = Map.of(4L, 7L, 6L, 8L, 9L, 9L);
        store.write(
                2, offset -> offset, new AbortedTransaction(7, 0, 2, 3, -1), new AbortedTransaction(8, 6, 999, 999, 2));

        assertThat(loaded(() -> log.outcomeOfOpen(producerId))).isEqualTo(outcome);
    }
}
