package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.ApplyP;
import io.tidemark.model.codec.proto.OwnerMarkP;
import io.tidemark.model.codec.proto.OwnerMarksP;
import io.tidemark.model.codec.proto.PlannedTopicP;
import io.tidemark.model.codec.proto.ReplicationFactorsP;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.Map;
import java.util.TreeMap;

/** Translates the orders of {@code tidemark apply}. */
final class ApplyCodec {
    private ApplyCodec() {}

    static ApplyP of(QuorumCommand.Apply command) {
        ApplyP.Builder builder = ApplyP.newBuilder()
                .setClient(command.client())
                .setTrial(command.order().trial());
        switch (command.order()) {
            case ApplyOrder.Marks order ->
                builder.setMarks(OwnerMarksP.newBuilder()
                        .addAllMarks(order.marks().stream()
                                .map(mark -> OwnerMarkP.newBuilder()
                                        .setKey(mark.key())
                                        .setBefore(mark.before())
                                        .setAfter(mark.after())
                                        .build())
                                .toList()));
            case ApplyOrder.Replicas order -> {
                ReplicationFactorsP.Builder factors =
                        ReplicationFactorsP.newBuilder().putAllTopics(new TreeMap<>(order.topics()));
                new TreeMap<>(order.planned())
                        .forEach((topic, shape) -> factors.putPlanned(
                                topic,
                                PlannedTopicP.newBuilder()
                                        .setPartitions(shape.partitions())
                                        .putAllSettings(new TreeMap<>(shape.settings()))
                                        .build()));
                builder.setReplicas(factors);
            }
        }
        return builder.build();
    }

    static QuorumCommand.Apply command(ApplyP stored) {
        ApplyOrder order = switch (stored.getOrderCase()) {
            case MARKS ->
                new ApplyOrder.Marks(
                        stored.getMarks().getMarksList().stream()
                                .map(mark -> new ApplyOrder.Mark(mark.getKey(), mark.getBefore(), mark.getAfter()))
                                .toList(),
                        stored.getTrial());
            case REPLICAS -> {
                Map<String, ApplyOrder.Shape> planned = new TreeMap<>();
                stored.getReplicas()
                        .getPlannedMap()
                        .forEach((topic, shape) -> planned.put(
                                topic,
                                new ApplyOrder.Shape(shape.getPartitions(), Map.copyOf(shape.getSettingsMap()))));
                yield new ApplyOrder.Replicas(
                        Map.copyOf(stored.getReplicas().getTopicsMap()), stored.getTrial(), planned);
            }
            case ORDER_NOT_SET ->
                throw new UnreadableException("an order of apply has a kind that this version does not know");
        };
        return new QuorumCommand.Apply(order, stored.getClient());
    }
}
