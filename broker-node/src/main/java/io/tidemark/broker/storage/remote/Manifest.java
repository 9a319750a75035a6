package io.tidemark.broker.storage.remote;

import com.google.common.collect.Streams;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Everything that the store has of a partition after one commit (H3). {@link ManifestEdit} makes the next one.
 *
 * @param leaderEpoch the writer's
 * @param writtenMs the writer's wall clock; no rule depends on it
 * @param start the remote start, which may lie inside the first object
 * @param end the remote end
 * @param pages the older objects, in the order of their offsets
 * @param objects the objects behind those of the pages
 * @param producers as they are at the end; whoever wants to change them takes a copy
 * @param epochs the leader epochs up to the end
 */
public record Manifest(
        RemoteName name,
        int leaderEpoch,
        long writtenMs,
        Topic topic,
        long start,
        long end,
        List<ManifestPage.Ref> pages,
        List<RemoteObject> objects,
        ProducerStates producers,
        EpochHistory epochs,
        Compacted compacted) {
    /**
     * Lets a restore create the topic if only the store has survived (W12).
     *
     * @param foreign true if the topic has batches of another cluster's producers (M21)
     */
    public record Topic(
            String name, int partitions, int replicationFactor, boolean foreign, Map<String, String> settings) {}

    public Manifest {
        pages = List.copyOf(pages);
        objects = List.copyOf(objects);
        List<TierSpan> all = new ArrayList<>(pages);
        all.addAll(objects);
        long first = all.isEmpty() ? end : all.get(0).first();
        Check.that(
                TierSpan.cover(all, first, end), "the objects of a manifest reach its end without a gap", first, end);
        Check.that(first <= start && start <= end, "the objects of a manifest have its start", first, start);
    }

    /** The size of the batches in all objects. */
    public long bytes() {
        return pages.stream().mapToLong(ManifestPage.Ref::bytes).sum()
                + objects.stream().mapToLong(RemoteObject::bytes).sum();
    }

    /** The time from which the age of the first object counts; -1 if there is none. */
    public long oldestMs() {
        if (!pages.isEmpty()) {
            return pages.get(0).oldestMs();
        }
        return objects.isEmpty() ? -1 : objects.get(0).agesFromMs();
    }

    /** The latest time from which the age of an object counts; -1 if there is none. */
    public long newestMs() {
        return LongStream.concat(
                        pages.stream().mapToLong(ManifestPage.Ref::newestMs),
                        objects.stream().mapToLong(RemoteObject::agesFromMs))
                .max()
                .orElse(-1);
    }

    /**
     * Returns {@link RemoteObject#arrivedMs}. If a clock far ahead has written that, it returns the time of the next object
     * that is not from the future, because objects are uploaded in order (G2.20).
     *
     * @param neighbours the objects of its page
     */
    public long arrivedMs(RemoteObject object, List<RemoteObject> neighbours, long nowMs) {
        if (object.arrivedMs() <= nowMs) {
            return object.arrivedMs();
        }
        return Streams.concat(
                        neighbours.stream()
                                .dropWhile(one -> one.first() < object.end())
                                .mapToLong(RemoteObject::agesFromMs),
                        pages.stream()
                                .dropWhile(one -> one.first() < object.end())
                                .mapToLong(ManifestPage.Ref::oldestMs),
                        objects.stream()
                                .dropWhile(one -> one.first() < object.end())
                                .mapToLong(RemoteObject::agesFromMs))
                .filter(ms -> ms <= nowMs)
                .findFirst()
                .orElse(object.arrivedMs());
    }

    /** The leader epoch of the last record; -1 if it is unknown. */
    public int lastEpoch() {
        return epochs.epochAt(end - 1);
    }

    /** Returns the pointer that commits this manifest. Its local start is not below the last round of compaction (H20). */
    public TierPointer pointer(long localStart) {
        long least = Math.max(start, compacted.firstDirty());
        return new TierPointer(
                name.commit(),
                name.toString(),
                start,
                end,
                Math.min(end, Math.max(least, localStart)),
                lastEpoch(),
                bytes(),
                oldestMs(),
                newestMs(),
                compacted.settlement(),
                compacted.completeFrom());
    }

    /** Returns all objects in the order of their offsets. Reads every page. */
    public List<RemoteObject> allObjects(ManifestPage.Source source) throws IOException {
        List<RemoteObject> all = new ArrayList<>();
        for (ManifestPage.Ref page : pages) {
            all.addAll(source.page(page).objects());
        }
        all.addAll(objects);
        return all;
    }

    public ByteBuffer write() {
        return FileFrame.write(name, out -> {
            out.writeInt(leaderEpoch);
            out.writeLong(writtenMs);
            FileFrame.writeText(out, topic.name);
            out.writeInt(topic.partitions);
            out.writeInt(topic.replicationFactor);
            out.writeBoolean(topic.foreign);
            FileFrame.writeList(out, new TreeMap<>(topic.settings).entrySet(), setting -> {
                FileFrame.writeText(out, setting.getKey());
                FileFrame.writeText(out, setting.getValue());
            });
            FileFrame.writeLongs(out, start, end);
            FileFrame.writeList(out, pages, page -> page.write(out));
            FileFrame.writeList(out, objects, object -> object.write(out));
            FileFrame.writeBytes(out, producers.toBytes());
            FileFrame.writeList(out, epochs.entries(), entry -> {
                out.writeInt(entry.epoch());
                out.writeLong(entry.offset());
            });
            compacted.write(out);
        });
    }

    public static Manifest read(RemoteName name, ByteBuffer bytes) throws IOException {
        return FileFrame.read(
                name,
                bytes,
                in -> new Manifest(
                        name,
                        in.getInt(),
                        in.getLong(),
                        new Topic(FileFrame.text(in), in.getInt(), in.getInt(), in.get() != 0, readSettings(in)),
                        in.getLong(),
                        in.getLong(),
                        FileFrame.list(in, ManifestPage.Ref::read),
                        FileFrame.list(in, RemoteObject::read),
                        readProducers(in),
                        EpochHistory.of(
                                FileFrame.list(in, entry -> new EpochAndOffset(entry.getInt(), entry.getLong()))),
                        Compacted.read(in)));
    }

    private static Map<String, String> readSettings(ByteBuffer in) {
        Map<String, String> settings = new TreeMap<>();
        FileFrame.list(in, pair -> Map.entry(FileFrame.text(pair), FileFrame.text(pair)))
                .forEach(pair -> settings.put(pair.getKey(), pair.getValue()));
        return settings;
    }

    private static ProducerStates readProducers(ByteBuffer in) {
        Optional<ProducerStates> producers = ProducerStates.fromBytes(FileFrame.bytes(in));
        Check.that(producers.isPresent(), "the producers can be read");
        return producers.get();
    }
}
