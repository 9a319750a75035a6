package io.tidemark.quorum.inspect;

import com.google.common.collect.Iterables;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.RawEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Gives the console the cluster's image at a past index or time. It caches the stretches of the metadata log that were
 * used last, each with the image before it, so that a step through the history applies a thousand entries at most.
 * Neighbouring images share their structure. A keyframe is a snapshot. Not thread-safe.
 */
public final class HistoryWindow {
    private static final int STRETCH_ENTRIES = 1_000;
    private static final int STRETCH_RECORDS = 5_000;

    // Estimates of the heap that a kept entry takes beside its bytes, and that a partition takes in an image.
    private static final int ENTRY_BYTES = 80;
    private static final int PARTITION_BYTES = 400;

    /** The entries from {@code first} to {@code last}, without those of Ratis. */
    static final class Stretch {
        final long first;
        final ClusterImage before;
        long last;
        private ClusterImage after;
        private final List<RawEntry> entries = new ArrayList<>();
        private final Outage.Watch watch = new Outage.Watch();

        /** By the index of the entry that ends each. */
        final NavigableMap<Long, Outage> outages = new TreeMap<>();

        private long bytes;
        private int records;
        private long partitions;
        /** The window's count of uses when this stretch was last used; the lowest is evicted first. */
        private long used;

        private Stretch(long first, ClusterImage before) {
            this.first = first;
            this.last = first - 1;
            this.before = before;
            this.after = before;
        }

        private void add(RawEntry raw) {
            long beforeMs = after.timestampMs();
            if (raw.isMetadata()) {
                MetadataEntry entry = RecordCodec.decode(raw.data());
                after = after.apply(raw.index(), entry);
                entries.add(raw);
                records += entry.records().size();
                bytes += raw.data().length + ENTRY_BYTES;
            }
            watch.meet(raw, beforeMs, after.timestampMs()).ifPresent(outage -> outages.put(raw.index(), outage));
            last = raw.index();
        }

        /** False in an idle cluster, whose entries only mark the time. */
        boolean hasRecords() {
            return records > 0 || !outages.isEmpty();
        }

        private boolean full() {
            return entries.size() >= STRETCH_ENTRIES || records >= STRETCH_RECORDS;
        }
    }

    private final MetadataSource source;
    private final long mostBytes;
    private final NavigableMap<Long, Stretch> stretches = new TreeMap<>();
    private final Map<Long, Long> keyframeTimes = new HashMap<>();
    private long uses;
    private List<Long> knownKeyframes;
    private long begins;
    /** The stretch whose entries are decoded in {@link #steps}; null before the first. */
    private Stretch replayed;

    private List<Timeline.Step> steps = List.of();

    /** @param mostBytes of heap; one stretch is kept even if its image is larger */
    public HistoryWindow(MetadataSource source, long mostBytes) {
        this.source = source;
        this.mostBytes = mostBytes;
    }

    /** Returns the first index with a known state; -1 if the log is complete. */
    public long begins() throws IOException {
        List<Long> keyframes =
                source.keyframes().stream().map(MetadataSource.Keyframe::index).toList();
        if (!keyframes.equals(knownKeyframes)) {
            begins = new Timeline(source, finding -> {}).begins();
            knownKeyframes = keyframes;
            keyframeTimes.keySet().retainAll(keyframes);
        }
        return begins;
    }

    /** Returns the state after that entry; null if it is unknown. */
    public ClusterImage at(long index) throws IOException {
        Stretch stretch = index <= begins() ? null : holding(index);
        if (stretch == null) {
            MetadataSource.Keyframe keyframe = keyframeBefore(index + 1);
            return index == -1
                    ? ClusterImage.EMPTY
                    : keyframe != null && keyframe.index() == index ? keyframe.load() : null;
        }
        return within(stretch, index);
    }

    /** Returns the outage in which that time lies. {@code index} is the result of {@link #indexAt} for it. */
    public Optional<Outage> outageAt(long timeMs, long index) throws IOException {
        return Optional.ofNullable(holding(index + 1))
                .flatMap(stretch -> stretch.outages.values().stream()
                        .filter(one -> one.covers(timeMs))
                        .findFirst());
    }

    /** Returns the state before an entry that {@link EventSearch} has just found. */
    public ClusterImage before(long index) {
        return within(floor(index), index - 1);
    }

    private ClusterImage within(Stretch stretch, long index) {
        return steps(stretch).stream()
                .takeWhile(step -> step.raw().index() <= index)
                .map(Timeline.Step::after)
                .reduce(stretch.before, (earlier, later) -> later);
    }

    /** Returns the last entry up to that time, or {@link #begins}. In a gap, that is the first missing entry. */
    public long indexAt(long timeMs) throws IOException {
        Stretch found = stretches.descendingMap().values().stream()
                .filter(stretch -> stretch.before.timestampMs() <= timeMs)
                .findFirst()
                .orElse(null);
        if (found == null || found.after.timestampMs() <= timeMs) {
            long known = Math.max(keyframeAt(timeMs), found == null ? -1 : found.last);
            found = known >= source.committed()
                    ? null
                    : load(known + 1, stretch -> stretch.after.timestampMs() > timeMs);
            if (found == null || found.after.timestampMs() <= timeMs) {
                long last = found == null ? known : Math.max(known, found.last);
                ClusterImage state = at(last);
                return last >= source.committed() || state != null && state.timestampMs() >= timeMs ? last : last + 1;
            }
        }
        return steps(found).stream()
                .takeWhile(step -> step.after().timestampMs() <= timeMs)
                .mapToLong(step -> step.raw().index())
                .max()
                .orElse(found.first - 1);
    }

    private long keyframeAt(long timeMs) throws IOException {
        List<MetadataSource.Keyframe> keyframes = source.keyframes();
        long found = begins();
        for (int low = 0, high = keyframes.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            MetadataSource.Keyframe keyframe = keyframes.get(middle);
            if (!keyframeTimes.containsKey(keyframe.index())) {
                ClusterImage image = keyframe.load();
                keyframeTimes.put(keyframe.index(), image == null ? Long.MAX_VALUE : image.timestampMs());
            }
            if (keyframeTimes.get(keyframe.index()) <= timeMs) {
                found = keyframe.index();
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    /** Returns null if the entry, or the state before it, is missing. */
    Stretch holding(long index) throws IOException {
        Stretch found = floor(index);
        if (found == null || found.last < index) {
            found = index > source.committed() ? null : load(index, stretch -> stretch.last >= index);
        }
        return found == null || found.last < index ? null : found;
    }

    /** Returns the next index to try on either side of a gap. Called when {@link #holding} has just missed this one. */
    long across(long index, boolean forward) throws IOException {
        if (forward) {
            return source.keyframes().stream()
                    .mapToLong(keyframe -> keyframe.index() + 1)
                    .filter(next -> next > index)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }
        MetadataSource.Keyframe keyframe = keyframeBefore(index);
        return Math.max(keyframe == null ? -1 : keyframe.index(), floor(index) == null ? -1 : floor(index).last);
    }

    long ends() throws IOException {
        return source.committed();
    }

    List<Timeline.Step> steps(Stretch stretch) {
        stretch.used = ++uses;
        if (stretch != replayed || steps.size() != stretch.entries.size()) {
            steps = new ArrayList<>();
            ClusterImage image = stretch.before;
            for (RawEntry raw : stretch.entries) {
                MetadataEntry entry = RecordCodec.decode(raw.data());
                Timeline.Step step = new Timeline.Step(raw, entry, image, image.apply(raw.index(), entry));
                steps.add(step);
                image = step.after();
            }
            replayed = stretch;
        }
        return steps;
    }

    private Stretch floor(long index) {
        Map.Entry<Long, Stretch> floor = stretches.floorEntry(index);
        return floor == null ? null : floor.getValue();
    }

    private MetadataSource.Keyframe keyframeBefore(long index) throws IOException {
        return Iterables.getLast(Iterables.filter(source.keyframes(), keyframe -> keyframe.index() < index), null);
    }

    /**
     * Folds from the nearest image before that index up to a stretch that is enough, or to a gap. Returns the last one.
     */
    private Stretch load(long index, Predicate<Stretch> enough) throws IOException {
        Stretch[] open = {start(index)};
        if (open[0] == null) {
            return null;
        }
        Long kept = stretches.ceilingKey(index);
        source.read(open[0].last + 1, kept == null ? Long.MAX_VALUE : kept - 1, raw -> {
            if (raw.index() != open[0].last + 1) {
                return false;
            }
            if (open[0].full()) {
                keep(open[0]);
                open[0] = new Stretch(raw.index(), open[0].after);
            }
            open[0].add(raw);
            return !(open[0].full() && enough.test(open[0]));
        });
        return open[0].last < open[0].first ? floor(index) : keep(open[0]);
    }

    private Stretch start(long index) throws IOException {
        Stretch floor = floor(index - 1);
        for (MetadataSource.Keyframe keyframe = keyframeBefore(index);
                keyframe != null && (floor == null || floor.last < keyframe.index());
                keyframe = keyframeBefore(keyframe.index())) {
            ClusterImage image = keyframe.load();
            if (image != null) {
                return new Stretch(keyframe.index() + 1, image);
            }
        }
        return floor == null && begins() < 0 ? new Stretch(0, ClusterImage.EMPTY) : floor;
    }

    private Stretch keep(Stretch stretch) {
        stretch.used = ++uses;
        stretch.partitions = stretch.after.topics().values().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        stretches.put(stretch.first, stretch);
        while (stretches.size() > 1 && bytes() > mostBytes) {
            stretches.remove(Collections.min(stretches.values(), Comparator.comparingLong(kept -> kept.used)).first);
        }
        return stretch;
    }

    /** Estimates the heap of all stretches. One that does not continue its neighbour's image shares nothing with it. */
    long bytes() {
        long sum = 0;
        ClusterImage neighbour = null;
        for (Stretch stretch : stretches.values()) {
            long own = Math.min(stretch.records, stretch.partitions)
                    + (stretch.before == neighbour ? 0 : stretch.partitions);
            sum += stretch.bytes + own * PARTITION_BYTES;
            neighbour = stretch.after;
        }
        return sum;
    }
}
