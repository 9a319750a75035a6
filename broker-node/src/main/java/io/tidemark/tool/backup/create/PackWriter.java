package io.tidemark.tool.backup.create;

import io.tidemark.common.client.Environment;
import io.tidemark.common.store.Store;
import io.tidemark.model.TopicId;
import io.tidemark.tool.backup.format.BackupListing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Puts the waiting blocks of partitions into packs, and has workers write these while the run fetches on (W3). Each
 * topic gets packs of its own, so that its files can go when its records do. Only if very many topics have a few new
 * bytes each, those with the same retention share a pack: thousands of files a run would be slow and expensive.
 */
final class PackWriter implements AutoCloseable {
    static final int MAX_SEPARATE_TOPICS = 64;

    /** With this many buffers in the workers' hands, the run waits. */
    private static final int BUFFERS = 4;

    private record Writing(ByteBuffer buffer, List<Future<?>> puts) {}

    private final Store store;
    private final Environment environment;
    private final Sizes sizes;
    private final String run;
    private final Function<TopicId, Object> retention;
    private final Set<PartitionCopy> waiting = new LinkedHashSet<>();
    private final Deque<Writing> writing = new ArrayDeque<>();

    /** The size of the responses that the waiting blocks keep in memory. */
    private long waitingBytes;

    private long writtenBytes;
    private int nextPack;
    /** No catalog names the packs from this number on. */
    private int unnamedFrom;

    /** @param retention returns equal values for topics whose records expire alike */
    PackWriter(
            Store store,
            Environment environment,
            Sizes sizes,
            String run,
            int firstPack,
            Function<TopicId, Object> retention) {
        this.store = store;
        this.environment = environment;
        this.sizes = sizes;
        this.run = run;
        this.retention = retention;
        nextPack = firstPack;
        unnamedFrom = firstPack;
    }

    void add(PartitionCopy copy, int fetchedBytes) {
        waiting.add(copy);
        waitingBytes += fetchedBytes;
    }

    void writeIfFull() throws IOException {
        if (waitingBytes >= sizes.packBytes()) {
            write();
        }
    }

    private void write() throws IOException {
        waiting.removeIf(copy -> copy.unstoredBytes() == 0);
        Map<TopicId, Integer> bytes = new HashMap<>();
        waiting.forEach(copy -> bytes.merge(copy.id.topicId(), copy.unstoredBytes(), Integer::sum));
        Map<Object, List<PartitionCopy>> packs = new LinkedHashMap<>();
        for (PartitionCopy copy : waiting) {
            TopicId topic = copy.id.topicId();
            boolean shares = bytes.size() > MAX_SEPARATE_TOPICS && bytes.get(topic) < sizes.blockBytes();
            packs.computeIfAbsent(shares ? retention.apply(topic) : topic, key -> new ArrayList<>())
                    .add(copy);
        }
        ByteBuffer buffer =
                buffer(bytes.values().stream().mapToInt(Integer::intValue).sum());
        writing.add(new Writing(buffer, new ArrayList<>()));
        for (List<PartitionCopy> copies : packs.values()) {
            int number = nextPack++;
            ByteBuffer content = buffer.slice();
            copies.forEach(copy -> copy.store(number, content));
            buffer.position(buffer.position() + content.position());
            writing.getLast().puts().add(environment.start(() -> {
                store.put(BackupListing.pack(number, run), content.flip());
                return null;
            }));
        }
        writtenBytes += buffer.position();
        waiting.clear();
        waitingBytes = 0;
    }

    private ByteBuffer buffer(int bytes) throws IOException {
        boolean reuses = writing.size() >= BUFFERS
                || (!writing.isEmpty() && writing.getFirst().puts().stream().allMatch(Future::isDone));
        ByteBuffer free = reuses ? awaitOldest() : null;
        return free != null && free.capacity() >= bytes ? free.clear() : ByteBuffer.allocate(bytes + bytes / 8);
    }

    private ByteBuffer awaitOldest() throws IOException {
        for (Future<?> put : writing.getFirst().puts()) {
            Environment.await(put);
        }
        return writing.remove().buffer();
    }

    /** Returns once all blocks are durable, so that a catalog can name them. */
    void flush() throws IOException {
        write();
        while (!writing.isEmpty()) {
            awaitOldest();
        }
    }

    /** Called before a catalog is written, since a put that fails may still take effect. */
    void keepAll() {
        unnamedFrom = nextPack;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** Deletes the packs that no catalog names, so that a failed run does not leave the store full. */
    @Override
    public void close() throws IOException {
        for (Future<?> put :
                writing.stream().flatMap(each -> each.puts().stream()).toList()) {
            try {
                Environment.await(put);
            } catch (IOException e) {
                // The run has failed already.
            }
        }
        for (int number = unnamedFrom; number < nextPack; number++) {
            store.delete(BackupListing.pack(number, run));
        }
    }
}
