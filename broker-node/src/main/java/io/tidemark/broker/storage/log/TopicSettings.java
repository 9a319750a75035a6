package io.tidemark.broker.storage.log;

import io.tidemark.config.CleanerConfig;
import io.tidemark.config.CompressionLevels;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ThrottledReplicas;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.UnsetTimes;
import java.util.function.BiConsumer;
import org.apache.kafka.common.internals.Topic;

/**
 * The configuration of a topic as its partitions use it. Each value comes from the first of these places that has one:
 * the topic, the dynamic configuration of the broker, that of the cluster, and the configuration file of the broker.
 *
 * @param compression "producer", or the codec in which batches are stored
 * @param levels levels at which the broker compresses, if {@code compression} is a codec
 * @param logAppendTime true if the broker sets the timestamps of batches, not the producer
 * @param timestampBeforeMaxMs and {@code timestampAfterMaxMs}: how far the timestamp of a producer may be in the past
 *     and in the future, milliseconds
 * @param maxUnpackedBytes the largest allowed record of a compressed batch, decompressed
 * @param cleanupPolicy what happens to old records: delete, compact or both; if empty, they stay until a client deletes
 *     them
 * @param leaderThrottled and {@code followerThrottled}: partitions whose replication is throttled on this broker
 *     (R4.23)
 * @param unset among the defaults of a broker, the times that its file lacks
 */
public record TopicSettings(
        LogSettings log,
        String compression,
        CompressionLevels levels,
        boolean logAppendTime,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        int maxUnpackedBytes,
        String cleanupPolicy,
        ThrottledReplicas leaderThrottled,
        ThrottledReplicas followerThrottled,
        TierSettings tier,
        UnsetTimes unset) {

    /** The first release accepted a {@code segment.bytes} this small, and such a topic keeps its value. */
    private static final long LEAST_STORED_SEGMENT_BYTES = 14;

    /** G1.64: a coordinator loads the whole active segment, which is never compacted. */
    private static final long COORDINATORS_SEGMENT_BYTES = 4 << 20;

    /** Creates settings from the configuration file of a broker, which names no throttled replicas. */
    public TopicSettings(
            LogSettings log,
            String compression,
            CompressionLevels levels,
            boolean logAppendTime,
            long timestampBeforeMaxMs,
            long timestampAfterMaxMs,
            int maxUnpackedBytes,
            String cleanupPolicy) {
        this(
                log,
                compression,
                levels,
                logAppendTime,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                maxUnpackedBytes,
                cleanupPolicy,
                ThrottledReplicas.NONE,
                ThrottledReplicas.NONE,
                TierSettings.OFF,
                UnsetTimes.NONE);
    }

    public TopicSettings withTier(TierSettings other) {
        return with(other, unset);
    }

    public TopicSettings withUnset(UnsetTimes times) {
        return with(tier, times);
    }

    private TopicSettings with(TierSettings other, UnsetTimes times) {
        return new TopicSettings(
                log,
                compression,
                levels,
                logAppendTime,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                maxUnpackedBytes,
                cleanupPolicy,
                leaderThrottled,
                followerThrottled,
                other,
                times);
    }

    /** Kafka's defaults, with the log settings of the broker. */
    public static TopicSettings defaults(LogSettings log) {
        return new TopicSettings(
                log,
                BrokerDefaults.standard("compression.type"),
                CompressionLevels.DEFAULTS,
                BrokerDefaults.standard("message.timestamp.type").equals("LogAppendTime"),
                Long.parseLong(BrokerDefaults.standard("message.timestamp.before.max.ms")),
                Long.parseLong(BrokerDefaults.standard("message.timestamp.after.max.ms")),
                Integer.parseInt(BrokerDefaults.standard("max.decompressed.message.bytes")),
                BrokerDefaults.standard("cleanup.policy"));
    }

    /** Kafka's rule: a topic whose policy includes compact accepts only records with a key (R5.22). */
    public boolean compacted() {
        return cleanupPolicy.contains("compact");
    }

    /** True if the newest record of every key must stay, so that clients may not delete up to an offset (R3.26). */
    public boolean onlyCompacted() {
        return compacted() && !cleanupPolicy.contains("delete");
    }

    /**
     * The settings of {@code topic} on broker {@code brokerId}. A value that cannot be read is passed to {@code
     * unreadable}, and the default applies.
     */
    public static TopicSettings of(
            ClusterImage image,
            String topic,
            int brokerId,
            TopicSettings defaults,
            BiConsumer<String, String> unreadable) {
        Reader reader = new Reader(image, topic, brokerId, unreadable);
        // Q3.2: only the share coordinator knows which of its records it still needs.
        String cleanup = topic.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)
                ? ""
                : reader.text("cleanup.policy", defaults.cleanupPolicy());
        // Without delete, old records stay: all of them, or with compact the newest one of every key.
        boolean deletes = cleanup.contains("delete");
        long segmentBytes = reader.number(
                "segment.bytes",
                defaults.log().segments().bytes(),
                LEAST_STORED_SEGMENT_BYTES,
                BrokerDefaults.most("segment.bytes"));
        long segmentMs = reader.number("segment.ms", defaults.log().segments().ms());
        LogSettings.Compaction usual = defaults.log().compaction();
        LogSettings.Compaction compaction = new LogSettings.Compaction(
                reader.ratio("min.cleanable.dirty.ratio", usual.dirtyRatio()),
                reader.number("min.compaction.lag.ms", usual.minLagMs()),
                reader.number("max.compaction.lag.ms", usual.maxLagMs()),
                reader.number("delete.retention.ms", usual.deleteRetentionMs()),
                !Topic.isInternal(topic));
        if (Topic.isInternal(topic)) {
            segmentBytes = Math.min(segmentBytes, COORDINATORS_SEGMENT_BYTES);
        }
        if (cleanup.contains("compact")) {
            // G1.5: the active segment is never compacted.
            segmentMs = Math.min(segmentMs, compaction.maxLagMs());
        }
        long jitterMs =
                reader.number("segment.jitter.ms", defaults.log().segments().jitterMs());
        LogSettings log = defaults.log()
                .withCompaction(compaction)
                .withSegments(new LogSettings.Segments(
                        (int) reader.number("internal.segment.bytes", segmentBytes, 1, Integer.MAX_VALUE),
                        segmentMs,
                        Math.min(jitterMs, segmentMs)))
                .withMaxMessageBytes(
                        (int) reader.number("max.message.bytes", defaults.log().maxMessageBytes()))
                .withRetention(
                        deletes
                                ? reader.number(
                                        "retention.ms",
                                        defaults.log().retention().ms())
                                : -1,
                        deletes
                                ? Math.max(
                                        -1,
                                        reader.number(
                                                "retention.bytes",
                                                defaults.log().retention().bytes(),
                                                Long.MIN_VALUE,
                                                Long.MAX_VALUE))
                                : -1);
        long flushRecords =
                reader.number("flush.messages", defaults.log().disk().flush().records());
        boolean othersSync = "fsync".equals(image.brokerFiles().instead(brokerId, "log.durability"));
        log = log.withSynced(log.disk().synced() || othersSync || flushRecords == 1)
                .withFlush(new LogSettings.Flush(
                        log.disk().flush().bytes(),
                        flushRecords,
                        reader.number("flush.ms", defaults.log().disk().flush().ms())));
        LogSettings.IndexSpacing spacing = defaults.log().index();
        log = log.withIndexSpacing(
                (int) reader.number("index.interval.bytes", spacing.memoryBytes()), spacing.storedBytes());
        String expiration = BrokerKeys.value(image, brokerId, BrokerKeys.PRODUCER_EXPIRATION);
        if (expiration != null) {
            log = log.withProducerIdExpiration(Long.parseLong(expiration));
        }
        TierSettings tier = defaults.tier();
        if (Tiering.covers(image, topic)) {
            tier = reader.tier(tier).resolved(log, cleanup.contains("compact"));
            log = log.withSegments(tier.limit(log.segments()));
        }
        return new TopicSettings(
                log,
                reader.text("compression.type", defaults.compression()),
                new CompressionLevels(
                        (int) reader.number(
                                "compression.gzip.level", defaults.levels().gzip()),
                        (int) reader.number(
                                "compression.lz4.level", defaults.levels().lz4()),
                        (int) reader.number(
                                "compression.zstd.level", defaults.levels().zstd())),
                reader.text("message.timestamp.type", defaults.logAppendTime() ? "LogAppendTime" : "CreateTime")
                        .equals("LogAppendTime"),
                reader.number("message.timestamp.before.max.ms", defaults.timestampBeforeMaxMs()),
                reader.number("message.timestamp.after.max.ms", defaults.timestampAfterMaxMs()),
                (int) reader.number("max.decompressed.message.bytes", defaults.maxUnpackedBytes()),
                cleanup,
                ThrottledReplicas.of(image.topicConfig(topic, ThrottledReplicas.LEADER_KEY), brokerId),
                ThrottledReplicas.of(image.topicConfig(topic, ThrottledReplicas.FOLLOWER_KEY), brokerId),
                tier,
                Topic.isInternal(topic) ? UnsetTimes.NONE : defaults.unset().of(image, topic, brokerId, cleanup));
    }

    private record Reader(ClusterImage image, String topic, int brokerId, BiConsumer<String, String> unreadable) {
        String text(String key, String otherwise) {
            String value = image.topicConfig(topic, key, brokerId);
            return value == null ? otherwise : value;
        }

        TierSettings tier(TierSettings defaults) {
            return new TierSettings(
                    true,
                    Boolean.parseBoolean(text(Tiering.COPY_DISABLE, "")),
                    number("local.retention.ms", defaults.localRetentionMs()),
                    number("local.retention.bytes", defaults.localRetentionBytes()),
                    number("remote.copy.lag.ms", defaults.copyLagMs()),
                    number("remote.copy.lag.bytes", defaults.copyLagBytes()));
        }

        double ratio(String key, double otherwise) {
            String value = image.topicConfig(topic, key, brokerId);
            try {
                return value == null ? otherwise : CleanerConfig.ratio(value);
            } catch (IllegalArgumentException e) {
                unreadable.accept(key, value);
                return otherwise;
            }
        }

        /** Accepts the range that the table of keys gives. */
        long number(String key, long otherwise) {
            return number(key, otherwise, BrokerDefaults.least(key), BrokerDefaults.most(key));
        }

        long number(String key, long otherwise, long low, long high) {
            String value = image.topicConfig(topic, key, brokerId);
            if (value == null) {
                return otherwise;
            }
            try {
                long number = Long.parseLong(value);
                if (number >= low && number <= high) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a value out of range.
            }
            unreadable.accept(key, value);
            return otherwise;
        }
    }
}
