package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.config.CompressionLevels;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.UnsetTimes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For each key, the value of the topic overrides that of the broker. */
@Tag("core")
class TopicSettingsTest {
    private static final TopicSettings BROKER = new TopicSettings(
            LogSettings.DEFAULTS.withSegment(1 << 20, 1000).withRetention(7000, 700),
            "lz4",
            CompressionLevels.DEFAULTS,
            true,
            11,
            12,
            1000,
            "compact");

    @Test
    void brokerSettingsApplyWhereTheTopicHasNone() {
        TopicSettings settings = of(Map.of());
        assertThat(settings.logAppendTime()).isTrue();
        assertThat(settings.compression()).isEqualTo("lz4");
        assertThat(settings.timestampBeforeMaxMs()).isEqualTo(11);
        assertThat(settings.timestampAfterMaxMs()).isEqualTo(12);
        assertThat(settings.maxUnpackedBytes()).isEqualTo(1000);
        assertThat(settings.compacted()).isTrue();
        assertThat(settings.log().retention().ms()).as("compacted only").isEqualTo(-1);
        assertThat(settings.log().segments().bytes()).isEqualTo(1 << 20);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # policy, key, value; local retention in ms and bytes, lag in ms, segment.ms
            delete,  retention.ms,            7000,      7000,      700, 0,    7000
            delete,  local.retention.ms,      0,         0,         700, 0,    1000
            delete,  local.retention.bytes,   5,         7000,      5,   0,    7000
            delete,  remote.copy.lag.ms,      -1,        7000,      700, 7000, 7000
            delete,  remote.log.copy.disable, true,      -1,        -1,  -1,   9000
            compact, retention.ms,            7000,      86400000,  -1,  0,    9000
            compact, local.retention.ms,      100000000, 100000000, -1,  0,    9000
            compact, max.compaction.lag.ms,   2000,      2000,      -1,  0,    2000
            """)
    void tieredTopicGetsLimitsThatReferToNoOtherSetting(
            String policy, String key, String value, long ms, long bytes, long lagMs, long segmentMs) {
        TopicSettings settings =
                of(Map.of("remote.storage.enable", "true", "segment.ms", "9000", "cleanup.policy", policy, key, value));
        assertThat(settings.tier()).isEqualTo(new TierSettings(true, value.equals("true"), ms, bytes, lagMs, bytes));
        assertThat(settings.log().segments().ms()).isEqualTo(segmentMs);
    }

    @Test
    void localRetentionHasNoEffectWithoutTheTier() {
        assertThat(of(Map.of("segment.ms", "9000", "local.retention.ms", "1")))
                .isEqualTo(of(Map.of("segment.ms", "9000")));
    }

    @Test
    void topicSettingsOverrideTheBrokers() {
        TopicSettings settings = of(Map.of(
                "cleanup.policy", "delete",
                "message.timestamp.type", "CreateTime",
                "compression.type", "producer",
                "message.timestamp.after.max.ms", "5",
                "max.decompressed.message.bytes", "50",
                "segment.bytes", "2000000"));
        assertThat(settings.logAppendTime()).isFalse();
        assertThat(settings.compression()).isEqualTo("producer");
        assertThat(settings.timestampAfterMaxMs()).isEqualTo(5);
        assertThat(settings.maxUnpackedBytes()).isEqualTo(50);
        assertThat(settings.compacted()).isFalse();
        assertThat(settings.log().retention().ms()).as("the broker's").isEqualTo(7000);
        assertThat(settings.log().segments().bytes()).isEqualTo(2_000_000);
    }

    @Test
    void everySyncedRecordIsAPromiseThatLargerIntervalsDoNotWeaken() {
        assertThat(of(Map.of("flush.messages", "1")).log().disk().synced()).isTrue();
        TopicSettings often = of(Map.of("flush.messages", "100", "flush.ms", "7"));
        assertThat(often.log().disk().synced()).isFalse();
        assertThat(often.log().disk().flush()).isEqualTo(new LogSettings.Flush(64 << 20, 100, 7));
        TopicSettings synced = new TopicSettings(
                LogSettings.DEFAULTS.withSynced(true), "zstd", CompressionLevels.DEFAULTS, false, 1, 1, 1, "");
        assertThat(of(synced, Map.of("flush.messages", "100")).log().disk().synced())
                .as("log.durability=fsync")
                .isTrue();
    }

    /** G1.13, G1.64. */
    @ParameterizedTest
    @CsvSource({"__consumer_offsets, 4194304, false", "__transaction_state, 4194304, false", "t, 1073741824, true"})
    void coordinatorsHaveLittleToLoad(String topic, int segmentBytes, boolean keepsMarkers) {
        LogSettings log = TopicSettings.of(
                        ClusterImage.EMPTY, topic, 1, TopicSettings.defaults(LogSettings.DEFAULTS), (key, value) -> {})
                .log();
        assertThat(log.segments().bytes()).isEqualTo(segmentBytes);
        assertThat(log.compaction().keepsMarkers()).isEqualTo(keepsMarkers);
    }

    @Test
    void eachCodecHasItsLevel() {
        assertThat(of(Map.of("compression.zstd.level", "-5", "compression.gzip.level", "2"))
                        .levels())
                .isEqualTo(new CompressionLevels(2, 9, -5));
    }

    /** Kafka's rule: only a topic that is compacted and nothing else refuses to delete on request. */
    @Test
    void emptyCleanupPolicyKeepsAllRecordsButAllowsDeleteRecords() {
        TopicSettings settings = of(Map.of("cleanup.policy", "", "retention.ms", "5", "retention.bytes", "5"));
        assertThat(settings.log().retention().ms()).isEqualTo(-1);
        assertThat(settings.log().retention().bytes()).isEqualTo(-1);
        assertThat(settings.compacted()).isFalse();
        assertThat(settings.onlyCompacted()).isFalse();
        assertThat(of(Map.of("cleanup.policy", "compact")).onlyCompacted()).isTrue();
        assertThat(of(Map.of("cleanup.policy", "compact,delete")).onlyCompacted())
                .isFalse();
    }

    /** Kafka treats any negative size as no limit. */
    @Test
    void negativeRetentionSizeIsNoLimit() {
        assertThat(of(Map.of("cleanup.policy", "delete", "retention.bytes", "-5"))
                        .log()
                        .retention()
                        .bytes())
                .isEqualTo(-1);
    }

    @Test
    void internalSegmentBytesMayBeBelowKafkasLimit() {
        assertThat(of(Map.of("segment.bytes", "2000000", "internal.segment.bytes", "100"))
                        .log()
                        .segments()
                        .bytes())
                .isEqualTo(100);
    }

    @Test
    void segmentSizeThatTheFirstReleaseAcceptedStaysInForce() {
        assertThat(of(Map.of("segment.bytes", "14")).log().segments().bytes()).isEqualTo(14);
    }

    @Test
    void defaultsAreKafkas() {
        assertThat(TopicSettings.defaults(LogSettings.DEFAULTS))
                .isEqualTo(new TopicSettings(
                        LogSettings.DEFAULTS,
                        "producer",
                        CompressionLevels.DEFAULTS,
                        false,
                        Long.MAX_VALUE,
                        3_600_000,
                        Integer.MAX_VALUE - 8,
                        "delete"));
    }

    /** G2.2 */
    @Test
    void segmentsEndAtDifferentAges(@TempDir Path root) {
        LogSettings settings =
                of(Map.of("segment.ms", "1000", "segment.jitter.ms", "400")).log();
        Set<Long> ages = new TreeSet<>();
        for (int i = 0; i < 50; i++) {
            Segment segment = new Segment(new RealDisk(), root, 10L * i, 100);
            segment.firstTimestamp = 0;
            RollRule rule = new RollRule(LogRig.ID, segment);
            long age = 0;
            while (!rule.tooLate(age, segment, settings.segments())) {
                age++;
            }
            ages.add(age);
        }
        assertThat(ages).hasSizeGreaterThan(30).allMatch(age -> age > 600 && age <= 1001);
    }

    @Test
    void denserIndexReadsLessToFindABatch(@TempDir Path root) throws IOException {
        List<Long> read = new ArrayList<>();
        for (String interval : List.of("100", "1000000")) {
            LogSettings settings = of(Map.of("index.interval.bytes", interval)).log();
            try (LogRig rig = LogRig.created(root.resolve(interval), settings)) {
                for (int i = 0; i < 300; i++) {
                    rig.append(1, 1);
                }
                long before = rig.disk.bytesRead;
                rig.readSlice(250, Long.MAX_VALUE, 1, true).slice().release();
                read.add(rig.disk.bytesRead - before);
            }
        }
        assertThat(read.get(0)).isLessThan(read.get(1));
    }

    @Test
    void producerExpirationComesFromBrokerThenCluster() {
        String key = "producer.id.expiration.ms";
        MetadataRecord own = new MetadataRecord.ConfigSet(ConfigResource.broker(1), key, "5");
        MetadataRecord others = new MetadataRecord.ConfigSet(ConfigResource.broker(2), key, "6");
        MetadataRecord clusters = new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, key, "7");
        assertThat(of(Map.of()).log().producerIdExpirationMs())
                .isEqualTo(BROKER.log().producerIdExpirationMs());
        assertThat(of(Map.of(), clusters, others).log().producerIdExpirationMs())
                .isEqualTo(7);
        assertThat(of(Map.of(), clusters, own).log().producerIdExpirationMs()).isEqualTo(5);
    }

    @Test
    void brokerConfigurationOverridesTheClustersAndTheFile() {
        MetadataRecord own = new MetadataRecord.ConfigSet(ConfigResource.broker(1), "message.max.bytes", "5000");
        MetadataRecord others = new MetadataRecord.ConfigSet(ConfigResource.broker(2), "message.max.bytes", "6000");
        MetadataRecord cluster =
                new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, "message.max.bytes", "7000");
        assertThat(of(Map.of(), cluster).log().maxMessageBytes()).isEqualTo(7000);
        assertThat(of(Map.of(), cluster, own, others).log().maxMessageBytes()).isEqualTo(5000);
        assertThat(of(Map.of("max.message.bytes", "4000"), cluster, own).log().maxMessageBytes())
                .isEqualTo(4000);
    }

    /** G2.20: a time is set wherever it is set, also to its standard value. */
    @Test
    void aTimeIsUnsetOnlyIfNoPlaceSetsIt() {
        TopicSettings bare = BROKER.withUnset(UnsetTimes.in(Map.of()));
        Map<String, String> both = Map.of("cleanup.policy", "compact,delete");
        assertThat(of(bare, both).unset()).isEqualTo(new UnsetTimes(true, true));
        assertThat(of(bare, Map.of("cleanup.policy", "delete", "retention.ms", "604800000"))
                        .unset())
                .isEqualTo(UnsetTimes.NONE);
        assertThat(of(bare, Map.of("delete.retention.ms", "86400000")).unset()).isEqualTo(UnsetTimes.NONE);
        for (ConfigResource brokers : List.of(ConfigResource.CLUSTER_DEFAULT, ConfigResource.broker(1))) {
            assertThat(of(bare, both, new MetadataRecord.ConfigSet(brokers, "log.retention.ms", "604800000"))
                            .unset())
                    .isEqualTo(new UnsetTimes(false, true));
        }
        assertThat(of(BROKER.withUnset(UnsetTimes.in(Map.of("delete.retention.ms", "86400000"))), both)
                        .unset())
                .isEqualTo(new UnsetTimes(true, false));
    }

    @ParameterizedTest
    @CsvSource({"true, 604800000, true", "true, 604800001, false", "false, 604800000, true"})
    void theStandardRetentionThatProtectionHasWrittenCountsAsUnset(String protection, String pinned, boolean unset) {
        Map<String, String> topic = Map.of(
                "cleanup.policy",
                "delete",
                "retention.bytes",
                "-1",
                "deletion.protection",
                protection,
                "retention.ms",
                pinned);
        assertThat(of(BROKER.withUnset(UnsetTimes.in(Map.of())), topic).unset().retention())
                .isEqualTo(unset);
    }

    @ParameterizedTest
    @CsvSource({"604800000, 604800000, true", "604800000, -1, true", "604800000, 60000, false", "60000, -1, false"})
    void aCopyGetsTheStandardRetentionOnlyIfItsClusterKeepsLess(String former, String here, boolean unset) {
        assertThat(UnsetTimes.staysUnset("retention.ms", former, here)).isEqualTo(unset);
    }

    private static TopicSettings of(Map<String, String> configs, MetadataRecord... more) {
        return of(BROKER, configs, more);
    }

    private static TopicSettings of(TopicSettings broker, Map<String, String> configs, MetadataRecord... more) {
        List<MetadataRecord> records = new ArrayList<>(List.of(more));
        records.add(new MetadataRecord.TopicCreated("t", new TopicId(1, 1)));
        configs.forEach(
                (key, value) -> records.add(new MetadataRecord.ConfigSet(ConfigResource.topic("t"), key, value)));
        MetadataEntry.Cause cause = new MetadataEntry.Cause("test", -1, -1, "", "");
        ClusterImage image = ClusterImage.EMPTY.apply(
                0, new MetadataEntry(ClusterImage.EMPTY.tip(), 1, cause, records, new QuorumReply.Done()));
        return TopicSettings.of(image, "t", 1, broker, (key, value) -> {
            throw new AssertionError(key + " = " + value);
        });
    }
}
