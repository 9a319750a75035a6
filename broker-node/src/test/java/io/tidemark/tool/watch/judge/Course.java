package io.tidemark.tool.watch.judge;

import com.google.common.collect.Range;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Producer;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.tool.watch.judge.StoredLog.Batch;
import io.tidemark.tool.watch.judge.StoredLog.Type;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Plays what brokers see of one partition, and what its log keeps. Broker 1 leads first, and each batch has one record. */
final class Course {
    static final Place PLACE = new Place("pay", 0);
    static final Producer SAFE = new Producer("shop", "apache-kafka-java", -1, 7, null, 30_000);

    final List<Range<Long>> stopped = new ArrayList<>();
    long nowMs = 1_000_000;
    long ageMs;
    long end;
    private long start;
    private final List<Seen<?>> seen = new ArrayList<>();
    private final List<Absence> absences = new ArrayList<>();
    private final List<Batch> batches = new ArrayList<>();
    private final Map<Write, long[]> refused = new IdentityHashMap<>();
    private int leader = 1;
    private int epoch;
    private long nextId;
    private long healedMs;

    Course() {
        see(new Sighting.Leads(List.of(PLACE)));
    }

    Course see(Sighting what) {
        seen.add(new Seen<>(leader, nowMs, what));
        return this;
    }

    Course later(long ms) {
        nowMs += ms;
        return this;
    }

    /** Writes a new record every 100 ms. */
    Course write(Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            later(100).store(producer, ++nextId);
        }
        return this;
    }

    long lastId() {
        return nextId;
    }

    Course store(Producer producer, long id) {
        see(new Write(producer, PLACE, 1, ageMs, 1, null, true, end, epoch, null));
        append(producer.transactionalId() == null ? Type.PLAIN : Type.TRANSACTIONAL, producer, new long[] {2 * id + 1});
        return this;
    }

    Course append(Type type, Producer producer, long[] identities) {
        batches.add(new Batch(end, ++end, 1, epoch, producer.producerId(), type, nowMs, identities));
        return this;
    }

    Course refuse(Producer producer, long id) {
        Write write = new Write(producer, PLACE, 1, 0, 1, "NOT_ENOUGH_REPLICAS", true, -1, epoch, new byte[0]);
        refused.put(write, new long[] {2 * id + 1});
        return see(write);
    }

    /** The leader dies without that many records, or falls silent for that long. The next one leads 2 s later. */
    Course failOver(int truncated, long silentMs) {
        long backMs = nowMs + Math.max(silentMs, 2_000);
        absences.add(
                silentMs > 0
                        ? new Absence(leader, nowMs, backMs, nowMs, backMs, false)
                        : new Absence(leader, nowMs - 100, nowMs + 100, backMs - 100, backMs, true));
        seen.add(new Seen<>(leader, backMs, new Sighting.Leads(List.of())));
        batches.subList(batches.size() - truncated, batches.size()).clear();
        end -= truncated;
        leader++;
        epoch++;
        healedMs = nowMs + 2_000;
        return later(2_000).see(new Sighting.Leads(List.of(PLACE)));
    }

    /** Retention or the application deletes all records so far. */
    Course purge() {
        batches.clear();
        start = end;
        return this;
    }

    Course join(String group, long committed) {
        return see(new Sighting.Member("reader", "librdkafka", group))
                .see(new Sighting.Position("reader", group, PLACE, committed));
    }

    Course deliver(long from, long to) {
        return later(1).see(new Sighting.Delivery("reader", PLACE, from, to));
    }

    Course commit(long offset) {
        return later(1).see(new Sighting.Commit("reader", "books", PLACE, offset, 1, null));
    }

    WatchReport report() {
        later(10);
        return new Judge(
                        new Evidence(seen, absences, nowMs),
                        new Contents(Map.of(PLACE, new StoredLog(start, end, batches)), "key", refused),
                        new Scene(OptionalLong.of(healedMs), nowMs, stopped, Scene.USUAL_MAX_WAIT_MS))
                .report("pay");
    }

    List<String> findings() {
        return report().findings().stream()
                .map(finding -> finding.kind().key() + ": " + finding.words())
                .toList();
    }
}
