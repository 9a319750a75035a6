package io.tidemark.broker.net.mirror;

import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.MirrorSources;
import io.tidemark.broker.partition.MirroredPartition;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirrors;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Fetches for the mirrored partitions that one loop leads (M8). It hands each to the {@link SourceLeaders} of its mirror,
 * for as long as that mirror copies. Its one timer runs only while it has partitions. Called on the loop only.
 */
public final class SourceFetchers implements MirrorSources {
    /** The sizes limit the records of one partition and of one response; a single batch may exceed both. */
    public record Settings(int partitionMaxBytes, int responseMaxBytes, CopyLimits limits, LongSupplier wallClockMs) {}

    private static final long REVIEW_MS = 1_000;

    private final PartitionLoop loop;
    private final SourceLinks links;
    private final Supplier<ClusterImage> image;
    private final Settings settings;

    /** A value is null while the partition's mirror does not copy. */
    private final Map<MirroredPartition, SourcePartition> partitions = new LinkedHashMap<>();

    /** By the id of the mirror. */
    private final Map<Long, SourceLeaders> sources = new LinkedHashMap<>();

    private LoopServices.Timer nextReview;

    public SourceFetchers(PartitionLoop loop, SourceLinks links, Supplier<ClusterImage> image, Settings settings) {
        this.loop = loop;
        this.links = links;
        this.image = image;
        this.settings = settings;
    }

    @Override
    public void start(MirroredPartition partition) {
        assign(partition);
        if (nextReview == null) {
            nextReview = loop.at(loop.now().ms() + REVIEW_MS, this::review);
        }
    }

    /** Makes the partition fetch from the source that the image names for it, or from none. */
    private void assign(MirroredPartition partition) {
        Mirrors mirrors = image.get().mirrors();
        TopicId topic = partition.id().topicId();
        Mirror mirror = mirrors.of(topic);
        SourceLeaders source = mirror == null || !mirror.phase().fetches()
                ? null
                : sources.computeIfAbsent(mirror.id(), id -> new SourceLeaders(loop, links, mirror, settings));
        SourcePartition known = partitions.get(partition);
        if (known == null || known.source != source) {
            stop(partition);
            partitions.put(
                    partition,
                    source == null
                            ? null
                            : source.add(partition, mirrors.topic(topic).sourceId()));
        }
    }

    @Override
    public void stop(MirroredPartition partition) {
        SourcePartition known = partitions.remove(partition);
        if (known != null) {
            known.source.remove(known);
        }
    }

    @Override
    public void moved(MirroredPartition partition) {
        SourcePartition known = partitions.get(partition);
        if (known != null && known.fetch != null) {
            known.fetch.moved(known);
        }
    }

    @Override
    public long contactMs(MirroredPartition partition) {
        SourcePartition known = partitions.get(partition);
        return known == null || known.fetch == null ? Long.MIN_VALUE : known.fetch.contactMs(known);
    }

    /** Applies the image's mirrors, and the passing of time. Runs each second; call it also when a mirror has changed. */
    public void review() {
        if (nextReview != null) {
            nextReview.cancel();
        }
        nextReview = partitions.isEmpty() ? null : loop.at(loop.now().ms() + REVIEW_MS, this::review);
        List<MirroredPartition> all = List.copyOf(partitions.keySet());
        all.forEach(this::assign);
        sources.values().removeIf(SourceLeaders::closeIfUnused);
        for (Mirror mirror : image.get().mirrors().all()) {
            SourceLeaders source = sources.get(mirror.id());
            if (source != null) {
                source.review(mirror);
            }
        }
        all.forEach(MirroredPartition::review);
    }

    @Override
    public ClusterImage image() {
        return image.get();
    }

    @Override
    public long wallClockMs() {
        return settings.wallClockMs().getAsLong();
    }

    @Override
    public CopyLimits limits() {
        return settings.limits();
    }
}
