package io.tidemark.broker.api.admin;

import com.google.common.collect.Lists;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.Requester;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the resource {@link OwnResource#DELETED}: lists the deleted topics that a client may see, and checks its rights
 * to restore or purge one (R7.85).
 *
 * @param offsetsMs returns how long the saved offsets stay after a restore
 */
public record DeletedTopicsHandler(Supplier<ClusterImage> images, LongSupplier offsetsMs) implements OwnHandler {
    /** Admits every client, because the rights are checked for each topic. */
    @Override
    public void authorize(Rights rights, AclOperation operation) {}

    /** Lists the newest deletion first. */
    @Override
    public CompletionStage<List<OwnResource.DeletedTopic>> describe(Rights rights, Map<String, String> parameters) {
        ClusterImage image = images.get();
        return CompletableFuture.completedFuture(Lists.reverse(image.undo().deletions()).stream()
                .filter(deletion -> sees(image, rights, deletion))
                .map(deletion -> row(image, deletion))
                .toList());
    }

    private static boolean sees(ClusterImage image, Rights rights, Deletion deletion) {
        return deletion != null
                && image.topic(deletion.topicId()) == null
                && (rights.hasOnCluster(AclOperation.ALTER)
                        || rights.hasOnCluster(AclOperation.DELETE)
                        || rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, deletion.name()));
    }

    private static OwnResource.DeletedTopic row(ClusterImage image, Deletion deletion) {
        List<PartitionState> partitions = image.anyTopic(deletion.topicId()).partitions();
        List<Integer> absent = brokersOf(partitions.stream())
                .filter(id -> image.broker(id) == null || image.broker(id).fenced())
                .toList();
        List<Integer> awaited = brokersOf(partitions.stream().filter(state -> !state.hasLeader()))
                .toList();
        return new OwnResource.DeletedTopic(
                deletion.name(),
                deletion.topicId().toString(),
                partitions.size(),
                deletion.timeMs(),
                Requester.parse(deletion.client()).toString(),
                deletion.untilMs(),
                image.topic(deletion.name()) != null,
                absent,
                awaited,
                partitions.stream()
                        .filter(state -> lostSince(deletion, state, image))
                        .map(state -> state.id().partition())
                        .toList(),
                deletion.fromBackup());
    }

    /**
     * True if the partition had an unclean election after the deletion. Elections have no time, but the deletion began
     * a leader epoch, and a replica whose disk is gone begins anew in another directory at a known time.
     */
    private static boolean lostSince(Deletion deletion, PartitionState state, ClusterImage image) {
        boolean begunAnew = state.replicas().stream()
                .map(image.disks()::of)
                .anyMatch(disks -> disks != null && disks.site(state.id()).placedMs() > deletion.timeMs());
        return !state.history().cleanSince(begunAnew ? -1 : state.leaderEpoch() - 1);
    }

    private static Stream<Integer> brokersOf(Stream<PartitionState> partitions) {
        return partitions.flatMap(state -> state.replicas().stream()).distinct().sorted();
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        ClusterImage image = images.get();
        String[] words = value.split(" ", 2);
        boolean purges = verb.equals(OwnResource.PURGE);
        if (!purges
                && (words.length < 2
                        || !Set.of(OwnResource.RESTORE, OwnResource.REPLACE).contains(verb))) {
            throw Errors.INVALID_REQUEST.exception(
                    OwnResource.DELETED + " takes restore=ID NAME, replace=ID NAME or purge=ID");
        }
        TopicId id = HiddenName.idIn("~" + words[0]);
        Deletion deletion = image.undo().deletion(id);
        if (image.topic(id) != null) {
            throw Errors.OPERATION_NOT_ATTEMPTED.exception(
                    "the topic is not deleted; it may have been restored meanwhile");
        } else if (!sees(image, rights, deletion)) {
            throw Errors.UNKNOWN_TOPIC_ID.exception("no deleted topic has this id; it may have been purged meanwhile");
        }
        if (purges) {
            require(
                    may(rights, AclOperation.DELETE, deletion.name()),
                    rights,
                    "purging " + deletion.name() + " needs DELETE on that topic");
            return new QuorumCommand.PurgeTopics(List.of(deletion.ref()), "", client);
        }
        boolean replaces = verb.equals(OwnResource.REPLACE);
        boolean own = Requester.parse(client)
                .principal()
                .equals(Requester.parse(deletion.client()).principal());
        require(
                own
                        && !replaces
                        && words[1].equals(deletion.name())
                        && may(rights, AclOperation.CREATE, deletion.name()),
                rights,
                "restoring " + deletion.name() + " needs the user who deleted it, its own free name and CREATE on it");
        return new QuorumCommand.RestoreTopic(deletion.ref(), words[1], replaces, offsetsMs.getAsLong(), client);
    }

    private static boolean may(Rights rights, AclOperation operation, String topic) {
        return rights.hasOnCluster(operation) || rights.has(operation, ResourceType.TOPIC, topic);
    }

    private static void require(boolean allowed, Rights rights, String need) {
        if (!allowed && !rights.mayOnCluster(AclOperation.ALTER)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(need + ", or else ALTER on the cluster");
        }
    }
}
