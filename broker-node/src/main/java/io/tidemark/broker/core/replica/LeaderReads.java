package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ErrorCode;

/** Answers reads at the leader of one epoch: fetches of consumers and followers, and questions about offsets. */
final class LeaderReads {
    private final LeaderState leader;
    private final LogView log;
    private final ClientLease lease;

    LeaderReads(LeaderState leader, ClientLease lease) {
        this.leader = leader;
        this.log = leader.log();
        this.lease = lease;
    }

    /** The reason why a follower's fetch gets no records: an error or a divergence; null if the follower may read. */
    ReadVerdict refusal(Fetch.OfFollower fetch, long nowMs) {
        ErrorCode error = error(fetch);
        if (error == ErrorCode.NONE && log.cannotCompare(fetch.lastFetchedEpoch(), fetch.offset())) {
            // The follower keeps its records, which the repair may need, and asks again.
            error = ErrorCode.KAFKA_STORAGE_ERROR;
        }
        Claim claim = Claim.at(fetch.offset());
        if (error == ErrorCode.NONE && claim != null && leader.comparison().claimed(claim, fetch, nowMs)) {
            // B26: the follower keeps its records, and repeats its claim after a moment.
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        if (error == ErrorCode.NONE
                && leader.partition().copy().copied()
                && fetch.lastFetchedEpoch() > log.epochs().latestEpoch()) {
            return newerThanCopy(fetch);
        }
        return localRefusal(error, fetch);
    }

    /** Followers copy only segments. One that ends below them gets the base, once its log is known not to diverge (H10). */
    private ReadVerdict localRefusal(ErrorCode error, Fetch.OfFollower fetch) {
        ReadVerdict refusal = ReadRules.refusal(error, fetch, log);
        return refusal == null && fetch.offset() < log.localStart()
                ? new ReadVerdict.Refused(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE, log.highWatermark(), log.logStart())
                : refusal;
    }

    /**
     * Answers a follower whose last epoch is newer than a copied log, which has no entry of this leader (M10). After
     * OFFSET_OUT_OF_RANGE it would find nothing to truncate, and send the same fetch for ever.
     */
    private ReadVerdict newerThanCopy(Fetch.OfFollower fetch) {
        return fetch.offset() <= log.logStart()
                ? localRefusal(ErrorCode.NONE, fetch.at(fetch.offset()))
                : new ReadVerdict.Diverges(
                        Math.max(0, log.epochs().latestEpoch()), log.writtenEnd(), log.highWatermark(), log.logStart());
    }

    private ErrorCode error(Fetch.OfFollower fetch) {
        BrokerView view = leader.brokers().get(fetch.replicaId());
        FollowerProgress follower = leader.followers().get(fetch.replicaId());
        ErrorCode error = ReadRules.epochError(fetch.leaderEpoch(), leader.leaderEpoch());
        if (error == ErrorCode.NONE && follower == null) {
            // R4.4: the follower's metadata may be newer than this leader's.
            error = fetch.leaderEpoch() >= 0 ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        long senderEpoch = fetch.clock().brokerEpoch();
        if (error == ErrorCode.NONE && senderEpoch != -1 && isReplaced(senderEpoch, view, follower)) {
            // R4.11: a late fetch of an earlier incarnation.
            error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        return error;
    }

    /** A leader whose metadata is late may hear from the next incarnation before it learns of its registration. */
    private static boolean isReplaced(long epoch, BrokerView view, FollowerProgress follower) {
        return (view != null && view.epoch() > epoch) || follower.fetchesAsLaterThan(epoch);
    }

    /** A follower reads all that is written, synced or not (B16), and gets no record twice (RK11, B50). */
    ReadVerdict allowed(Fetch.OfFollower fetch) {
        ReadVerdict.Allowed allowed = new ReadVerdict.Allowed(
                log.writtenEnd(),
                log.highWatermark(),
                log.stableOffset(),
                log.logStart(),
                !leader.partition().isr().contains(fetch.replicaId()));
        return fetch.sentTo() > fetch.offset() && fetch.sentTo() <= allowed.limit()
                ? new ReadVerdict.Continues(fetch.sentTo(), allowed)
                : allowed;
    }

    /** A consumer is sent to a replica in its rack if there is one (R4.40). */
    ReadVerdict consumerFetch(Fetch.OfConsumer fetch, long nowMs) {
        ErrorCode error = lease.error(fetch.leaderEpoch(), nowMs);
        if (error == ErrorCode.NONE
                && fetch.offset() > log.writtenEnd()
                && leader.comparison().undecided()) {
            // B26: a longer log may still lead. OFFSET_OUT_OF_RANGE would make the consumer reset its position.
            error = ErrorCode.OFFSET_NOT_AVAILABLE;
        }
        ReadVerdict refusal = ReadRules.ofConsumer(error, fetch, log, leader.partition());
        if (refusal != null) {
            return refusal;
        }
        int nearest = nearest(fetch);
        return nearest == leader.self()
                ? ReadRules.allowed(fetch, log)
                : new ReadVerdict.Elsewhere(nearest, log.highWatermark(), log.logStart());
    }

    private int nearest(Fetch.OfConsumer fetch) {
        return fetch.rack().isEmpty()
                ? leader.self()
                : NearestReplica.of(
                        fetch.rack(),
                        fetch.offset(),
                        leader.self(),
                        leader.isr().isr(),
                        leader.followers(),
                        leader.brokers());
    }

    OffsetQuery.Answer offset(OffsetQuery query, long nowMs) {
        ErrorCode error = query.fromClient()
                ? lease.error(query.leaderEpoch(), nowMs)
                : ReadRules.epochError(query.leaderEpoch(), leader.leaderEpoch());
        if (error != ErrorCode.NONE) {
            return OffsetQuery.Answer.refused(error);
        }
        if (query.bound() == OffsetQuery.Bound.EARLIEST) {
            long start = log.logStart();
            return new OffsetQuery.Answer(ErrorCode.NONE, start, log.epochs().epochAt(start));
        }
        if (query.bound() == OffsetQuery.Bound.LATEST && query.fromClient() && markBehindEpochStart()) {
            // R3.22: an earlier leader may have exposed records above this high watermark.
            return OffsetQuery.Answer.refused(ErrorCode.OFFSET_NOT_AVAILABLE);
        }
        long end = query.fromClient() ? log.visibleEnd(query.committed()) : log.writtenEnd();
        // A client compares this epoch with those of the next batches, which in a copy are below the leader's (M10).
        int epoch = MirroredLog.is(leader.partition()) ? log.epochs().epochAt(end - 1) : leader.leaderEpoch();
        return new OffsetQuery.Answer(ErrorCode.NONE, end, epoch);
    }

    /**
     * True if look-ups at or above the high watermark must be refused, because an earlier leader may have exposed more
     * (R3.22).
     */
    boolean markBehindEpochStart() {
        return log.highWatermark() < leader.epochStart();
    }

    EpochQuery.Answer epochEnd(EpochQuery query) {
        ErrorCode error = ReadRules.epochError(query.leaderEpoch(), leader.leaderEpoch());
        if (error != ErrorCode.NONE) {
            return EpochQuery.Answer.refused(error);
        }
        if (MirroredLog.is(leader.partition())
                && query.epoch() >= Math.max(0, log.epochs().latestEpoch())) {
            return endOfOpenEpoch(query.epoch());
        }
        EpochAndOffset found = log.endOfEpoch(query.epoch());
        return new EpochQuery.Answer(ErrorCode.NONE, found.epoch(), found.offset());
    }

    /**
     * Answers for an epoch that may go on at the source. A consumer that is ahead of the copy would take the log end offset
     * for a truncation, and read records twice (M15). Only a rewind is one.
     */
    private EpochQuery.Answer endOfOpenEpoch(int epoch) {
        boolean rewound = leader.partition().copy().rewoundEpoch() == leader.leaderEpoch()
                && log.writtenEnd() == leader.epochStart();
        return rewound || epoch >= leader.leaderEpoch()
                ? new EpochQuery.Answer(ErrorCode.NONE, Math.max(0, log.epochs().latestEpoch()), log.writtenEnd())
                : new EpochQuery.Answer(ErrorCode.NONE, epoch, Long.MAX_VALUE);
    }
}
