package io.tidemark.model.metadata;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A mirror as the metadata holds it: the standing order to copy topics from another cluster, the source, with equal
 * offsets. Leaders and the driver read it from the image, and {@link MirrorOrder}s change it (M2).
 *
 * @param id random; tells this mirror from an earlier one with the same name, and marks the ACLs that it has created
 * @param version rises whenever this value changes or a topic leaves the mirror, so that a late order changes nothing
 * @param sinceMs the wall-clock time at which the phase began
 * @param fence the tool's note on how it has made the source refuse writes, from which any later run can undo that; or
 *     empty
 * @param dropped the names of topics that match, but that a user has taken out
 */
public record Mirror(
        String name,
        long id,
        long version,
        Settings settings,
        Phase phase,
        long sinceMs,
        String fence,
        List<String> dropped) {
    /** The version that an order names for a mirror that does not exist. */
    public static final long NO_VERSION = 0;

    /**
     * The {@link #fence} of a source that is a Tidemark cluster. Its topics are sealed: they take only transaction
     * markers.
     */
    public static final String SEALED = "sealed";

    /** The {@link #fence} may name every topic, and must leave room in an entry for a record about each. */
    public static final int MAX_FENCE_LENGTH = 3_000_000;

    /** The name of a mirror is also that of a file on every broker. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    private static final Set<String> BROKERS_TOPICS = Set.of(
            "__consumer_offsets",
            "__transaction_state",
            "__share_group_state",
            "__cluster_metadata",
            "__remote_log_metadata");

    /** The phases of a mirror. Records store the ordinal. */
    public enum Phase {
        COPYING,
        /** A planned switch runs. Records are still copied. */
        SWITCHING,
        /** A planned switch has made the topics writable. */
        SWITCHED,
        /** A forced switch has made the topics writable. */
        FORCED,
        /** The topics are sealed, while the tool checks that nothing was written after the planned switch. */
        UNDOING,
        /** The controllers were recovered from an image that may lack a switch. Nothing is copied until a new start. */
        HALTED;

        /** True while leaders fetch from the source. */
        public boolean fetches() {
            return this == COPYING || this == SWITCHING;
        }

        /** True if the topics are no longer copied. */
        public boolean switched() {
            return this == SWITCHED || this == FORCED || this == UNDOING;
        }
    }

    /**
     * The choices of the user who has started the mirror.
     *
     * @param patterns names of topics, in which * stands for any text
     * @param rate the most bytes that each broker fetches in a second; 0 for no limit
     * @param replicationFactor that of new copies; -1 for the source's or the cluster's default, whichever is higher. Copies then
     *     also grow with their source
     * @param configs topic settings that new copies get in place of the source's
     * @param acls true if the source's ACLs are copied
     */
    public record Settings(
            String sourceClusterId,
            List<String> patterns,
            long rate,
            int replicationFactor,
            Map<String, String> configs,
            boolean acls) {
        public Settings {
            patterns = List.copyOf(patterns);
            configs = ImmutableSortedMap.copyOf(configs);
        }

        /**
         * True if the topic gets a copy: it {@link #fits}, and if it is one of the {@link ProviderTopics}, a pattern
         * names it.
         */
        public boolean matches(String topic) {
            return ProviderTopics.include(topic)
                    ? patterns.stream().anyMatch(pattern -> ProviderTopics.include(pattern) && matches(pattern, topic))
                    : fits(topic);
        }

        /**
         * True if a pattern matches the topic, and it is none of the brokers' internal ones. Version 0.4 copies all
         * these.
         */
        public boolean fits(String topic) {
            return !BROKERS_TOPICS.contains(topic) && patterns.stream().anyMatch(pattern -> matches(pattern, topic));
        }

        /**
         * Returns these settings with a pattern for each of these copies that only {@link #fits}, so that it can be
         * copied anew.
         */
        public Settings keeping(Collection<String> copies) {
            List<String> all = new ArrayList<>(patterns);
            copies.stream().filter(topic -> fits(topic) && !matches(topic)).forEach(all::add);
            return new Settings(sourceClusterId, all, rate, replicationFactor, configs, acls);
        }

        /** Matches without a regular expression, which could take hours for a pattern with many stars. */
        private static boolean matches(String pattern, String topic) {
            String[] parts = pattern.split("\\*", -1);
            int last = parts.length - 1;
            if (last == 0 || !topic.startsWith(parts[0])) {
                return pattern.equals(topic);
            }
            int from = parts[0].length();
            for (int i = 1; i < last; i++) {
                int found = topic.indexOf(parts[i], from);
                if (found < 0) {
                    return false;
                }
                from = found + parts[i].length();
            }
            return topic.substring(from).endsWith(parts[last]);
        }

        /** True if a copy with these settings keeps its own value of the key, whatever the source has (M6). */
        public boolean isLocal(String key, Map<String, String> ofCopy) {
            return configs.containsKey(key)
                    || key.equals(ClusterImage.MIN_ISR_KEY)
                    || RackSettings.KEYS.contains(key)
                    || isThrottle(key)
                    || key.startsWith("remote.")
                    || key.startsWith("local.retention.")
                    || key.equals(Deletion.RETENTION)
                    || key.equals(Protection.KEY)
                    || (Protection.isIn(ofCopy) && Protection.PINNED.contains(key));
        }

        private static boolean isThrottle(String key) {
            return key.endsWith(".throttled.replicas");
        }

        /**
         * Returns the local settings that a replaced copy leaves to the new one (M18). Throttles name the old replicas, and the user
         * has lifted the protection only to allow the new copy. With a min ISR no higher than the source's, the copy follows the source.
         */
        public Map<String, String> inherited(Map<String, String> ofOldCopy, MirrorOrder.SourceTopic source) {
            Map<String, String> local = new TreeMap<>(ofOldCopy);
            local.keySet().removeIf(key -> !isLocal(key, ofOldCopy) || isThrottle(key) || key.equals(Protection.KEY));
            if (minIsrIn(local).orElse(1) <= minIsrIn(source.configs()).orElse(1)) {
                local.remove(ClusterImage.MIN_ISR_KEY);
            }
            return local;
        }

        /** Is empty unless the settings have a number, which a source need not send. */
        private static Optional<Integer> minIsrIn(Map<String, String> configs) {
            return Optional.ofNullable(configs.get(ClusterImage.MIN_ISR_KEY)).map(Ints::tryParse);
        }

        /** Returns the replication factor of a new copy. It reaches the source's as far as the brokers allow (M6). */
        public int replicasOf(MirrorOrder.SourceTopic source, ClusterImage image, int byDefault) {
            return replicationFactor != -1
                    ? replicationFactor
                    : Math.max(byDefault, DefaultReplicas.allowed(image, source.replicas()));
        }

        /** Returns the settings of a copy that exists. Its min ISR rises only once the replicas for it are in sync, so nothing waits. */
        public Map<String, String> followed(MirrorOrder.SourceTopic source, ClusterImage image, TopicState copy) {
            int replicas = copy.partitions().stream()
                    .filter(state -> !state.placing().pinned())
                    .mapToInt(state -> state.replicas().size() - state.adding().size())
                    .min()
                    .orElse(copy.partition(0).targetReplicas());
            MirroredTopic mirrored = image.mirrors().topic(copy.id());
            return followed(
                    source,
                    image,
                    replicas,
                    mirrored != null && mirrored.matched().minIsr());
        }

        /** Returns the settings of a new copy with that many replicas, without the mirror's own {@link #configs}. */
        public Map<String, String> followed(MirrorOrder.SourceTopic source, ClusterImage image, int replicas) {
            return followed(source, image, replicas, false);
        }

        /**
         * The source can set the protection, but not lift it. The copy has the source's min ISR, unless the default is as high or a
         * user has set one.
         *
         * @param minIsrOfMirror true if the mirror has set the copy's min ISR
         */
        private Map<String, String> followed(
                MirrorOrder.SourceTopic source, ClusterImage image, int replicas, boolean minIsrOfMirror) {
            Map<String, String> ofCopy = image.configs(ConfigResource.topic(source.name()));
            Map<String, String> ofSource = source.configs();
            Map<String, String> after = new TreeMap<>(ofCopy);
            after.keySet().removeIf(key -> !isLocal(key, ofCopy));
            after.putAll(Maps.filterKeys(ofSource, key -> !isLocal(key, ofCopy)));
            if (Protection.isIn(ofSource)) {
                // A user who has lifted the protection here has left the value false.
                after.putIfAbsent(Protection.KEY, "true");
            }
            Optional<Integer> minIsr = minIsrIn(ofSource);
            String present = ofCopy.get(ClusterImage.MIN_ISR_KEY);
            if (minIsr.isPresent()
                    && !configs.containsKey(ClusterImage.MIN_ISR_KEY)
                    && (present == null || minIsrOfMirror)) {
                // A new partition with few replicas lowers no value.
                int value = Math.min(minIsr.get(), Math.max(replicas, present == null ? 0 : Integer.parseInt(present)));
                boolean higher = value > image.effectiveMinIsr("", replicas, replicas);
                after.compute(ClusterImage.MIN_ISR_KEY, (key, before) -> higher ? String.valueOf(value) : null);
            }
            return after;
        }

        @Override
        public String toString() {
            return "Settings[sourceClusterId=" + sourceClusterId + ", patterns=" + patterns + ", rate=" + rate
                    + ", replicationFactor=" + replicationFactor + ", configs=" + Secret.hideValues(configs) + ", acls="
                    + acls + "]";
        }
    }

    public Mirror {
        dropped = List.copyOf(dropped);
    }

    /** Returns why no mirror can have this name, or null. */
    public static String nameProblem(String name) {
        return NAME.matcher(name).matches()
                ? null
                : "the name of a mirror has 1 to 100 letters, digits, dots, dashes and underscores, and begins with a letter or digit";
    }

    /** True if the mirror copies a source topic of this name. */
    public boolean matches(String topic) {
        return settings.matches(topic) && !dropped.contains(topic);
    }

    /** True if the mirror may have a copy of this name: a mirror of release 0.4 has also copied the {@link ProviderTopics}. */
    public boolean mayHave(String topic) {
        return settings.fits(topic) && !dropped.contains(topic);
    }

    /**
     * True while new topics, settings and ACLs are copied. They are not while the source may be fenced, because the
     * fence consists of settings and ACLs, which would be copied too (M26).
     */
    public boolean copiesSettings() {
        return phase == Phase.COPYING && fence.isEmpty();
    }

    /** Returns the record that creates a copied ACL. Its id begins with that of the mirror. */
    public MetadataRecord.AclCreated creationOf(Acl acl, long random) {
        return new MetadataRecord.AclCreated(new UUID(id, random), acl);
    }

    /** Returns the ACLs that this mirror has created. */
    public List<Acl> aclsIn(AccessState access) {
        return List.copyOf(Maps.filterKeys(access.acls(), acl -> acl.getMostSignificantBits() == id)
                .values());
    }

    /** Returns this mirror for a reader who may see only some topics. The note of the fence may name any, so it is left out. */
    public Mirror naming(Predicate<String> visible) {
        List<String> patterns = settings.patterns.stream()
                .filter(pattern -> pattern.contains("*") || visible.test(pattern))
                .toList();
        Settings shown = new Settings(
                settings.sourceClusterId,
                patterns,
                settings.rate,
                settings.replicationFactor,
                settings.configs,
                settings.acls);
        return new Mirror(
                name,
                id,
                version,
                shown,
                phase,
                sinceMs,
                "",
                dropped.stream().filter(visible).toList());
    }
}
