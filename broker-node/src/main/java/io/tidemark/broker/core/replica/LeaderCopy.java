package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.metadata.ErrorCode;

/**
 * Decides what the leader of a copied partition appends (M9). Batches keep the offsets and leader epochs of their
 * source, and fillers cover the offsets between them (M12). In a restore the result depends on the source alone, not on who leads or
 * where requests end. So the log of every replica is a beginning of the same log, whatever elections happen (M10).
 */
final class LeaderCopy {
    private final LeaderState leader;
    private final LogView log;
    private final LeaderAppends appends;

    LeaderCopy(LeaderState leader, LeaderAppends appends) {
        this.leader = leader;
        this.log = leader.log();
        this.appends = appends;
    }

    /** Stages all of the request or nothing, and answers once the high watermark has reached its end. */
    void append(ReplicaEvent.CopyRequested request, long nowMs, Effects effects) {
        Effect refusal = refusal(request);
        if (refusal != null) {
            effects.add(refusal);
            return;
        }
        for (int i = 0; i < request.runs().size(); i++) {
            ReplicaEvent.CopiedRun run = request.runs().get(i);
            fillTo(run.from(), effects);
            enter(run.epoch(), effects);
            effects.add(new Effect.StageCopied(request.token(), i, run.epoch()));
            log.stage(run.to());
        }
        fillTo(request.to(), effects);
        appends.awaitCommit(request.token(), request.to(), request.to(), request.deadlineMs(), nowMs, effects);
    }

    /** Stages the batches and fillers that the rules of a mirror have admitted. */
    void append(ReplicaEvent.SourceFetched fetched, Effects effects) {
        for (int i = 0; i < fetched.runs().size(); i++) {
            ReplicaEvent.CopiedRun run = fetched.runs().get(i);
            Check.that(run.from() == log.stagedEnd(), "mirrored batches continue the log", run.from(), log.stagedEnd());
            enter(run.epoch(), effects);
            effects.add(new Effect.StageMirrored(i, run.epoch()));
            log.stage(run.to());
        }
    }

    /** Returns null if the request can be appended. */
    private Effect refusal(ReplicaEvent.CopyRequested request) {
        if (!MirroredLog.isRestore(leader.partition())) {
            return refused(request, ErrorCode.INVALID_REQUEST, "the topic is not being restored");
        } else if (request.from() != log.stagedEnd()) {
            // The offsets of a request that was lost must not be taken for a gap.
            return refused(request, ErrorCode.OFFSET_OUT_OF_RANGE, "the log ends at offset " + log.stagedEnd());
        } else if (leader.underMinIsr()) {
            return refused(
                    request,
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "ISR " + leader.isr().isr() + " is below the min ISR");
        }
        int latest = log.epochs().latestEpoch();
        for (ReplicaEvent.CopiedRun run : request.runs()) {
            if (run.epoch() < latest || run.epoch() >= leader.leaderEpoch()) {
                return refused(
                        request,
                        ErrorCode.INVALID_REQUEST,
                        "the batch at offset " + run.from() + " has the leader epoch " + run.epoch()
                                + ", but the log takes only " + Math.max(0, latest) + " to "
                                + (leader.leaderEpoch() - 1));
            }
            latest = run.epoch();
        }
        return null;
    }

    private Effect refused(ReplicaEvent.CopyRequested request, ErrorCode error, String message) {
        return new Effect.ProduceAnswered(request.token(), error, log.stagedEnd(), log.logStart(), message);
    }

    /** Covers a gap in the epoch before it, since the batch behind it may only come with the next request. */
    private void fillTo(long offset, Effects effects) {
        if (log.stagedEnd() < offset) {
            int epoch = Math.max(0, log.epochs().latestEpoch());
            enter(epoch, effects);
            effects.add(new Effect.StageFillers(log.stagedEnd(), offset, epoch));
            log.stage(offset);
        }
    }

    private void enter(int epoch, Effects effects) {
        if (epoch > log.epochs().latestEpoch()) {
            MirroredLog.beforeEpoch(log, leader.partition(), effects);
            log.epochs(log.epochs().assign(epoch, log.stagedEnd()));
            effects.add(new Effect.PersistEpochs(log.epochs()));
        }
    }
}
