package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The outcome of one command. Records, reply and cause are the content of one entry of the metadata log.
 *
 * @param records in the order in which they are applied; empty if the command is refused for good or has nothing to
 *     change
 * @param isolated partitions that were taken from an isolated leader ({@link LeadersMoved}); not part of the entry
 * @param electionsOwed true if there may be more elections to hold than this entry had room for ({@link
 *     ElectionRemainder}); not part of the entry
 */
public record Decision(
        List<MetadataRecord> records,
        QuorumReply reply,
        MetadataEntry.Cause cause,
        Set<PartitionId> isolated,
        boolean electionsOwed) {
    public Decision {
        records = List.copyOf(records);
        isolated = Set.copyOf(isolated);
    }

    public static Decision of(List<? extends MetadataRecord> records, QuorumReply reply, MetadataEntry.Cause cause) {
        return new Decision(List.copyOf(records), reply, cause, Set.of(), false);
    }

    static Decision nothing(QuorumReply reply, MetadataEntry.Cause cause) {
        return of(List.of(), reply, cause);
    }

    /**
     * Makes the first part of a change that is too large for one entry. The reply is {@link ErrorCode#UNFINISHED}: the
     * sender submits the command again until it is complete (B4, R7.98).
     */
    static Decision firstPart(List<? extends MetadataRecord> changes, MetadataEntry.Cause cause) {
        String message = changes.size() + " changes are made, and more are needed";
        return of(changes, new QuorumReply.Refused(ErrorCode.UNFINISHED, message), cause);
    }

    static Decision refused(ErrorCode error, String message, MetadataEntry.Cause cause) {
        return nothing(new QuorumReply.Refused(error, message), cause);
    }

    Decision followedBy(List<MetadataRecord> more) {
        return with(Stream.concat(records.stream(), more.stream()).toList());
    }

    Decision with(List<MetadataRecord> others) {
        return new Decision(others, reply, cause, isolated, electionsOwed);
    }

    Decision owingElections(boolean owed) {
        return new Decision(records, reply, cause, isolated, owed);
    }

    Decision isolating(Set<PartitionId> partitions) {
        return new Decision(records, reply, cause, partitions, electionsOwed);
    }

    Decision because(MetadataEntry.Cause other) {
        return new Decision(records, reply, other, isolated, electionsOwed);
    }

    /** Returns the image as it would be after these records, for a decision that goes on from them. */
    static ClusterImage after(ClusterImage image, List<MetadataRecord> records) {
        if (records.isEmpty()) {
            return image;
        }
        MetadataEntry entry = new MetadataEntry(
                image.tip(), image.timestampMs(), Causes.controller("NoOp", ""), records, new QuorumReply.Done());
        return image.apply(image.index() + 1, entry);
    }
}
