package io.tidemark.quorum.ratis;

import io.tidemark.model.WallTime;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.codec.RefusalText;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Stamp;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.Complaints;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.Migration;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.ratis.statemachine.TransactionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns commands into log entries on the active controller: each entry holds the decision on the pending image. */
final class Proposals {
    /** Limit of one encoded entry, bytes; half of what the log accepts. */
    static final int MAX_ENTRY_BYTES = 4 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Proposals.class);

    private final int nodeId;
    private final DecisionMaker decisions;
    private final NodeClock clock;
    private final ClusterClock time;
    private final RandomGenerator random;
    private final LongSupplier term;
    private final Supplier<ClusterImage> applied;
    private final StampCheck stamps;
    private final PendingImage pending = new PendingImage();
    private final Complaints complaints = new Complaints();

    Proposals(
            int nodeId,
            DecisionMaker decisions,
            NodeClock clock,
            ClusterClock time,
            RandomGenerator random,
            LongSupplier term,
            Supplier<ClusterImage> applied,
            StampCheck stamps) {
        this.nodeId = nodeId;
        this.decisions = decisions;
        this.clock = clock;
        this.time = time;
        this.random = random;
        this.term = term;
        this.applied = applied;
        this.stamps = stamps;
    }

    PendingImage pending() {
        return pending;
    }

    /**
     * Parses the command into the transaction's context, or refuses it if that needs no entry. May be called on any
     * thread.
     *
     * @param own true if this controller submitted the command itself, false if it came over the network
     */
    void parse(byte[] request, boolean own, TransactionContext transaction) {
        QuorumReply refusal;
        try {
            QuorumCommand command = CommandCodec.decodeCommand(request);
            refusal = own || !(command instanceof QuorumCommand.Duty) ? decisions.refuse(command) : notTheirs(command);
            if (refusal == null) {
                refusal = stamps.refusal(command)
                        .map(why ->
                                new QuorumReply.Refused(ErrorCode.NOT_CONTROLLER, "controller " + nodeId + ": " + why))
                        .orElse(null);
            }
            if (refusal == null) {
                refusal = Migration.refusal(applied.get(), command);
            }
            if (refusal == null) {
                refusal = decisions.refuseAgain(command, clock.mono());
            }
            transaction.setStateMachineContext(command);
        } catch (RuntimeException e) {
            refusal = new QuorumReply.Refused(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
        if (refusal != null) {
            // Ratis has no other way to answer without an entry; the caller finds the reply in the exception's message.
            IOException carrier = new IOException(RefusalText.of(refusal));
            carrier.setStackTrace(new StackTraceElement[0]);
            transaction.setException(carrier);
        }
    }

    private QuorumReply notTheirs(QuorumCommand command) {
        String kind = command.getClass().getSimpleName();
        complaints.log(
                "refused " + kind + " from another process: only the active controller itself gives this command");
        return new QuorumReply.Refused(
                ErrorCode.CLUSTER_AUTHORIZATION_FAILED, "only the active controller itself gives the command " + kind);
    }

    /**
     * Decides on the command and returns the transaction with the entry. Never throws: an exception would end the
     * leadership or leak a permit of Ratis. Called under the log's lock, in the order of the log.
     */
    TransactionContext decide(TransactionContext transaction) {
        QuorumCommand command = (QuorumCommand) transaction.getStateMachineContext();
        long basedOn = -1;
        MetadataEntry entry;
        byte[] bytes;
        try {
            long now = time.wallMs();
            ClusterImage image = pending.forTerm(term.getAsLong(), applied);
            basedOn = image.tip();
            entry = decide(image, command, now);
            bytes = RecordCodec.encode(entry);
            if (bytes.length > MAX_ENTRY_BYTES) {
                String message = "the request leads to " + bytes.length + " bytes of records, but an entry has at most "
                        + MAX_ENTRY_BYTES + "; split the request";
                LOG.warn("{} refused: {}", entry.cause().kind(), message);
                entry = refusal(basedOn, entry.timestampMs(), entry.cause(), ErrorCode.INVALID_REQUEST, message);
                bytes = RecordCodec.encode(entry);
            }
        } catch (Throwable e) {
            LOG.error("the decision on {} failed", command, e);
            MetadataEntry.Cause cause = new MetadataEntry.Cause(
                    command.getClass().getSimpleName(), -1, -1, "", "the decision failed", nodeId);
            entry = refusal(basedOn, 0, cause, ErrorCode.UNKNOWN_SERVER_ERROR, "the decision failed: " + e);
            bytes = RecordCodec.encode(entry);
        }
        transaction.setStateMachineContext(bytes);
        MetadataEntry decided = entry;
        return new DecidedTransaction(transaction, bytes, index -> {
            try {
                pending.appended(index, decided);
            } catch (RuntimeException e) {
                // The applying thread will fail in the same way and stop the node.
                LOG.error("cannot apply an entry to the pending image", e);
            }
        });
    }

    private MetadataEntry decide(ClusterImage image, QuorumCommand command, long nowMs) {
        ClusterImage committed = applied.get();
        Decision decided = decisions.decide(
                term.getAsLong(), image, committed, command, new WallTime(nowMs), clock.mono(), random.nextLong());
        long timestampMs = Math.max(image.timestampMs(), time.earliestMs());
        return new MetadataEntry(
                image.tip(),
                timestampMs,
                decided.cause().by(nodeId),
                decided.records(),
                decided.reply(),
                Stamp.of(committed));
    }

    private static MetadataEntry refusal(
            long basedOn, long timestampMs, MetadataEntry.Cause cause, ErrorCode error, String message) {
        return new MetadataEntry(basedOn, timestampMs, cause, List.of(), new QuorumReply.Refused(error, message));
    }
}
