package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Decides two commands of operators on the active controller: to retire a broker, which the balancer then empties, and
 * to unpin partitions whose replicas a client has chosen, so that the balancer may even them out (R7.113).
 */
final class BalancerOrders {
    private BalancerOrders() {}

    static Decision retire(ClusterImage image, QuorumCommand.RetireBroker command) {
        Cause cause = Causes.client("RetireBroker", command.client());
        int id = command.brokerId();
        boolean changes = image.retiring().contains(id) != command.retiring();
        String problem = null;
        if (image.broker(id) == null) {
            problem = "broker " + id + " is not registered; the brokers are "
                    + new TreeSet<>(image.brokers().keySet());
        } else if (changes && command.retiring()) {
            problem = tooFewStay(image, id);
        }
        return problem != null
                ? Decision.refused(ErrorCode.INVALID_REQUEST, problem, cause)
                : Decision.of(
                        changes ? List.of(new MetadataRecord.BrokerRetiring(id, command.retiring())) : List.of(),
                        new QuorumReply.Done(),
                        cause);
    }

    private static String tooFewStay(ClusterImage image, int broker) {
        int staying = image.brokers().size() - image.retiring().size() - 1;
        for (TopicState topic : image.allTopics()) {
            int replicas = topic.partitions().stream()
                    .mapToInt(PartitionState::targetReplicas)
                    .max()
                    .orElse(0);
            if (replicas > staying) {
                String named = topic.hidden()
                        ? (topic.deleted() ? "the deleted topic " : "the unfinished restore of ")
                                + image.undo().deletion(topic.id()).name()
                        : "the topic " + topic.name();
                return "broker " + broker + " cannot retire: " + named + " has a replication factor of " + replicas
                        + ", and " + staying + " brokers would stay; first add a broker"
                        + (topic.hidden() ? ", or purge the topic" : "");
            }
        }
        return staying == 0 ? "broker " + broker + " is the last one; first add a broker" : null;
    }

    static Decision unpin(ClusterImage image, QuorumCommand.Unpin command, OutOfService outOfService) {
        Cause cause = Causes.client("Unpin", command.client());
        TopicState named = image.topic(command.topic());
        if (named == null && !command.topic().isEmpty()) {
            return Decision.refused(
                    ErrorCode.INVALID_REQUEST, "the topic " + command.topic() + " does not exist", cause);
        }
        List<PartitionChanged> all = new ArrayList<>();
        for (TopicState topic : named == null ? image.topics().values() : List.of(named)) {
            for (PartitionState state : topic.partitions()) {
                if (EntryBound.USUAL.exceededBy(all)) {
                    return Decision.firstPart(EntryBound.USUAL.first(all), cause);
                }
                if (state.placing().pinned()) {
                    new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                            .placing(new PlacementChoice(false, state.placing().move()))
                            .build()
                            .ifPresent(all::add);
                }
            }
        }
        List<PartitionChanged> first = EntryBound.USUAL.first(all);
        return first.size() < all.size()
                ? Decision.firstPart(first, cause)
                : Decision.of(all, new QuorumReply.Done(), cause);
    }
}
