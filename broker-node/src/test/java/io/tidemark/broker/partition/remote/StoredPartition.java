package io.tidemark.broker.partition.remote;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.collect.Sets;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestEdit;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.RemoteStore;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.TierPointer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A store with one partition, whose calls end when the test says so. A block has two records, and an object 64 blocks. */
final class StoredPartition implements RemoteStore {
    static final RemoteFolder FOLDER = new RemoteFolder("cluster", new PartitionId(new TopicId(1, 2), 0));
    static final int BLOCK = 2 * batch(0, 0).remaining();
    private static final RemoteSizes SIZES = new RemoteSizes(64 * BLOCK, BLOCK, 4);

    final List<Runnable> calls = new ArrayList<>();
    final Map<String, ByteBuffer> files = new HashMap<>();
    /** The arrays that calls have read into. */
    final Set<byte[]> filled = Sets.newIdentityHashSet();

    TierPointer pointer = TierPointer.NONE;
    boolean down;
    int wrongAnswers;
    /** Makes the second batch of each block an empty one. */
    boolean compacted;

    /** The offsets whose batches belong to transactions that are open at the end, each with its producer id. */
    Map<Long, Long> open = Map.of();

    private static ByteBuffer transactional(long offset, long producerId) {
        return MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, producerId, (short) 0, 0, 0, new SimpleRecord(0, new byte[4_000]))
                .buffer();
    }

    private static ByteBuffer batch(long offset, long timestamp) {
        return MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(timestamp, new byte[4_000]))
                .buffer();
    }

    private static ByteBuffer empty(long offset) {
        return assertDoesNotThrow(() -> BatchBuilder.empty(offset, offset + 1, 0));
    }

    /** Replaces all files. */
    void write(int objects, LongUnaryOperator timestamps, AbortedTransaction... aborted) {
        files.clear();
        long commit = pointer.number() + 1;
        ManifestEdit edit = new ManifestEdit(0);
        ProducerStates producers = new ProducerStates();
        long end = 0;
        for (int i = 0; i < objects; i++) {
            ObjectWriter writer = new ObjectWriter(SIZES, end, SIZES.objectBytes());
            for (; writer.fits(BLOCK / 2); end++) {
                ByteBuffer batch = open.containsKey(end)
                        ? transactional(end, open.get(end))
                        : batch(end, timestamps.applyAsLong(end));
                producers.append(BatchHeader.read(batch, 0));
                writer.append(compacted && end % 2 == 1 ? empty(end) : batch, 0);
            }
            ObjectWriter.Written written = writer.finish(RemoteName.object(commit, i), List.of(aborted), 0);
            files.put(FOLDER.path(written.object().name()), written.content());
            edit.append(written.object());
        }
        edit.endsWith(producers, EpochHistory.EMPTY);
        ManifestEdit.Result result = edit.finish(
                commit, 0, new AtomicLong()::incrementAndGet, new Manifest.Topic("t", 1, 1, false, Map.of()), 0, SIZES);
        result.pages().forEach(page -> files.put(FOLDER.path(page.name()), page.write()));
        files.put(FOLDER.path(result.manifest().name()), result.manifest().write());
        pointer = new TierPointer(
                commit, result.manifest().name().toString(), 0, end, end, 0, 0, 0, 0, Settlement.NONE, 0);
    }

    void answer() {
        while (!calls.isEmpty()) {
            calls.remove(0).run();
        }
    }

    @Override
    public CompletableFuture<ByteBuffer> get(
            Lane lane, String name, long position, int length, IntFunction<ByteBuffer> buffers) {
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        calls.add(() -> {
            if (down || !files.containsKey(name)) {
                answer.completeExceptionally(
                        down
                                ? new StoreException(StoreException.Kind.UNAVAILABLE, "down")
                                : new StoreException(StoreException.Kind.NO_FILE, "missing"));
                return;
            }
            ByteBuffer bytes =
                    buffers.apply((int) Math.min(length, files.get(name).limit() - position));
            bytes.put(0, files.get(name), (int) position, bytes.limit());
            filled.add(bytes.array());
            // The checksum of a batch does not cover this byte of its leader epoch.
            bytes.array()[15] ^= (byte) (wrongAnswers-- > 0 ? 1 : 0);
            answer.complete(bytes);
        });
        return answer;
    }

    @Override
    public CompletableFuture<Void> put(String name, ByteBuffer content) {
        throw new AssertionError("a reader writes nothing");
    }

    @Override
    public CompletableFuture<List<Store.Entry>> list(Lane lane, String folder) {
        throw new AssertionError("a reader lists nothing");
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
        throw new AssertionError("a reader deletes nothing");
    }
}
