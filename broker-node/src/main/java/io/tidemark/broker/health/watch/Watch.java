package io.tidemark.broker.health.watch;

import com.google.common.hash.Hashing;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.WatchPage;
import io.tidemark.common.watch.WatchPage.Entry;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.model.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * Keeps the sightings of one watch until its tool has received them. If they outgrow their room, it drops new ones, and says
 * for how long. Thread-safe.
 */
final class Watch {
    static final long MOST_BYTES = 8 << 20;

    /** The room for copies of the batches that wait for their answers. */
    private static final long MOST_COPIED_BYTES = 8 << 20;

    private static final long PAGE_BYTES = 2 << 20;

    /** An estimate of the heap that a sighting takes without its texts. */
    private static final int ENTRY_BYTES = 300;

    private static final int MOST_REMEMBERED = 10_000;

    private record Kept(Entry entry, long bytes) {}

    private final WatchedTopics topics;
    private final long session;
    private final LongSupplier clockMs;
    private final Deque<Kept> kept = new ArrayDeque<>();
    private final AtomicLong copiedBytes = new AtomicLong();

    /** Hashes of the sightings that are told only once. */
    private final Set<Long> told = new HashSet<>();

    /** The number of the oldest entry that is kept. */
    private long first;

    private long bytes;
    private long polledMs;

    /** The time of the first sighting that was dropped; null while none is. */
    private Long missingSinceMs;

    private ClusterImage lastImage;
    private List<Place> leads;

    Watch(WatchedTopics topics, long session, LongSupplier clockMs) {
        this.topics = topics;
        this.session = session;
        this.clockMs = clockMs;
        this.polledMs = clockMs.getAsLong();
    }

    boolean covers(String topic) {
        return topics.test(topic);
    }

    long nowMs() {
        return clockMs.getAsLong();
    }

    /** @param ownBytes the size of the sighting's texts and arrays */
    synchronized void add(Sighting sighting, long ownBytes) {
        if (missingSinceMs != null || bytes + ENTRY_BYTES + ownBytes > MOST_BYTES) {
            miss();
        } else {
            keep(sighting, ownBytes);
        }
    }

    /** Adds a sighting that clients repeat all the time, unless it was added lately. */
    synchronized void addOnce(Sighting sighting) {
        String text = sighting.toString();
        if (told.size() == MOST_REMEMBERED) {
            told.clear();
        }
        if (told.add(Hashing.farmHashFingerprint64().hashUnencodedChars(text).asLong())) {
            add(sighting, text.length());
        }
    }

    /** Notes that something is missing from now until the next poll. */
    synchronized void miss() {
        missingSinceMs = missingSinceMs == null ? nowMs() : missingSinceMs;
        told.clear();
    }

    private void keep(Sighting sighting, long ownBytes) {
        kept.add(new Kept(new Entry(nowMs(), sighting), ENTRY_BYTES + ownBytes));
        bytes += ENTRY_BYTES + ownBytes;
    }

    /** Returns a copy of the batch, which {@link #release} must follow; null if there is no room. */
    byte[] copy(ByteBuffer batch) {
        if (copiedBytes.addAndGet(batch.remaining()) > MOST_COPIED_BYTES) {
            copiedBytes.addAndGet(-batch.remaining());
            return null;
        }
        return Utils.toArray(batch);
    }

    void release(byte[] copy) {
        copiedBytes.addAndGet(copy == null ? 0 : -copy.length);
    }

    /** Adds a {@link Sighting.Leads} if they have changed. */
    void noteLeads(ClusterImage image, int broker) {
        synchronized (this) {
            if (lastImage != null && image.hasValuesOf(lastImage)) {
                return;
            }
        }
        List<Place> now = image.topics().values().stream()
                .filter(topic -> Topic.isInternal(topic.name()) || covers(topic.name()))
                .flatMap(topic -> topic.partitions().stream()
                        .filter(state -> state.leader() == broker && !state.underMinIsr())
                        .map(state -> new Place(topic.name(), state.id().partition())))
                .sorted()
                .toList();
        synchronized (this) {
            // These may exceed the room once, because all later waits are judged by them.
            if (!now.equals(leads) && bytes <= MOST_BYTES) {
                keep(new Sighting.Leads(now), 30L * now.size());
                leads = now;
            }
            lastImage = now.equals(leads) ? image : null;
        }
    }

    /**
     * Forgets the entries that the tool has, and returns the next ones.
     *
     * @param readable accepts the topics whose records the tool may read
     */
    WatchPage page(long knownSession, long next, Predicate<String> readable) {
        WatchPage page = page(knownSession == session ? next : 0);
        List<Entry> shown =
                page.entries().stream().map(entry -> shown(entry, readable)).toList();
        return new WatchPage(session, page.nowMs(), shown, page.next(), page.more());
    }

    private synchronized WatchPage page(long next) {
        polledMs = nowMs();
        for (; first < next && !kept.isEmpty(); first++) {
            bytes -= kept.remove().bytes();
        }
        if (missingSinceMs != null && bytes < MOST_BYTES / 2) {
            keep(new Sighting.Missed(polledMs - missingSinceMs), 0);
            missingSinceMs = null;
        }
        List<Entry> entries = new ArrayList<>();
        long size = 0;
        for (Iterator<Kept> each = kept.iterator(); each.hasNext() && size < PAGE_BYTES; ) {
            Kept one = each.next();
            entries.add(one.entry());
            size += one.bytes();
        }
        return new WatchPage(
                session,
                polledMs,
                entries,
                first + entries.size(),
                entries.size() < kept.size() || missingSinceMs != null);
    }

    private static Entry shown(Entry entry, Predicate<String> readable) {
        return entry.what() instanceof Sighting.Write write
                        && write.refused() != null
                        && !readable.test(write.place().topic())
                ? new Entry(entry.atMs(), write.withoutContent())
                : entry;
    }

    synchronized long unpolledMs() {
        return nowMs() - polledMs;
    }

    /** Frees the memory of a watch that has ended, which a timer may still refer to. */
    synchronized void clear() {
        kept.clear();
        lastImage = null;
        miss();
    }
}
