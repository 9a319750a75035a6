package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.Answer;

/**
 * A call on its way.
 *
 * @param answer null unless the phase is {@code ANSWERED}
 */
record Flight(Phase phase, int call, Answer answer) {
    enum Phase {
        SENT,
        /** The receiver has the call and owes the answer. */
        RECEIVED,
        ANSWERED,
        /** The call has not arrived, and its sender no longer waits. It may arrive at any time, or never. */
        ABANDONED
    }

    static Flight of(Phase phase, int call) {
        return new Flight(phase, call, null);
    }

    long code() {
        long code = NodeCode.chain(phase.ordinal(), call);
        if (answer != null) {
            code = NodeCode.chain(code, answer.error().ordinal());
            code = NodeCode.chain(code, answer.coordinatorEpoch());
            code = NodeCode.chain(code, answer.producer().id());
            code = NodeCode.chain(code, answer.producer().epoch());
        }
        return code;
    }
}
