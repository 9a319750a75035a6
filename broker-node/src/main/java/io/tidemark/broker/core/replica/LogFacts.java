package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochGuesses;
import io.tidemark.model.Settlement;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * What the storage knows of a log besides its offsets and leader epochs. The numbers are as recovery has left them, and the
 * functions always give the present state.
 *
 * @param localStart the offset below which records are only in the cold tier
 * @param completeFrom the offset from which on a compacted log is complete (G1.37)
 * @param committedBefore a high watermark of the last run, which may be above the checkpointed one (B27)
 * @param firstUnstable answers for an offset: where does the oldest transaction begin that has no marker below it? The answer is
 *     Long.MAX_VALUE if there is none.
 * @param settlement gives the log's stored {@link Settlement} (G1.30)
 * @param guesses gives the offsets whose leader epochs the log only guesses (G3.15)
 */
public record LogFacts(
        long localStart,
        long completeFrom,
        long committedBefore,
        LongUnaryOperator firstUnstable,
        Supplier<Settlement> settlement,
        Supplier<EpochGuesses> guesses) {
    /** Describes a log without a cold tier, compaction, transactions or damage. */
    public static final LogFacts NONE =
            new LogFacts(0, 0, 0, offset -> Long.MAX_VALUE, () -> Settlement.NONE, () -> EpochGuesses.NONE);
}
