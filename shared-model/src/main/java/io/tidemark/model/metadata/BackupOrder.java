package io.tidemark.model.metadata;

import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * An order of the backup tool for the resource {@link OwnResource#BACKUP}. It travels as JSON under its {@link #verb}.
 * Every order can be repeated, and needs ALTER on the cluster.
 *
 * <p>A restore gives {@link Begin}, reads the {@link Target}s from the description, and fills them. It then gives
 * {@link Offsets}, {@link Name} and {@link Finish} (W9).
 */
public sealed interface BackupOrder {
    /** The most characters in the JSON of one order. */
    int MAX_LENGTH = 1 << 20;

    /** The most partitions in one order. It keeps a wrong number from filling the heap of every node, entry after entry. */
    int MAX_PARTITIONS = 200_000;

    /**
     * How long retention deletes nothing after {@link Name}. A replaced topic without an undo retention stays as long.
     */
    long REST_MS = 24 * 60 * 60 * 1000L;

    default String verb() {
        return getClass().getSimpleName();
    }

    /** Tells the cluster of a backup; see {@link LastBackup}. */
    record Note(long timeMs, long intervalMs, boolean complete) implements BackupOrder {}

    /** A {@link Note} with the numbers of topics.  */
    record CountedNote(Note note, int topics, int clusterTopics) implements BackupOrder {}

    /**
     * Creates topics hidden and copied, after it has checked all of them. Skips those that the restore has already.
     *
     * @param key identifies the restore: the backup, and the options that shape its topics. At most 200 characters
     * @param replace true if the names may be taken
     * @param validateOnly true if the order is only checked
     */
    record Begin(String key, List<NewCopy> topics, boolean replace, boolean validateOnly) implements BackupOrder {}

    /**
     * A topic that a restore creates.
     *
     * @param name the name that the topic gets at the end
     * @param sourceEpoch the highest leader epoch of the source's partitions (M11)
     * @param sourceHistory the source's {@link ClusterImage#historyId}; 0 if the topic was {@link CopyState#foreign} there
     */
    record NewCopy(
            String name,
            int partitions,
            int replicationFactor,
            Map<String, String> configs,
            int sourceEpoch,
            long sourceHistory) {
        @Override
        public String toString() {
            return "NewCopy[name=" + name + ", partitions=" + partitions + ", replicationFactor=" + replicationFactor
                    + ", configs=" + Secret.hideValues(configs) + ", sourceEpoch=" + sourceEpoch + ", sourceHistory="
                    + sourceHistory + "]";
        }
    }

    /**
     * Saves at most 10,000 offsets of groups for a topic that has no name yet. Their times are ignored. Offsets beyond
     * what a topic keeps are dropped without an error (R7.86).
     */
    record Offsets(String topicId, List<SavedOffset> offsets) implements BackupOrder {}

    /**
     * Gives topics their names, and makes them writable. Fails with FENCED_LEADER_EPOCH if a partition has begun a leader
     * epoch since the tool checked its log end, because a new leader may have fewer records.
     *
     * @param epochSums by topic id, the {@link Target#epochSum} from before that check; at most 10,000 topics
     * @param replace true if the topics that have the names are deleted, so that they can be restored
     */
    record Name(Map<String, Long> epochSums, boolean replace) implements BackupOrder {}

    /** Adds a SCRAM credential, whose keys are in base64. Fails with DUPLICATE_RESOURCE if the user has another one (W10). */
    record User(String name, byte mechanism, String salt, String storedKey, String serverKey, int iterations)
            implements BackupOrder {
        public static User of(ScramUser user, ScramKeys keys) {
            Base64.Encoder text = Base64.getEncoder();
            return new User(
                    user.name(),
                    user.mechanism(),
                    text.encodeToString(keys.salt()),
                    text.encodeToString(keys.storedKey()),
                    text.encodeToString(keys.serverKey()),
                    keys.iterations());
        }

        public MetadataRecord.UserScramCredentialSet credential() {
            Base64.Decoder bytes = Base64.getDecoder();
            return new MetadataRecord.UserScramCredentialSet(
                    new ScramUser(name, mechanism),
                    new ScramKeys(bytes.decode(salt), bytes.decode(storedKey), bytes.decode(serverKey), iterations));
        }

        @Override
        public String toString() {
            return name + " " + Secret.HIDDEN;
        }
    }

    /** Ends the restore for its named topics. The same key then begins a new restore. */
    record Finish(String key) implements BackupOrder {}

    /**
     * A topic of an unfinished restore, as one broker knows it.
     *
     * @param named true if clients see the topic
     * @param leaders by partition; -1 without a leader
     */
    record Target(
            String key, String name, String id, boolean named, List<Integer> leaders, List<Integer> leaderEpochs) {
        /** Returns the sum of the partitions' leader epochs, which grows whenever one of them begins a new epoch. */
        public long epochSum() {
            return leaderEpochs.stream().mapToLong(Integer::longValue).sum();
        }
    }
}
