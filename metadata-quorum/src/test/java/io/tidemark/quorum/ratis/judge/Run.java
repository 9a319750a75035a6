package io.tidemark.quorum.ratis.judge;

/** Takes the steps of one plan. Both methods may throw {@link Judge.Violation}. */
interface Run {
    void take(Plan.Step step);

    /** Ends all faults, and checks that the controllers recover. */
    void finish();
}
