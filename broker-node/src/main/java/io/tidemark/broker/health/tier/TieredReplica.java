package io.tidemark.broker.health.tier;

import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionReads;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The state of one replica's cold tier at one moment, with the sentences that describe it.
 *
 * @param uploads all zero on a follower
 * @param reads null unless a cold read has failed lately
 * @param nowMs the wall time
 */
public record TieredReplica(
        PartitionId id,
        LogName name,
        boolean leads,
        TierPointer pointer,
        long localStart,
        long logEnd,
        long localBytes,
        TierStatus uploads,
        PartitionReads.StoreTrouble reads,
        long nowMs) {
    private static final TierStatus IDLE = new TierStatus(-1, 0, 0, null, List.of(), false, 0, 0);

    /** Single calls fail on a healthy store too, so a delay is reported only once it has lasted this long. */
    static final long LASTING_MS = 5_000;

    /** An open transaction that delays uploads is reported after this time, which is the producers' default timeout. */
    private static final long TRANSACTION_MS = 60_000;

    /** Returns null unless the log is open and tiered. Called on the partition's loop. */
    public static TieredReplica of(PartitionHost host) {
        TierStatus status = host.tierStatus();
        if (host.log() == null
                || host.outOfService() != null
                || (status == null && host.pointer().isEmpty())) {
            return null;
        }
        return new TieredReplica(
                host.id(),
                host.name(),
                status != null,
                host.pointer(),
                host.log().localStartOffset(),
                host.log().logEndOffset(),
                host.log().sizeInBytes(),
                status == null ? IDLE : status,
                host.reads().storeTrouble(),
                System.currentTimeMillis());
    }

    private boolean stopped() {
        return uploads.problem() != null && uploads.problem().reason() == TierStatus.Reason.OUTDATED_POINTER;
    }

    /** Returns the problems that only an operator can end. */
    List<String> faults() {
        List<String> lines = new ArrayList<>();
        if (stopped()) {
            lines.add(waiting());
        }
        if (!uploads.missing().isEmpty()) {
            String kept = uploads.spares()
                    ? ", so the disks keep the records from offset " + pointer.localStart()
                            + " on, and fill, until the leader has uploaded it again"
                    : "";
            lines.add("the store of the cold tier lacks the file "
                    + uploads.missing().get(0) + kept + "; run 'tidemark tier verify'");
        }
        if (reads != null && reads.error() == ErrorCode.CORRUPT_MESSAGE) {
            lines.add(unreadable());
        }
        return lines;
    }

    /** Returns the problems that end with their cause. */
    List<String> delays() {
        List<String> lines = new ArrayList<>();
        TierStatus.Problem problem = uploads.problem();
        if (problem != null
                && !stopped()
                && nowMs - problem.sinceMs()
                        >= (problem.reason() == TierStatus.Reason.OPEN_TRANSACTION ? TRANSACTION_MS : LASTING_MS)) {
            lines.add(waiting());
        }
        if (reads != null && reads.error() != ErrorCode.CORRUPT_MESSAGE) {
            lines.add(unreadable());
        }
        return lines;
    }

    private String waiting() {
        return (uploads.waitingOffset() < 0 ? "the cold tier" : "the upload of " + backlog()) + " has waited for "
                + Quantities.time(Math.max(0, nowMs - uploads.problem().sinceMs())) + ": "
                + uploads.problem().text();
    }

    private String backlog() {
        return Quantities.bytes(uploads.waitingBytes()) + " from offset " + uploads.waitingOffset();
    }

    private String unreadable() {
        return "offset " + reads.offset() + " cannot be read from the store: " + reads.reason();
    }

    private List<String> problems() {
        return Stream.concat(faults().stream(), delays().stream()).toList();
    }

    TierView.Local local() {
        return new TierView.Local(
                localStart, logEnd, localBytes, uploads.waitingOffset(), uploads.waitingBytes(), stopped(), problems());
    }

    /** @param withProblems false omits the reasons, which name the store and its files */
    public List<String> words(boolean withProblems) {
        String cold = pointer.isEmpty()
                ? "no records"
                : "the offsets " + pointer.remoteStart() + " to " + (pointer.remoteEnd() - 1) + " ("
                        + Quantities.bytes(pointer.sizeBytes()) + ")";
        String first = "the cold tier has " + cold + ", and the local log starts at " + localStart
                + (uploads.waitingOffset() < 0 ? "" : "; " + backlog() + " are due for upload");
        return Stream.concat(Stream.of(first), withProblems ? problems().stream() : Stream.empty())
                .toList();
    }

    public Map<String, Object> json() {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("remoteStart", pointer.remoteStart());
        facts.put("remoteEnd", pointer.remoteEnd());
        facts.put("localStart", localStart);
        facts.put("waitingOffset", uploads.waitingOffset() < 0 ? null : uploads.waitingOffset());
        facts.put(
                "reason",
                uploads.problem() == null ? null : uploads.problem().reason().name());
        facts.put("lines", words(true));
        return facts;
    }
}
