package io.tidemark.model.metadata;

import java.util.List;
import java.util.Map;

/**
 * An order of the mirror tool or of the driver to the controllers, which reaches them in a {@link QuorumCommand.OrderMirror}.
 * The tool sends it as JSON under its {@link #verb} to {@link OwnResource#MIRROR}, and needs ALTER on the cluster.
 *
 * <p>Each order names the version of the mirror that its sender had read before it looked at the source. With another
 * version it fails with INVALID_UPDATE_VERSION, and the sender reads the mirror again (M2). The version rises with every order
 * but {@link Follow}, {@link CaughtUp}, {@link Found} and {@link Acls}. Topics are given by name, unless a field says otherwise.
 */
public sealed interface MirrorOrder {
    /** The most characters in the JSON of one order. */
    int MAX_LENGTH = 4 << 20;

    String name();

    long version();

    default String verb() {
        return getClass().getSimpleName();
    }

    /**
     * Creates a mirror, or gives one that is copying or halted new settings. The driver then adds the topics. Other patterns
     * bring dropped topics back.
     */
    record Start(String name, long version, Mirror.Settings settings) implements MirrorOrder {}

    /**
     * Brings copies in line with their source topics: creates them, adds partitions, sets their settings, and raises their
     * leader epochs. New topics and settings wait for {@link Mirror#copiesSettings}. The reply has a {@link QuorumReply.Rows row}
     * for each topic, so that a refused one holds up no other.
     */
    record Follow(String name, long version, List<SourceTopic> topics) implements MirrorOrder {}

    /**
     * A topic as the source has it.
     *
     * @param leaderEpoch the highest of its partitions
     * @param configs all settings to copy, and the min ISR; with the protection also {@link Protection#PINNED}
     * @param replicas its replication factor; 0 if it is not told
     */
    record SourceTopic(
            String name, String id, int partitions, int leaderEpoch, Map<String, String> configs, int replicas) {
        public SourceTopic(String name, String id, int partitions, int leaderEpoch, Map<String, String> configs) {
            this(name, id, partitions, leaderEpoch, configs, 0);
        }

        /**
         * True if the leader epoch of a copied partition is less than half of {@link CopyState#EPOCH_LEAD} above the
         * source's, so that it must be raised (M11).
         */
        public boolean gainsOn(TopicState copy) {
            return copy.partitions().stream()
                    .anyMatch(state -> state.leaderEpoch() - CopyState.EPOCH_LEAD / 2 < leaderEpoch);
        }

        @Override
        public String toString() {
            return "SourceTopic[name=" + name + ", id=" + id + ", partitions=" + partitions + ", leaderEpoch="
                    + leaderEpoch + ", configs=" + Secret.hideValues(configs) + "]";
        }
    }

    /** Notes that the topics have all records that the source had at that wall-clock time (M20). */
    record CaughtUp(String name, long version, List<Reached> topics, long timeMs) implements MirrorOrder {}

    /** A topic that has caught up, with its {@link MirroredTopic#caughtUpEnds}. */
    record Reached(String topic, List<Long> ends) {}

    /** Notes the losses that leaders have found, for the leaders after them. */
    record Found(String name, long version, List<Findings> topics) implements MirrorOrder {}

    record Findings(String topic, List<MirroredTopic.Finding> partitions) {}

    /** Creates ACLs, and deletes those among {@code delete} that the mirror has created. All or nothing. */
    record Acls(String name, long version, List<Acl> create, List<Acl> delete) implements MirrorOrder {}

    /** Begins a planned switch, or takes one over. The tool orders this before it sets the {@link Mirror#fence}. */
    record BeginSwitch(String name, long version, String fence) implements MirrorOrder {}

    /**
     * Ends a planned switch, and makes all topics writable. Fails with FENCED_LEADER_EPOCH if a partition has begun a leader
     * epoch since the tool checked its log end, because a new leader may have fewer records. After a forced switch, this
     * only notes the forks of the named topics.
     */
    record Complete(String name, long version, List<Fork> topics) implements MirrorOrder {}

    /**
     * The log end offsets of a topic's partitions at the switch.
     *
     * @param epochSum the {@link MirrorView.Topic#epochSum} from before they were read
     */
    record Fork(String topic, long epochSum, List<Long> offsets) {}

    /** An order without further values. */
    record Step(String name, long version, Kind kind) implements MirrorOrder {}

    /** The kinds of a {@link Step}. Commands carry the ordinal. */
    enum Kind {
        /** Goes from SWITCHING back to COPYING, or from UNDOING back to SWITCHED. The note of the fence stays. */
        GIVE_UP,
        /** Removes the note of the fence while COPYING, so that settings and ACLs are copied again. */
        FENCE_LIFTED,
        /** Makes the topics writable as they are (M30). */
        FORCE,
        /** Seals the topics after a planned switch (M35). */
        BEGIN_UNDO,
        /** Goes from UNDOING to COPYING. The note of the fence stays. */
        UNDO,
        /** Removes a mirror that has switched or has no topic. Its topics and ACLs stay. */
        FINISH,
        /**
         * Marks the ACLs in the {@link MirrorScope} as created by the mirror, so that an old source loses those that its twin
         * revokes (M31). Leaves the version as it is.
         */
        ADOPT_ACLS
    }

    /**
     * Truncates partitions where the source differs (M18).
     *
     * @param anew these topics become the writable NAME.before-rewind, and the driver copies them again
     */
    record Rewind(String name, long version, List<CutBack> cuts, List<String> anew) implements MirrorOrder {}

    /** The offset from which a partition's records are set aside. */
    record CutBack(String topic, int partition, long offset) {}

    /** Takes topics out of the mirror, and deletes their copies. A name without a copy is only excluded. */
    record Drop(String name, long version, List<String> topics) implements MirrorOrder {}

    /**
     * Seals or unseals topics in the cluster that is the source (M27). That cluster has no such mirror, so it refuses only a
     * version below one that it has seen under this name. Only the same name unseals a topic.
     *
     * @param name the id of the cluster that has the mirror
     * @param version that of the mirror there
     */
    record Seal(String name, long version, List<String> topicIds, boolean sealed) implements MirrorOrder {}

    /**
     * Creates a mirror in an old source, and makes sealed topics copies of their own copies (M31). Replaces a mirror of this
     * name that has switched. A topic whose leader epochs have reached those of the other side is copied anew, as in {@link Rewind}.
     *
     * @param caughtUpMs the time of the last contact between the clusters
     */
    record Rejoin(String name, long version, Mirror.Settings settings, List<Successor> topics, long caughtUpMs)
            implements MirrorOrder {}

    /**
     * The topic in the other cluster that has taken over from a local one.
     *
     * @param localId the id of the local topic, which the other one has copied
     * @param leaderEpoch the highest of its partitions
     * @param firstOwnEpochs by partition; with fewer than the local topic has, it is copied anew
     */
    record Successor(String localId, String id, int leaderEpoch, List<Integer> firstOwnEpochs) {}
}
