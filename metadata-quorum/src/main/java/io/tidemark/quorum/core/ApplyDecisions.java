package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.List;

/** Decides the orders of {@code tidemark apply} on the active controller. */
final class ApplyDecisions {
    private ApplyDecisions() {}

    static Decision decide(ClusterImage image, QuorumCommand.Apply command, OutOfService outOfService) {
        String kind = command.order() instanceof ApplyOrder.Marks ? "MarkOwners" : "SetReplicas";
        Cause cause = Causes.client(command.order().trial() ? "TryPlan" : kind, command.client());
        if (image.level() < MetadataLevel.OWNERS) {
            return Decision.refused(
                    ErrorCode.INVALID_REQUEST, "'tidemark apply' needs metadata level " + MetadataLevel.OWNERS, cause);
        }
        return switch (command.order()) {
            case ApplyOrder.Marks marks -> HeapRoom.checked(image, mark(image, marks, cause));
            case ApplyOrder.Replicas replicas -> ReplicationFactors.decide(image, replicas, outOfService, cause);
        };
    }

    /** R7.150. A mark that has its new value already passes, so that a client can repeat the order. */
    private static Decision mark(ClusterImage image, ApplyOrder.Marks order, Cause cause) {
        List<MetadataRecord> records = new ArrayList<>();
        for (ApplyOrder.Mark mark : order.marks()) {
            Ownership.Subject subject;
            String after;
            try {
                subject = Ownership.Subject.of(mark.key());
                after = mark.after().isEmpty()
                        ? null
                        : Ownership.parse(mark.after()).stored();
            } catch (IllegalArgumentException e) {
                return Decision.refused(ErrorCode.INVALID_REQUEST, e.getMessage(), cause);
            }
            String present = image.configs(ConfigResource.OWNERS).getOrDefault(subject.key(), "");
            if (present.equals(mark.after())) {
                continue;
            } else if (!present.equals(mark.before())) {
                return Decision.refused(
                        ErrorCode.INVALID_REQUEST,
                        "another apply has changed the owner of the " + subject + " meanwhile; repeat the command",
                        cause);
            }
            records.add(new MetadataRecord.ConfigSet(ConfigResource.OWNERS, subject.key(), after));
        }
        return Decision.of(order.trial() ? List.of() : records, new QuorumReply.Done(), cause);
    }
}
