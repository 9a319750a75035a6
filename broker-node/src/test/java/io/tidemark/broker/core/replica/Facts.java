package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochGuesses;
import io.tidemark.model.Settlement;
import java.util.function.Supplier;

/** Creates {@link LogFacts} that differ from those of a plain log in one respect. */
final class Facts {
    private static final LogFacts NONE = LogFacts.NONE;

    private Facts() {}

    static LogFacts offsets(long localStart, long completeFrom, long committedBefore) {
        return new LogFacts(
                localStart, completeFrom, committedBefore, NONE.firstUnstable(), NONE.settlement(), NONE.guesses());
    }

    static LogFacts settlement(Supplier<Settlement> settlement) {
        return new LogFacts(0, 0, 0, NONE.firstUnstable(), settlement, NONE.guesses());
    }

    static LogFacts guesses(Supplier<EpochGuesses> guesses) {
        return new LogFacts(0, 0, 0, NONE.firstUnstable(), NONE.settlement(), guesses);
    }
}
