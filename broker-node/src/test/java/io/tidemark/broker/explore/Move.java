package io.tidemark.broker.explore;

/** Packs one event of the whole cluster into an int: its kind, the broker or message concerned, and one more number. */
final class Move {
    /** The kinds of events. */
    enum Kind {
        /** A broker applies metadata up to an image. */
        LEARN,
        /** A broker fetches and receives the answer. */
        FETCH,
        /** A broker fetches and does not receive the answer. */
        FETCH_UNANSWERED,
        /** A broker sends a fetch that is delayed. */
        FETCH_LATE,
        /** A delayed fetch arrives; its answer is lost. */
        FETCH_ARRIVES,
        APPEND,
        /** A tool sends the source up to an offset. */
        FILL,
        /** The copied topic gets its name and becomes writable. */
        NAME,
        SYNC,
        /** A leader finds a replica slow. */
        SLOW,
        TICK,
        LAPSE,
        /** A broker loses power and keeps a number of records. */
        POWER_LOSS,
        CRASH,
        /** All running brokers crash. */
        OUTAGE,
        /** A clean shutdown: the controllers are notified, and the process leaves its marker. */
        STOP,
        /** The log of a stopped broker is truncated and keeps a number of records. */
        CUT,
        /** The directory of a stopped broker is copied, or a snapshot is taken of that of a running one. */
        COPY,
        /** The copy replaces the directory. */
        RESTORE,
        /** A stopped broker starts and registers. */
        START,
        FENCE,
        /** One command fences two brokers; the second is the other number. */
        FENCE_BOTH,
        UNFENCE,
        ELECT_PREFERRED,
        /** The min ISR changes. */
        MIN_ISR,
        /** A proposal arrives and the controllers decide. */
        DECIDE,
        /** As {@link #DECIDE}, but the proposal will arrive again. */
        DECIDE_NOW_AND_AGAIN,
        /** The sender of a proposal stops waiting for an answer; the proposal stays in flight. */
        GIVE_UP,
        /** A message is lost; a sender that waits for an answer learns that there is none. */
        LOSE,
        /** The controllers' answer arrives. */
        ANSWER
    }

    private static final Kind[] KINDS = Kind.values();

    private Move() {}

    static int of(Kind kind, int what, int more) {
        return kind.ordinal() | what << 8 | more << 16;
    }

    static Kind kind(int move) {
        return KINDS[move & 0xff];
    }

    static int what(int move) {
        return move >>> 8 & 0xff;
    }

    static int more(int move) {
        return move >>> 16;
    }
}
