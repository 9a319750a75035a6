package io.tidemark.broker.sim;

import java.util.List;

/** A sequence of faults that is aimed at transactions. {@link TransactionPlots} carries it out. */
enum Plot {
    /** The broker with the only replica of a partition stops, and a transaction with that partition ends meanwhile. */
    NO_LEADER(Situation.TX1_COMMIT_WITHOUT_LEADER),
    /** An EndTxn is held up until long after its retry. */
    LATE_END(Situation.TX2_LATE_END_OF_OLD_CLIENT, Situation.TX2_LATE_END_OF_NEW_CLIENT),
    /** An offset commit is held up until long after its retry. */
    LATE_OFFSETS(Situation.TX2_LATE_OFFSETS_OF_OLD_CLIENT),
    /** A batch is held up, and its producer aborts. */
    LATE_BATCH(Situation.TX3_LATE_BATCH_BETWEEN_TRANSACTIONS, Situation.TX3_LATE_BATCH_IN_NEXT_TRANSACTION),
    /** An old client's addition, a leader's question or the answer to it is held up. */
    LATE_REGISTRATION(Situation.TX27_ABORT_OF_NOTHING_IS_READ),
    /** An old client writes to a partition that it has not added. */
    UNADDED_PARTITION(Situation.TX4_BATCH_WITHOUT_ADDITION),
    /** Markers are held up until long after their retry. */
    LATE_MARKER(Situation.TX5_MARKER_MEETS_NEXT_TRANSACTION),
    /** The answer to markers is lost. */
    MARKER_ANSWER_LOST(Situation.TX6_MARKER_COMES_AGAIN),
    /** The coordinator dies soon after a decision is replicated, and its successor at its first marker. */
    COORDINATOR_DIES_DECIDED(
            Situation.TX7_SUCCESSOR_SENDS_ALL_MARKERS,
            Situation.TX7_SUCCESSOR_SENDS_SOME_MARKERS,
            Situation.TX7_SUCCESSOR_ONLY_COMPLETES,
            Situation.TX7_SUCCESSOR_FAILS_TOO),
    /** The coordinator is cut off from its followers, decides, and dies. */
    COORDINATOR_DIES_UNDECIDED(Situation.TX8_LOST_DECISION_IS_REPEATED, Situation.TX8_LOST_DECISION_TIMES_OUT),
    /** A leader is cut off from its followers, writes a marker, and dies. */
    LEADER_DIES_WITH_MARKER(Situation.TX9_LOST_MARKER_IS_WRITTEN_AGAIN),
    /** A topic is deleted while the markers for it are lost, and often created again. */
    TOPIC_DELETED(Situation.TX10_TOPIC_IS_DELETED_BEFORE_ITS_MARKER),
    /** The followers of a coordinator stop, and a second producer starts with the id of an open transaction. */
    FENCING_BELOW_MIN_ISR(Situation.TX11_FENCING_BELOW_MIN_ISR),
    /** A transaction of one of the last epochs stalls, gets a rival, or loses its answer and its coordinator. */
    LAST_EPOCHS(
            Situation.TX12_LAST_EPOCH_ENDS_BY_REQUEST,
            Situation.TX12_LAST_EPOCH_IS_ABORTED,
            Situation.TX12_LAST_EPOCH_ENDS_BY_INIT),
    /** The answer to an InitProducerId is lost, and the coordinator stops. */
    INIT_ANSWER_LOST(Situation.TX13_INIT_IS_REPEATED_AT_SUCCESSOR),
    /** A producer pauses for longer than its timeout. */
    STALLED_PRODUCER(Situation.TX14_COMMIT_AFTER_ABORT, Situation.TX14_BATCH_AFTER_ABORT),
    /** Transactions follow each other at once, or send many batches to all partitions at the same time. */
    BACK_TO_BACK(Situation.TX15_REQUEST_WHILE_ENDING, Situation.TX16_REGISTRATIONS_SHARE_A_RECORD),
    /** Producers abort more often. */
    ABORTS(Situation.TX17_ANSWER_LIES_INSIDE_ABORTED_TRANSACTION, Situation.TX22_ABORTED_RECORD_IS_COMPACTED),
    /** A broker dies and loses its whole index. */
    LOST_INDEX(Situation.TX17_ABORTED_LIST_AFTER_LOST_INDEX),
    /** The group coordinator stops while a transaction with offsets ends. */
    GROUP_COORDINATOR_STOPS(Situation.TX18_OFFSETS_COMMIT_AT_SUCCESSOR, Situation.TX18_OFFSETS_ABORT_AT_SUCCESSOR),
    /** A producer vanishes in a transaction. */
    VANISHING_PRODUCER(Situation.TX19_PENDING_OFFSETS_ARE_ABORTED, Situation.TX20_ID_EXPIRES),
    /** The coordinator of an open transaction restarts in order. */
    COORDINATOR_RESTARTS(Situation.TX21_TRANSACTION_OUTLIVES_COORDINATOR),
    /** A copy with the records of a transaction, and without its marker, replaces a partition's only replica. */
    LOST_MARKER(Situation.TX24_LEADER_ABORTS_WHAT_IS_LEFT),
    /** A second producer starts with the same id, while the first one pauses. */
    RIVAL(Situation.TX25_OLD_CLIENT_BECOMES_NEW, Situation.TX26_FENCED_PRODUCER_GOES_ON),
    /** All brokers restart in turn under 200 producers. */
    ROLL(Situation.TX21_ALL_BROKERS_HAVE_RESTARTED),
    /** A follower with the records of a transaction dies before its abort, and stays away while the others compact. */
    ABSENT_REPLICA(Situation.TX23_RETURNED_REPLICA_LISTS_THE_ABORT);

    /** From this seed on, one plot is the only fault, for a thousand seeds each. Add new plots at the end. */
    static final long FIRST_SEED = 6_000_000_000L;

    private static final int SEEDS_EACH = 1_000;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<Situation> aims;

    Plot(Situation... aims) {
        this.aims = List.of(aims);
    }

    /** Returns the plot that is the only fault of this seed; null if there is none. */
    static Plot ofSeed(long seed) {
        return seed < FIRST_SEED || seed >= Mix.FIRST_SEED
                ? null
                : values()[(int) ((seed - FIRST_SEED) / SEEDS_EACH % values().length)];
    }

    /** False for the plots that need a healthy cluster, and so are never combined with other faults. */
    boolean mixes() {
        return this != ROLL && this != ABSENT_REPLICA;
    }

    boolean needsSingleReplica() {
        return this == NO_LEADER || this == LOST_MARKER;
    }

    long firstSeed() {
        return FIRST_SEED + (long) ordinal() * SEEDS_EACH;
    }

    /** The situations that this plot reaches without any other fault. */
    List<Situation> aims() {
        return aims;
    }
}
