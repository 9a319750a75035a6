package io.tidemark.broker.api.admin;

import com.google.common.base.Preconditions;
import com.google.common.base.Utf8;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.ScramSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the resource {@link OwnResource#BACKUP}: passes the {@link BackupOrder}s of the backup tool to the controllers,
 * and tells a restore the ids and leaders of its topics, which Metadata omits while they are hidden (W9).
 *
 * @param offsetsMs returns how long the saved offsets stay after a restore
 */
public record BackupHandler(Supplier<ClusterImage> images, LongSupplier offsetsMs, boolean hasStore)
        implements OwnHandler {
    /** The most rows that a node sends in one command. */
    private static final int MAX_ROWS = 10_000;

    /** The description names topics, so it needs the same right as the orders. */
    @Override
    public void authorize(Rights rights, AclOperation operation) {
        OwnHandler.super.authorize(rights, AclOperation.ALTER);
    }

    @Override
    public CompletionStage<?> describe(Rights rights, Map<String, String> parameters) {
        return CompletableFuture.completedFuture(
                parameters.containsKey("standing") ? rights.standing() : targets(images.get()));
    }

    /** Returns the topics of all unfinished restores. */
    public static List<BackupOrder.Target> targets(ClusterImage image) {
        List<BackupOrder.Target> targets = new ArrayList<>();
        image.backups().restores().forEach((id, key) -> {
            TopicState topic = image.anyTopic(id);
            targets.add(new BackupOrder.Target(
                    key,
                    image.undo().deletion(id).name(),
                    id.toString(),
                    !topic.hidden(),
                    topic.partitions().stream().map(PartitionState::leader).toList(),
                    topic.partitions().stream().map(PartitionState::leaderEpoch).toList()));
        });
        return targets;
    }

    @Override
    public int longestOrder() {
        return BackupOrder.MAX_LENGTH;
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        return JsonOrders.command(BackupOrder.class, OwnResource.BACKUP, verb, value, order -> command(order, client));
    }

    /** Translates an order. Throws IllegalArgumentException if no controller could accept it. */
    public QuorumCommand command(BackupOrder order, String client) {
        if (order instanceof BackupOrder.Note note) {
            return new QuorumCommand.NoteBackup(note, client);
        } else if (order instanceof BackupOrder.CountedNote counted) {
            return new QuorumCommand.NoteBackup(counted.note(), counted.topics(), counted.clusterTopics(), client);
        } else if (order instanceof BackupOrder.Begin begin) {
            checkRows(begin.topics().size());
            begin.topics().forEach(topic -> topic.configs().values().forEach(BackupHandler::checkText));
            begin.topics()
                    .forEach(
                            topic -> TopicConfigs.requireStore(hasStore, "the topic " + topic.name(), topic.configs()));
            return new QuorumCommand.BeginRestore(begin, client);
        } else if (order instanceof BackupOrder.Offsets offsets) {
            checkRows(offsets.offsets().size());
            return save(TopicId.parse(offsets.topicId()), offsets.offsets());
        } else if (order instanceof BackupOrder.Name name) {
            checkRows(name.epochSums().size());
            Map<TopicId, Long> sums = new TreeMap<>();
            name.epochSums().forEach((id, sum) -> sums.put(TopicId.parse(id), sum));
            return new QuorumCommand.NameTopics(sums, name.replace(), offsetsMs.getAsLong(), client);
        } else if (order instanceof BackupOrder.User user) {
            checkText(user.name());
            return new QuorumCommand.RestoreUser(user.credential(), ScramSecrets.random(), client);
        }
        return new QuorumCommand.FinishRestore(((BackupOrder.Finish) order).key(), client);
    }

    private static void checkRows(int rows) {
        Preconditions.checkArgument(rows <= MAX_ROWS, "it has more than %s rows", MAX_ROWS);
    }

    /** Refuses a text that is too long for Kafka's requests, which could neither set it nor read it back. */
    private static void checkText(String text) {
        Preconditions.checkArgument(
                Utf8.encodedLength(text) <= Short.MAX_VALUE, "it has a text of more than 32,767 bytes");
    }

    private QuorumCommand save(TopicId id, List<SavedOffset> offsets) {
        TopicState topic = images.get().anyTopic(id);
        if (topic == null || !topic.copied() || !topic.hidden()) {
            throw Errors.UNKNOWN_TOPIC_ID.exception("this broker knows no restore that fills the topic " + id);
        }
        return new QuorumCommand.SaveOffsets(
                id, offsets.stream().map(offset -> restored(offset, topic)).toList());
    }

    private static SavedOffset restored(SavedOffset offset, TopicState topic) {
        PartitionState state = topic.partition(offset.partition());
        Preconditions.checkArgument(state != null, "the topic has no partition %s", offset.partition());
        checkText(offset.group());
        checkText(offset.metadata());
        // A consumer would wait for a leader of the committed epoch (M11).
        int epoch = offset.leaderEpoch() < state.leaderEpoch() ? offset.leaderEpoch() : -1;
        // With the time 0, the offsets of any later deletion replace this one, whatever the source's clock said.
        return new SavedOffset(offset.group(), offset.partition(), offset.offset(), epoch, offset.metadata(), 0);
    }
}
