package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.ApplyP;
import io.tidemark.model.codec.proto.OwnerMarkP;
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
                order.marks()
                        .forEach(mark -> builder.addMarks(OwnerMarkP.newBuilder()
                                .setKey(mark.key())
                                .setBefore(mark.before())
                                .setAfter(mark.after())));
            case ApplyOrder.Replicas order -> builder.putAllReplicas(new TreeMap<>(order.topics()));
        }
        return builder.build();
    }

    static QuorumCommand.Apply command(ApplyP stored) {
        ApplyOrder order = stored.getMarksCount() == 0
                ? new ApplyOrder.Replicas(Map.copyOf(stored.getReplicasMap()), stored.getTrial(), Map.of())
                : new ApplyOrder.Marks(
                        stored.getMarksList().stream()
                                .map(mark -> new ApplyOrder.Mark(mark.getKey(), mark.getBefore(), mark.getAfter()))
                                .toList(),
                        stored.getTrial());
        return new QuorumCommand.Apply(order, stored.getClient());
    }
}
