package io.tidemark.model.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.SnapshotCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The log stores digests (R7.120), so a release that computes another one for the same entries is outvoted during its
 * rolling upgrade. Never change a line of {@code digests.txt}: add new records at the end of the history.
 */
@Tag("core")
class StoredDigestsTest {
    private static final TopicId ORDERS = new TopicId(1, 2);
    private static final TopicId COPY = new TopicId(3, 4);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final Acl ACL = new Acl((byte) 2, "orders", (byte) 3, "User:ann", "*", (byte) 4, (byte) 3);
    private static final ScramUser USER = new ScramUser("ann", (byte) 1);

    /** Each record is one entry, whose index is its position. */
    private static List<MetadataRecord> history() {
        return Stream.of(brokersAndPartitions(), access(), disksAndTier(), copies(), removals())
                .flatMap(List::stream)
                .toList();
    }

    private static List<MetadataRecord> brokersAndPartitions() {
        ReplicaReport report = new ReplicaReport(2, FIRST, 3, 9, EpochHistory.of(0, 0, 3, 5), 7, true, true, true);
        return List.of(
                new MetadataRecord.LevelFinalized(MetadataLevel.STAMPS),
                broker(1, "east"),
                broker(2, "west"),
                new MetadataRecord.HistoryBegun(77),
                new MetadataRecord.LevelFinalized("group.version", 1),
                new MetadataRecord.BrokerUnfenced(1, 1),
                new MetadataRecord.ControllerPlaced(101, "east"),
                new MetadataRecord.ProducerIdsAllocated(1, 1, 1_000),
                new MetadataRecord.TopicCreated("orders", ORDERS),
                partition(FIRST),
                new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, ClusterImage.MIN_ISR_KEY, "2"),
                new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), RackSettings.MIN, "2"),
                new MetadataRecord.PartitionChanged(
                        FIRST,
                        2,
                        List.of(2),
                        List.of(1),
                        null,
                        null,
                        null,
                        null,
                        null,
                        Floor.known(5, 0, true),
                        null,
                        false,
                        new PlacementChoice(true, MoveReason.EVEN),
                        1),
                new MetadataRecord.PartitionChanged(
                        FIRST, -1, List.of(), List.of(1), List.of(1), null, null, null, null, null, List.of(report)),
                new MetadataRecord.PartitionChanged(
                        FIRST,
                        2,
                        List.of(2),
                        List.of(),
                        List.of(),
                        true,
                        null,
                        List.of(2),
                        List.of(1),
                        null,
                        List.of()),
                new MetadataRecord.LossNoted(FIRST, 5, 9, true),
                new MetadataRecord.LossNarrowed(FIRST, 6),
                new MetadataRecord.BrokerRetiring(1, true),
                new MetadataRecord.BrokerShuttingDown(1, 1),
                new MetadataRecord.BrokerFenced(1, 1));
    }

    private static List<MetadataRecord> access() {
        return List.of(
                new MetadataRecord.ClusterSecretSet(new Secret(new byte[] {1, 2, 3})),
                new MetadataRecord.AclCreated(new UUID(5, 6), ACL),
                new MetadataRecord.UserScramCredentialSet(
                        USER, new ScramKeys(new byte[] {1}, new byte[] {2}, new byte[] {3}, 4_096)),
                new MetadataRecord.ClientQuotaSet(
                        QuotaEntity.of(Map.of("user", "ann", "client-id", QuotaEntity.DEFAULT)),
                        "producer_byte_rate",
                        1.5));
    }

    private static List<MetadataRecord> disksAndTier() {
        return List.of(
                new MetadataRecord.DisksChanged(
                        2,
                        3,
                        "a",
                        List.of(
                                new DiskState("a", "/a", DiskState.Status.ONLINE, true, 100, 50, "boot"),
                                new DiskState("b", "/b", DiskState.Status.OFFLINE, false, 200, 70, ""))),
                new MetadataRecord.ReplicasPlaced(2, new Site("a", "b", 8), List.of(FIRST), false),
                new MetadataRecord.StoreIdSet("store"),
                new MetadataRecord.PointerCommitted(
                        FIRST, new TierPointer(1, "manifest", 2, 30, 14, 5, 6, 7, 8, new Settlement(10, 9), 11, 12)),
                new MetadataRecord.TierAdopted(FIRST),
                new MetadataRecord.TierEmptied(ORDERS));
    }

    private static List<MetadataRecord> copies() {
        Mirror.Settings settings =
                new Mirror.Settings("source", List.of("a.*", "b"), 5, 3, Map.of("k", "v", "l", "w"), true);
        return List.of(
                new MetadataRecord.BackupNoted(new LastBackup(10, 20, true, 10, 3, 4)),
                new MetadataRecord.TopicCreated("copy", COPY),
                partition(new PartitionId(COPY, 0)),
                new MetadataRecord.MirrorSet(
                        new Mirror("dr", 7, 2, settings, Mirror.Phase.SWITCHING, 9, "fence", List.of("x"))),
                new MetadataRecord.TopicMirrored(new MirroredTopic(
                        COPY,
                        "dr",
                        ORDERS,
                        11,
                        List.of(4L),
                        List.of(3L),
                        List.of(new MirroredTopic.Finding(0, 1, 2)),
                        List.of(6),
                        MirroredTopic.Matched.NONE)),
                new MetadataRecord.ModeSet(COPY, CopyState.Mode.COPIED, 4),
                new MetadataRecord.PartitionRewound(COPY, 0, 3),
                new MetadataRecord.SealOrdered(ORDERS, "ann", 2),
                new MetadataRecord.CopyEnded(COPY, 13),
                new MetadataRecord.TopicCreated(HiddenName.of(new TopicId(5, 6)), new TopicId(5, 6)),
                new MetadataRecord.RestoreBegun(new TopicId(5, 6), "key", "restored", 14, "ann"),
                new MetadataRecord.RestoreFinished(new TopicId(5, 6)));
    }

    private static List<MetadataRecord> removals() {
        return List.of(
                new MetadataRecord.LossesDismissed(ORDERS, 0, 99),
                new MetadataRecord.TopicHidden(ORDERS, 15, "ann", 16),
                new MetadataRecord.OffsetsSaved(ORDERS, List.of(new SavedOffset("billing", 0, 4, 1, "text", 17))),
                new MetadataRecord.TopicRestored(ORDERS, "again", 18),
                new MetadataRecord.OffsetsDropped(ORDERS),
                new MetadataRecord.TopicDeleted(ORDERS),
                new MetadataRecord.ErasureForgotten(ORDERS),
                new MetadataRecord.TopicDeleted(COPY),
                new MetadataRecord.MirrorRemoved("dr"),
                new MetadataRecord.AclRemoved(new UUID(5, 6), ACL),
                new MetadataRecord.UserScramCredentialRemoved(USER),
                new MetadataRecord.BrokerUnregistered(1, 1));
    }

    private static MetadataRecord broker(int id, String rack) {
        return new MetadataRecord.BrokerRegistered(
                id,
                MetadataRecord.BrokerRegistered.THIS_INDEX,
                "incarnation",
                List.of("a", "b"),
                List.of(new Endpoint("PLAINTEXT", "host", 9092)),
                rack,
                "boot",
                1,
                7,
                true,
                new FileDefaults(true, Map.of("retention.ms", "5", "segment.ms", "6")));
    }

    private static MetadataRecord partition(PartitionId id) {
        List<Integer> both = List.of(1, 2);
        List<Integer> none = List.of();
        return new MetadataRecord.PartitionCreated(
                new PartitionState(id, both, both, none, none, 1, 0, 0, false, none, none, Floor.NONE, List.of(), 1));
    }

    private static List<ClusterImage> images() {
        List<ClusterImage> images = new ArrayList<>();
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataRecord record : history()) {
            image = apply(image, images.size(), record);
            images.add(image);
        }
        return images;
    }

    private static ClusterImage apply(ClusterImage image, int index, MetadataRecord record) {
        MetadataEntry.Cause cause = new MetadataEntry.Cause("Test", -1, -1, "", "");
        return image.apply(
                index, new MetadataEntry(image.tip(), 1_000L + index, cause, List.of(record), new QuorumReply.Done()));
    }

    @Test
    void historyHasTheDigestsOfTheReleases() throws IOException {
        List<MetadataRecord> history = history();
        List<String> lines = new ArrayList<>();
        for (ClusterImage image : images()) {
            String kind = history.get(lines.size()).getClass().getSimpleName();
            lines.add(String.format("%016x %s", image.digest(), kind));
        }
        assertThat(lines).isEqualTo(Resources.readLines(Resources.getResource("levels/digests.txt"), UTF_8));
    }

    @Test
    void snapshotKeepsEachDigest() {
        for (ClusterImage image : images()) {
            assertThat(SnapshotCodec.decode(SnapshotCodec.encode(image)).digest())
                    .as("index %d", image.index())
                    .isEqualTo(image.digest());
        }
    }

    /** Changes each value of each record by itself. A node could otherwise hold other metadata without being noticed. */
    @Test
    void everyValueThatASnapshotStoresCountsInTheDigest() throws ReflectiveOperationException {
        List<MetadataRecord> history = history();
        List<ClusterImage> images = images();
        List<String> unnoticed = new ArrayList<>();
        int compared = 0;
        for (int index = 1; index < history.size(); index++) {
            ClusterImage original = images.get(index);
            for (Object variant : Variants.of(history.get(index))) {
                ClusterImage changed;
                try {
                    changed = apply(images.get(index - 1), index, (MetadataRecord) variant);
                } catch (RuntimeException refused) {
                    continue;
                }
                compared++;
                if (changed.digest() == original.digest()
                        && !Arrays.equals(SnapshotCodec.encode(changed), SnapshotCodec.encode(original))) {
                    unnoticed.add(variant.toString());
                }
            }
        }
        assertThat(unnoticed).isEmpty();
        assertThat(compared).isGreaterThan(150);
    }

    /** The status compares the digests of controllers at any level, also during the upgrade from 0.5. */
    @Test
    void belowTheLevelOfStampsTheEndsOfACopyDoNotCount() {
        ClusterImage image = apply(ClusterImage.EMPTY, 0, new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST));
        MirroredTopic topic = new MirroredTopic(COPY, "dr", ORDERS, 11, List.of());
        assertThat(apply(image, 1, new MetadataRecord.TopicMirrored(topic.withCaughtUp(11, List.of(4L))))
                        .digest())
                .isEqualTo(
                        apply(image, 1, new MetadataRecord.TopicMirrored(topic)).digest());
    }

    @Test
    void historyHasEveryKindOfRecord() {
        assertThat(history().stream().<Class<?>>map(Object::getClass))
                .containsAll(kinds(MetadataRecord.class).toList());
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(StoredDigestsTest::kinds)
                : Stream.of(type);
    }

    /** Digests hold the positions of these constants, so a new one belongs at the end. */
    @Test
    void digestedConstantsKeepTheirOrder() {
        assertThat(names(Floor.Kind.values())).startsWith("NONE", "UNKNOWN", "KNOWN");
        assertThat(names(MoveReason.values()))
                .startsWith("NONE", "REPAIR", "RETIRE", "DISK", "RACKS", "EVEN", "LEADERS");
        assertThat(names(CopyState.Mode.values())).startsWith("WRITABLE", "COPIED", "SEALED");
        assertThat(names(LeaderHistory.Basis.values())).startsWith("ISR", "ELR", "LONGER_LOG", "UNCLEAN");
        assertThat(names(ConfigResource.Type.values())).startsWith("TOPIC", "BROKER", "GROUP", "CLIENT_METRICS");
        assertThat(names(Mirror.Phase.values()))
                .startsWith("COPYING", "SWITCHING", "SWITCHED", "FORCED", "UNDOING", "HALTED");
        assertThat(names(DiskState.Status.values())).startsWith("ONLINE", "OFFLINE", "GIVEN_UP");
    }

    private static List<String> names(Enum<?>[] constants) {
        return Arrays.stream(constants).map(Enum::name).toList();
    }
}
