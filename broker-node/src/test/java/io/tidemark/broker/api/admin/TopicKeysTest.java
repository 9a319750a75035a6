package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.TopicKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each of Kafka's topic keys has an effect that a test shows, or a reason for having none. */
@Tag("core")
class TopicKeysTest {
    private static final Set<String> KAFKAS =
            new TreeSet<>(LogConfig.configKeys().keySet());

    /** The test that shows the effect of each key. */
    private static final Map<String, String> SHOWN_BY = Map.ofEntries(
            Map.entry("cleanup.policy", "TopicKeyEffectsTest#compactedTopicRefusesRecordsWithoutKey"),
            Map.entry("compression.gzip.level", "StoredBatchTest#higherLevelStoresASmallerBatch"),
            Map.entry("compression.lz4.level", "StoredBatchTest#higherLevelStoresASmallerBatch"),
            Map.entry("compression.type", "StoredBatchTest#sizeLimitAppliesToTheStoredBatch"),
            Map.entry("compression.zstd.level", "StoredBatchTest#higherLevelStoresASmallerBatch"),
            Map.entry("delete.retention.ms", "CompactedPartitionTest#tombstoneOfASilentTopicGoesAfterItsRetention"),
            Map.entry("errors.deadletterqueue.group.enable", "QueueTest#q6_6_deadLettersWaitUntilTheirTopicTakesThem"),
            Map.entry("flush.messages", "HandDrivenLoopTest#recordsAndTimeStartASyncInTheBackground"),
            Map.entry("flush.ms", "HandDrivenLoopTest#recordsAndTimeStartASyncInTheBackground"),
            Map.entry("follower.replication.throttled.replicas", "ReassignmentTest#partitionMovesWithEveryRecord"),
            Map.entry("index.interval.bytes", "TopicSettingsTest#denserIndexReadsLessToFindABatch"),
            Map.entry("internal.segment.bytes", "TopicKeyEffectsTest#segmentEndsAtItsSizeOrAge"),
            Map.entry("leader.replication.throttled.replicas", "ReassignmentTest#partitionMovesWithEveryRecord"),
            Map.entry("local.retention.bytes", "TierKeysTest#uploadedSegmentsLeaveTheDiskForTheirSizeOrAge"),
            Map.entry("local.retention.ms", "TierKeysTest#uploadedSegmentsLeaveTheDiskForTheirSizeOrAge"),
            Map.entry("max.decompressed.message.bytes", "TopicKeyEffectsTest#largeRecordOfACompressedBatchIsRefused"),
            Map.entry("max.message.bytes", "StoredBatchTest#sizeLimitAppliesToTheStoredBatch"),
            Map.entry("message.timestamp.after.max.ms", "TopicKeyEffectsTest#timestampsFarFromTheClockAreRefused"),
            Map.entry("message.timestamp.before.max.ms", "TopicKeyEffectsTest#timestampsFarFromTheClockAreRefused"),
            Map.entry("message.timestamp.type", "StoredBatchTest#repeatedBatchIsAcknowledgedWithItsFirstAppendTime"),
            Map.entry("max.compaction.lag.ms", "CompactedPartitionTest#maximumLagRollsAndCompactsASilentTopic"),
            Map.entry("min.cleanable.dirty.ratio", "CompactedPartitionTest#roundWaitsForTheDirtyRatio"),
            Map.entry("min.compaction.lag.ms", "CompactedPartitionTest#youngRecordsWaitForTheMinimumLag"),
            Map.entry("min.insync.replicas", "HealthPortTest#stateOfAPartitionIsExplained"),
            Map.entry("remote.copy.lag.bytes", "TierKeysTest#uploadsWaitForALagOrAreStopped"),
            Map.entry("remote.copy.lag.ms", "TierKeysTest#uploadsWaitForALagOrAreStopped"),
            Map.entry("remote.log.copy.disable", "TierKeysTest#uploadsWaitForALagOrAreStopped"),
            Map.entry(
                    "remote.log.delete.on.disable",
                    "TierKeysTest#turningTheTierOffNeedsConsentAndKeepsTheLocalRecords"),
            Map.entry("remote.storage.enable", "TierKeysTest#turningTheTierOffNeedsConsentAndKeepsTheLocalRecords"),
            Map.entry("retention.bytes", "TopicKeyEffectsTest#oldSegmentsAreDeletedForTheirSizeOrAge"),
            Map.entry("retention.ms", "TopicKeyEffectsTest#oldSegmentsAreDeletedForTheirSizeOrAge"),
            Map.entry("segment.bytes", "TopicKeyEffectsTest#segmentEndsAtItsSizeOrAge"),
            Map.entry("segment.jitter.ms", "TopicSettingsTest#segmentsEndAtDifferentAges"),
            Map.entry("segment.ms", "TopicKeyEffectsTest#segmentEndsAtItsSizeOrAge"),
            Map.entry("unclean.leader.election.enable", "ConfigChangesTest#newlyAllowedUncleanElectionsAreHeldAtOnce"));

    @Test
    void aKeyHasAnEffectOrAReason() {
        assertThat(KAFKAS)
                .allSatisfy(key -> assertThat(TopicKeys.documentation(key))
                        .as("%s: a key without a test of its effect has none, and says why", key)
                        .matches(text -> text.startsWith("No effect") != SHOWN_BY.containsKey(key)));
        assertThat(KAFKAS).containsAll(SHOWN_BY.keySet());
    }

    @Test
    void testsOfTheEffectsExistAndNameTheirKeys() throws IOException {
        Map<String, Path> sources = new HashMap<>();
        for (String module : List.of("metadata-quorum", "broker-node")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "test", "java"))) {
                files.forEach(file -> sources.put(file.getFileName().toString().replace(".java", ""), file));
            }
        }
        for (Map.Entry<String, String> shown : SHOWN_BY.entrySet()) {
            String[] test = shown.getValue().split("#", -1);
            assertThat(sources).containsKey(test[0]);
            assertThat(Files.readString(sources.get(test[0])))
                    .as(shown.getValue())
                    .contains(" void " + test[1] + "(", shown.getKey());
        }
    }
}
