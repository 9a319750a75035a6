package io.tidemark.model.metadata;

import java.util.List;
import java.util.Map;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * Counts what an image holds of each {@link HeapLimit}, or what a command adds. The fold keeps the counts up to date, so
 * that no command walks through all entries, and no snapshot or digest contains them. Immutable.
 */
public final class HeapUse {
    public static final HeapUse EMPTY = new HeapUse(new long[HeapLimit.values().length], PersistentHashMap.empty());

    /** An entry counts once more for each so many characters. */
    private static final int CHARACTERS = 128;

    /** Kafka's coordinator keeps a map of all keys for each group that sets one. */
    private static final int EXTRA_OF_GROUPS = 4;

    private final long[] ofCluster;
    private final ImMap<Integer, Long> replicas;

    private HeapUse(long[] ofCluster, ImMap<Integer, Long> replicas) {
        this.ofCluster = ofCluster;
        this.replicas = replicas;
    }

    /** @param broker matters only for {@link HeapLimit#REPLICAS} */
    public long of(HeapLimit limit, int broker) {
        return limit == HeapLimit.REPLICAS ? replicas.getOrElse(broker, 0L) : ofCluster[limit.ordinal()];
    }

    /** Returns the bytes that all this takes in the heap of a node. */
    public long bytesOn(int broker) {
        long bytes = 0;
        for (HeapLimit limit : HeapLimit.values()) {
            bytes += of(limit, broker) * limit.bytes();
        }
        return bytes;
    }

    public HeapUse plus(HeapLimit limit, long more) {
        if (more == 0) {
            return this;
        }
        long[] counts = ofCluster.clone();
        counts[limit.ordinal()] += more;
        return new HeapUse(counts, replicas);
    }

    /** @param sign 1 to add a replica of that topic on each of the brokers, -1 to take it away */
    public HeapUse plusReplicas(String topic, List<Integer> brokers, int sign) {
        ImMap<Integer, Long> counts = replicas;
        for (Integer broker : brokers) {
            long count = counts.getOrElse(broker, 0L) + sign * weightOfReplica(topic);
            counts = count == 0 ? counts.without(broker) : counts.assoc(broker, count);
        }
        return new HeapUse(ofCluster, counts);
    }

    /** @param sign 1 to add the topic with its partitions, -1 to take it away */
    HeapUse plus(TopicState topic, int sign) {
        HeapUse use = plus(HeapLimit.TOPICS, sign)
                .plus(HeapLimit.PARTITIONS, (long) sign * topic.partitions().size());
        for (PartitionState partition : topic.partitions()) {
            use = use.plusReplicas(topic.name(), partition.replicas(), sign);
        }
        return use;
    }

    /** Counts the change of a setting. A value is null if the key is not set. */
    public HeapUse plusSetting(ConfigResource resource, String key, String before, String after) {
        return plus(HeapLimit.SETTINGS, weight(resource, key, after) - weight(resource, key, before));
    }

    /** Counts what a record changes in that state. Other records than those of access change nothing. */
    public HeapUse plusAccess(AccessState before, MetadataRecord record) {
        if (record instanceof MetadataRecord.AclCreated created) {
            return plus(HeapLimit.ACLS, weight(created.acl()));
        } else if (record instanceof MetadataRecord.AclRemoved removed) {
            return plus(HeapLimit.ACLS, -weight(removed.acl()));
        } else if (record instanceof MetadataRecord.UserScramCredentialSet set) {
            return plusCredential(before, set.user(), set.keys());
        } else if (record instanceof MetadataRecord.UserScramCredentialRemoved removed) {
            return plusCredential(before, removed.user(), null);
        } else if (record instanceof MetadataRecord.ClientQuotaSet set) {
            boolean had = before.quotas().getOrDefault(set.entity(), Map.of()).containsKey(set.key());
            long weight = weightOf(set.entity().parts().values().stream()
                    .mapToLong(String::length)
                    .sum());
            return plus(HeapLimit.QUOTAS, weight * ((set.value() == null ? 0 : 1) - (had ? 1 : 0)));
        }
        return this;
    }

    private HeapUse plusCredential(AccessState before, ScramUser user, ScramKeys keys) {
        return plus(
                HeapLimit.CREDENTIALS,
                weight(user, keys) - weight(user, before.credentials().get(user)));
    }

    /** The paths and the MBeans of a replica repeat the name of its topic. */
    public static long weightOfReplica(String topic) {
        return weightOf(topic.length());
    }

    private static long weight(Acl acl) {
        return weightOf(
                acl.name().length() + acl.principal().length() + acl.host().length());
    }

    private static long weight(ScramUser user, ScramKeys keys) {
        return keys == null ? 0 : weightOf(user.name().length() + keys.salt().length);
    }

    /** The name of a topic is paid for by {@link HeapLimit#TOPICS}. */
    private static long weight(ConfigResource resource, String key, String value) {
        long name = resource.type() == ConfigResource.Type.TOPIC
                ? 0
                : resource.name().length();
        long extra = resource.type() == ConfigResource.Type.GROUP ? EXTRA_OF_GROUPS : 0;
        return value == null ? 0 : extra + weightOf(name + key.length() + value.length());
    }

    private static long weightOf(long characters) {
        return 1 + characters / CHARACTERS;
    }
}
