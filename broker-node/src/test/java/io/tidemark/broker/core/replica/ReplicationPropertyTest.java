package io.tidemark.broker.core.replica;

import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Checks random histories in which messages are delayed, repeated and lost, brokers restart, and power losses take the
 * ends of logs: committed records survive clean elections and lie below every floor, the invariants I1 to I9 and I11
 * hold, and in the end all logs are equal. {@link HistoryCheckerTest} shows that the checker can fail.
 */
@Tag("cluster")
class ReplicationPropertyTest {
    @Property(tries = 3000, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void invariantsHoldInEveryHistory(@ForAll long seed) {
        RandomHistory history = new RandomHistory(seed, RandomHistory.Fault.NONE);
        history.run(250);
        history.heal();
    }
}
