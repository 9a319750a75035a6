package io.tidemark.model.metadata;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * Computes 64-bit digests of single values. The digest of an image is their sum, so the order of changes does not
 * matter. The log stores digests ({@link Stamp}), so a value must keep its digest in all later releases: a new field
 * may count only where it differs from its default.
 */
final class StateDigest {
    /** The size of the single numbers and flags of a partition. */
    private static final int PARTITION_BYTES = 3 * Long.BYTES + 7 * Integer.BYTES + 2;

    private StateDigest() {}

    static long of(BrokerState broker) {
        Hasher hasher = start('B')
                .putInt(broker.id())
                .putLong(broker.epoch())
                .putBoolean(broker.fenced())
                .putLong(broker.shutdownIndex())
                .putInt(broker.minLevel())
                .putInt(broker.maxLevel());
        put(hasher, broker.incarnationId());
        broker.directoryIds().forEach(directory -> put(hasher, directory));
        broker.endpoints().forEach(endpoint -> {
            put(hasher, endpoint.listener());
            put(hasher, endpoint.host());
            hasher.putInt(endpoint.port());
        });
        put(hasher, broker.rack());
        put(hasher, broker.bootEvidence());
        if (broker.fileDefaults().known()) {
            hasher.putBoolean(true);
            broker.fileDefaults().values().forEach((key, value) -> {
                put(hasher, key);
                put(hasher, value);
            });
        }
        return hasher.hash().asLong();
    }

    static long ofTopic(TopicState topic) {
        Hasher hasher = start('T').putLong(topic.id().high()).putLong(topic.id().low());
        put(hasher, topic.name());
        return hasher.hash().asLong();
    }

    static long of(PartitionState partition) {
        List<List<Integer>> lists = List.of(
                partition.replicas(),
                partition.isr(),
                partition.elr(),
                partition.lastKnownElr(),
                partition.adding(),
                partition.removing());
        int ints = lists.size();
        for (List<Integer> ids : lists) {
            ints += ids.size();
        }
        // A failover digests every partition twice, and the hasher takes one array much faster than many numbers.
        ByteBuffer bytes = ByteBuffer.allocate(PARTITION_BYTES + ints * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(partition.id().topicId().high())
                .putLong(partition.id().topicId().low())
                .putInt(partition.id().partition())
                .putInt(partition.leader())
                .putInt(partition.leaderEpoch())
                .putInt(partition.partitionEpoch())
                .put((byte) (partition.recovering() ? 1 : 0))
                .putInt(partition.minIsr())
                .putInt(partition.floor().kind().ordinal())
                .putLong(partition.floor().offset())
                .putInt(partition.floor().epoch())
                .put((byte) (partition.floor().exact() ? 1 : 0));
        for (List<Integer> ids : lists) {
            bytes.putInt(ids.size());
            for (int i = 0; i < ids.size(); i++) {
                bytes.putInt(ids.get(i));
            }
        }
        Hasher hasher = start('P').putBytes(bytes.flip());
        partition.unproven().forEach(report -> put(hasher, report));
        if (partition.placing().pinned() || partition.placing().moving()) {
            hasher.putBoolean(partition.placing().pinned())
                    .putInt(partition.placing().move().ordinal());
        }
        if (partition.placing().grows()) {
            hasher.putChar('G');
        }
        CopyState copy = partition.copy();
        if (!copy.isNone()) {
            hasher.putByte((byte) copy.mode().ordinal())
                    .putInt(copy.firstOwnEpoch())
                    .putLong(copy.retentionFromMs())
                    .putBoolean(copy.foreign());
        }
        if (copy.mirrored()) {
            hasher.putInt(copy.rewoundEpoch()).putLong(copy.cutAt()).putLong(copy.countedIds());
        }
        RackRule rule = partition.racks();
        if (rule.configured() != 1) {
            hasher.putChar('r')
                    .putInt(rule.configured())
                    .putInt(rule.waivedTo())
                    .putLong(rule.waivedMs());
            partition.replicas().forEach(replica -> put(hasher, rule.racks().getOrDefault(replica, "")));
        }
        if (partition.history().uncommittedFrom() >= 0) {
            hasher.putInt(partition.history().uncommittedFrom());
        }
        if (partition.history().earlierLoss() >= 0 || partition.history().earlierUnclean() >= 0) {
            hasher.putInt(~partition.history().earlierLoss())
                    .putInt(partition.history().earlierUnclean());
        }
        List<LeaderHistory.Election> elections = partition.history().elections();
        ByteBuffer elected =
                ByteBuffer.allocate(3 * Integer.BYTES * elections.size()).order(ByteOrder.LITTLE_ENDIAN);
        for (LeaderHistory.Election election : elections) {
            elected.putInt(election.epoch())
                    .putInt(election.leader())
                    .putInt(election.basis().ordinal());
        }
        return hasher.putBytes(elected.flip()).hash().asLong();
    }

    static long of(ConfigResource resource, String key, String value) {
        Hasher hasher = start('C').putInt(resource.type().ordinal());
        put(hasher, resource.name());
        put(hasher, key);
        put(hasher, value);
        return hasher.hash().asLong();
    }

    /** Like the next three methods, returns 0 for null. */
    static long of(Mirror mirror) {
        if (mirror == null) {
            return 0;
        }
        Mirror.Settings settings = mirror.settings();
        return ofTexts(
                'm',
                mirror.name(),
                mirror.id(),
                mirror.version(),
                mirror.phase().ordinal(),
                mirror.sinceMs(),
                mirror.fence(),
                mirror.dropped(),
                settings.sourceClusterId(),
                settings.patterns(),
                settings.rate(),
                settings.replicationFactor(),
                settings.configs(),
                settings.acls());
    }

    static long of(MirroredTopic topic) {
        return topic == null
                ? 0
                : ofTexts(
                                't',
                                topic.id(),
                                topic.mirror(),
                                topic.sourceId(),
                                topic.caughtUpMs(),
                                topic.forks(),
                                topic.findings().stream()
                                        .map(one ->
                                                List.of((long) one.partition(), one.lostOffsets(), one.divergedAt()))
                                        .toList())
                        + (topic.takeoverEpochs().isEmpty() ? 0 : ofTexts('t', topic.id(), topic.takeoverEpochs()))
                        + (topic.matched().equals(MirroredTopic.Matched.NONE)
                                ? 0
                                : ofTexts(
                                        't',
                                        topic.id(),
                                        topic.matched().replicas(),
                                        topic.matched().minIsr()));
    }

    static long ofEnds(MirroredTopic topic) {
        return topic == null || topic.caughtUpEnds().isEmpty() ? 0 : ofTexts('u', topic.id(), topic.caughtUpEnds());
    }

    static long of(MetadataRecord.SealOrdered seal) {
        return seal == null ? 0 : ofTexts('s', seal.topicId(), seal.by(), seal.version());
    }

    /** 0 without a pointer. */
    static long of(PartitionId id, TierPointer pointer) {
        if (pointer == null) {
            return 0;
        }
        Hasher hasher = start('H')
                .putLong(id.topicId().high())
                .putLong(id.topicId().low())
                .putInt(id.partition())
                .putLong(pointer.number())
                .putLong(pointer.remoteStart())
                .putLong(pointer.remoteEnd())
                .putLong(pointer.localStart())
                .putInt(pointer.lastEpoch())
                .putLong(pointer.sizeBytes())
                .putLong(pointer.oldestMs())
                .putLong(pointer.newestMs())
                .putLong(pointer.settlement().settledTo())
                .putLong(pointer.settlement().purgedTo())
                .putLong(pointer.compactedTo())
                .putLong(pointer.droppedTo());
        put(hasher, pointer.manifest());
        return hasher.hash().asLong();
    }

    /** 0 without a rack. */
    static long ofController(int id, String rack) {
        return rack.isEmpty() ? 0 : ofTexts('c', id, rack);
    }

    /** 0 without a time. */
    static long ofErased(TopicId topic, Long timeMs) {
        return timeMs == null ? 0 : ofTexts('e', topic, timeMs);
    }

    static long of(LossNotice notice) {
        return ofTexts(
                'l',
                notice.id(),
                notice.leaderEpoch(),
                notice.index(),
                notice.timeMs(),
                notice.fromOffset(),
                notice.endOffset(),
                notice.provisional());
    }

    private static long ofTexts(char kind, Object... values) {
        Hasher hasher = start(kind);
        for (Object value : values) {
            put(hasher, value.toString());
        }
        return hasher.hash().asLong();
    }

    /** Without the sites. */
    static long of(BrokerDisks broker) {
        Hasher hasher = start('K').putInt(broker.brokerId()).putLong(broker.revision());
        put(hasher, broker.first());
        for (DiskState disk : broker.disks()) {
            put(hasher, disk.id());
            put(hasher, disk.path());
            put(hasher, disk.evidence());
            hasher.putInt(disk.status().ordinal())
                    .putBoolean(disk.cordoned())
                    .putLong(disk.capacity())
                    .putLong(disk.free());
        }
        return hasher.hash().asLong();
    }

    /** 0 without a site. */
    static long of(int broker, PartitionId id, Site site) {
        if (site == null) {
            return 0;
        }
        Hasher hasher = start('L')
                .putInt(broker)
                .putLong(id.topicId().high())
                .putLong(id.topicId().low())
                .putInt(id.partition())
                .putLong(site.placedMs());
        put(hasher, site.directory());
        put(hasher, site.target());
        return hasher.hash().asLong();
    }

    static long of(Deletion deletion) {
        Hasher hasher = start('D')
                .putLong(deletion.topicId().high())
                .putLong(deletion.topicId().low())
                .putInt(deletion.turn())
                .putLong(deletion.timeMs())
                .putLong(deletion.untilMs());
        deletion.names().forEach(name -> put(hasher, name));
        put(hasher, deletion.client());
        return hasher.hash().asLong();
    }

    static long of(TopicId topic, SavedOffset offset) {
        Hasher hasher = start('O')
                .putLong(topic.high())
                .putLong(topic.low())
                .putInt(offset.partition())
                .putLong(offset.offset())
                .putInt(offset.leaderEpoch())
                .putLong(offset.timeMs());
        put(hasher, offset.group());
        put(hasher, offset.metadata());
        return hasher.hash().asLong();
    }

    static long of(LastBackup note) {
        Hasher hasher = start('N')
                .putLong(note.timeMs())
                .putLong(note.intervalMs())
                .putBoolean(note.complete())
                .putLong(note.lastCompleteMs());
        if (note.clusterTopics() > 0) {
            hasher.putInt(note.topics()).putInt(note.clusterTopics());
        }
        return hasher.hash().asLong();
    }

    static long ofRestore(TopicId topic, String key) {
        Hasher hasher = start('R').putLong(topic.high()).putLong(topic.low());
        put(hasher, key);
        return hasher.hash().asLong();
    }

    static long of(String name, long value) {
        Hasher hasher = start('V').putLong(value);
        put(hasher, name);
        return hasher.hash().asLong();
    }

    static long of(UUID id, Acl acl) {
        Hasher hasher = start('A')
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .putByte(acl.resourceType())
                .putByte(acl.patternType())
                .putByte(acl.operation())
                .putByte(acl.permission());
        put(hasher, acl.name());
        put(hasher, acl.principal());
        put(hasher, acl.host());
        return hasher.hash().asLong();
    }

    static long of(QuotaEntity entity, String key, double value) {
        Hasher hasher = start('Q').putDouble(value);
        entity.parts().forEach((type, name) -> {
            put(hasher, type);
            put(hasher.putBoolean(name.equals(QuotaEntity.DEFAULT)), name);
        });
        put(hasher, key);
        return hasher.hash().asLong();
    }

    /** Tools show digests. Without the cluster's secret in it, a digest would confirm a guessed password. */
    static long of(Secret secret, ScramUser user, ScramKeys keys) {
        Hasher hasher = keyed('U', secret).putByte(user.mechanism()).putInt(keys.iterations());
        put(hasher, user.name());
        put(hasher, keys.salt());
        put(hasher, keys.storedKey());
        put(hasher, keys.serverKey());
        return hasher.hash().asLong();
    }

    static long of(Secret secret) {
        return keyed('S', secret).hash().asLong();
    }

    private static Hasher keyed(char kind, Secret secret) {
        Hasher hasher = Hashing.sha256().newHasher().putChar(kind);
        put(hasher, secret.bytes());
        return hasher;
    }

    private static void put(Hasher hasher, byte[] bytes) {
        hasher.putInt(bytes.length).putBytes(bytes);
    }

    private static void put(Hasher hasher, ReplicaReport report) {
        hasher.putInt(report.brokerId())
                .putLong(report.partition().topicId().high())
                .putLong(report.partition().topicId().low())
                .putInt(report.partition().partition())
                .putLong(report.logStart())
                .putLong(report.logEnd())
                .putInt(report.epochs().entries().size());
        report.epochs().entries().forEach(entry -> hasher.putInt(entry.epoch()).putLong(entry.offset()));
        if (report.highWatermark() != -1) {
            hasher.putLong(report.highWatermark());
        }
        if (report.unwritten()) {
            hasher.putBoolean(true);
        }
        if (report.outdated()) {
            hasher.putChar('o');
        }
        if (report.olderCopy()) {
            hasher.putChar('c');
        }
    }

    private static Hasher start(char kind) {
        return Hashing.murmur3_128().newHasher().putChar(kind);
    }

    private static void put(Hasher hasher, String text) {
        hasher.putInt(text.length()).putString(text, StandardCharsets.UTF_8);
    }
}
