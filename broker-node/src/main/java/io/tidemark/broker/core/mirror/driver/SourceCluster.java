package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.QuotaEntity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/** The source of a mirror, as the {@link Driver} reads it. Each call blocks, and may throw {@link CallFailed}. */
public interface SourceCluster {
    /**
     * A topic of the source.
     *
     * @param ends the high watermark and the leader epoch of each partition; offset -1 if its leader does not answer
     * @param replicas the fewest that a partition has, because one that is being moved lists its old and its new ones
     * @param settled true if a partition with that many has all in sync, which shows that it is not being moved
     */
    record Topic(TopicId id, List<EpochAndOffset> ends, int replicas, boolean settled) {}

    /**
     * @param values the effective value of every key
     * @param own the keys that are set for the topic itself
     */
    record Settings(Map<String, String> values, Set<String> own) {}

    /**
     * @param offset {@link #UNSTABLE} while a transaction is about to change it, and {@link #FAILED} after an error
     * @param lag the records that a share group has yet to finish; negative if the source does not tell
     */
    record Offset(String topic, int partition, long offset, int leaderEpoch, String metadata, long lag) {
        public static final long UNSTABLE = -1;
        public static final long FAILED = -2;

        public Offset(String topic, int partition, long offset, int leaderEpoch, String metadata) {
            this(topic, partition, offset, leaderEpoch, metadata, -1);
        }
    }

    /** @param offsets the committed offsets, or the start offsets of a share group */
    record Group(String id, boolean share, List<Offset> offsets) {}

    /** @param problems a sentence for each group or coordinator that could not be read */
    record Groups(List<Group> groups, List<String> problems) {}

    String clusterId();

    /** Returns the wanted topics by name. */
    SortedMap<String, Topic> topics(Predicate<String> wanted);

    /** Leaves out a topic that has been deleted, or whose settings cannot be read. */
    Map<String, Settings> settings(Collection<String> topics);

    /** @param markUnstable false to get the last committed offset also where a transaction has a newer one pending */
    Groups groups(boolean markUnstable);

    /** Returns the settings that groups have of their own, by group. */
    Map<String, Map<String, String>> groupSettings();

    /**
     * Returns a sentence for each topic or group, by its name, that the last call of {@link #topics}, {@link #settings}
     * or {@link #groupSettings} has left out because of an error.
     */
    default Map<String, String> leftOut() {
        return Map.of();
    }

    /** Returns none if the source has no authorizer. */
    List<Acl> acls();

    Map<QuotaEntity, Map<String, Double>> quotas();

    /** Returns the names of the SCRAM users. */
    List<String> users();
}
