package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.tier.TierLimits;
import io.tidemark.broker.partition.tier.Tier;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.MonoTime;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker takes over eight tiered partitions with one closed segment each, and serves one of them at a time. */
@Tag("core")
class FirstUploadTest extends HandDrivenBroker {
    private static final int PARTITIONS = 8;
    private static final long HOUR_MS = 3_600_000;

    /** A listing or an upload of a partition. */
    private record Call(boolean uploads, int partition) {}

    private final List<Call> calls = new ArrayList<>();
    private final Queue<Runnable> answers = new ArrayDeque<>();

    /** An empty store, whose listings and uploads end when the test says so. */
    private final class HeldStore implements RemoteStore {
        private final TopicState topic;
        private final boolean takesUploads;

        HeldStore(TopicState topic, boolean takesUploads) {
            this.topic = topic;
            this.takesUploads = takesUploads;
        }

        private <T> CompletableFuture<T> hold(boolean uploads, String path, T result) {
            for (PartitionState state : topic.partitions()) {
                if (path.startsWith(new RemoteFolder("cluster", state.id()).path())) {
                    calls.add(new Call(uploads, state.id().partition()));
                }
            }
            CompletableFuture<T> answer = new CompletableFuture<>();
            answers.add(() -> {
                if (uploads && !takesUploads) {
                    answer.completeExceptionally(new StoreException(StoreException.Kind.UNAVAILABLE, "down"));
                } else {
                    answer.complete(result);
                }
            });
            return answer;
        }

        @Override
        public CompletableFuture<Void> put(String name, ByteBuffer content) {
            return hold(true, name, null);
        }

        @Override
        public CompletableFuture<List<Store.Entry>> list(Lane lane, String folder) {
            return hold(false, folder, List.of());
        }

        /** Only the file with the store's id is read. */
        @Override
        public CompletableFuture<ByteBuffer> get(
                Lane lane, String name, long position, int length, IntFunction<ByteBuffer> buffers) {
            return CompletableFuture.completedFuture(ByteBuffer.allocate(1));
        }

        @Override
        public CompletableFuture<Void> delete(String name) {
            throw new AssertionError("an empty store has no garbage");
        }
    }

    /** Runs the tier, with one answer of the store in each tick, until every partition has begun an upload. */
    private void takeOver(boolean storeTakesUploads) throws IOException {
        TopicState topic = create("t", PARTITIONS);
        quorum.apply(new MetadataRecord.StoreIdSet("store"));
        configure(Tiering.ENABLE, "true");
        for (PartitionState state : topic.partitions()) {
            send(topic, state.id().partition());
            settle();
            SegmentLog log = loop.host(state.id()).log();
            log.roll();
            log.flushNow();
        }
        quorum.silence();
        Tier tier = new Tier(
                new Tier.Ports(
                        "cluster",
                        1,
                        () -> 1,
                        partitions,
                        new HeldStore(topic, storeTakesUploads),
                        quorum,
                        blocking::add,
                        () -> new MonoTime(nowMs),
                        () -> nowMs,
                        () -> TrustedTime.at(nowMs),
                        () -> 1,
                        image -> Map.of()),
                new TierLimits(1, HOUR_MS, 1, HOUR_MS, 1, 1, 1, 1 << 20, 1 << 20, Long.MAX_VALUE),
                new RemoteSizes(4_096, 1_024, 4));
        tier.onImage(quorum.get());
        for (int tick = 0; tick < 100 && uploading() < PARTITIONS; tick++) {
            if (!answers.isEmpty()) {
                answers.remove().run();
                settle();
            }
            tier.tick();
            settle();
        }
        assertThat(uploading()).as("partitions with an upload in %s", calls).isEqualTo(PARTITIONS);
    }

    private long uploading() {
        return calls.stream().filter(Call::uploads).distinct().count();
    }

    @Test
    void firstUploadDoesNotWaitForTheSweepsOfAllPartitions() throws IOException {
        takeOver(true);

        List<Call> steps = calls.stream().distinct().toList();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int sweep = steps.indexOf(new Call(false, partition));
            // Another partition gets the turn at the moment when the sweep ends.
            assertThat(steps.indexOf(new Call(true, partition)))
                    .as("the upload of partition %d in %s", partition, steps)
                    .isBetween(sweep + 1, sweep + 2);
        }
    }

    @Test
    void secondAttemptQueuesBehindTheOtherPartitions() throws IOException {
        takeOver(false);

        int lastSweep = IntStream.range(0, PARTITIONS)
                .map(partition -> calls.indexOf(new Call(false, partition)))
                .max()
                .orElseThrow();
        assertThat(calls.subList(0, lastSweep)).anyMatch(Call::uploads).doesNotHaveDuplicates();
    }
}
