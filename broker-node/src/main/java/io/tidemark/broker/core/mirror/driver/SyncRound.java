package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads and changes the local cluster for one round of the {@link Driver}.
 *
 * @param mirror as it was before the round read the source; every order names this version (M2)
 */
record SyncRound(LocalCluster local, Mirror mirror) {
    private static final int ROWS_PER_COMMAND = 500;

    /** Returns the copy of a source topic; null if there is none, or if the local topic of that name is another one (M19). */
    TopicState copyOf(String name, SourceCluster.Topic source) {
        ClusterImage image = local.image();
        TopicState topic = image.topic(name);
        MirroredTopic mirrored =
                topic == null || source == null ? null : image.mirrors().topic(topic.id());
        return mirrored != null
                        && mirrored.mirror().equals(mirror.name())
                        && mirrored.sourceId().equals(source.id())
                ? topic
                : null;
    }

    /** True if the local topic of that name belongs to the mirror. */
    boolean has(String name) {
        ClusterImage image = local.image();
        Mirror owner = image.topic(name) == null
                ? null
                : image.mirrors().of(image.topic(name).id());
        return owner != null && owner.id() == mirror.id();
    }

    /** Returns the log end offsets at the switch, by partition; none while they are unknown. */
    List<Long> forks(TopicState copy) {
        MirroredTopic mirrored = local.image().mirrors().topic(copy.id());
        return mirrored == null || !mirror.phase().switched() ? List.of() : mirrored.forks();
    }

    /** True if the mirror has changed since the round began. */
    boolean isOutdated() {
        return !mirror.equals(local.image().mirrors().named(mirror.name()));
    }

    /** Fails if the mirror has changed at the controllers, which a broker with old metadata cannot see. */
    void confirm() {
        QuorumReply reply = local.submit(new QuorumCommand.OrderMirror(
                new MirrorOrder.Found(mirror.name(), mirror.version(), List.of()), client()));
        if (reply instanceof QuorumReply.Refused refusal) {
            throw new CallFailed("the controllers do not confirm the state of the mirror: " + refusal.message());
        }
    }

    /** Returns the reports of the present leaders. A former one may have had more records. */
    Map<PartitionId, MirrorProgress> progress() {
        List<MirrorProgress> rows = local.progress(mirror.name());
        Map<PartitionId, MirrorProgress> current = new LinkedHashMap<>();
        for (MirrorProgress row : rows) {
            TopicState topic = local.image().topic(row.topic());
            PartitionState state = topic == null ? null : topic.partition(row.partition());
            if (state != null && row.isFrom(topic.id().toString(), state.leaderEpoch())) {
                current.put(state.id(), row);
            }
        }
        return current;
    }

    /** The sender of the commands, as the metadata log records it. */
    String client() {
        return "mirror-" + mirror.name();
    }

    <T> Map<T, String> order(List<T> rows, Function<List<T>, MirrorOrder> order) {
        return submit(rows, some -> new QuorumCommand.OrderMirror(order.apply(some), client()));
    }

    /** Sends the rows in commands of a bounded size, and returns the reason for each refused row. */
    <T> Map<T, String> submit(List<T> rows, Function<List<T>, QuorumCommand> command) {
        Map<T, String> refused = new LinkedHashMap<>();
        for (int from = 0; from < rows.size(); from += ROWS_PER_COMMAND) {
            List<T> some = List.copyOf(rows.subList(from, Math.min(rows.size(), from + ROWS_PER_COMMAND)));
            QuorumReply reply = local.submit(command.apply(some));
            if (reply instanceof QuorumReply.Refused refusal) {
                throw new CallFailed("the controllers refuse a copied change: " + refusal.message());
            }
            List<QuorumReply.Rows.Row> results = reply instanceof QuorumReply.Rows all ? all.rows() : List.of();
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i).error() != ErrorCode.NONE) {
                    refused.put(some.get(i), results.get(i).message());
                }
            }
        }
        return refused;
    }
}
