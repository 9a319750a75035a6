package io.tidemark.quorum.ratis.judge;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Judges real controllers in real time, so it must not run beside other tests. */
@Tag("long")
class QuorumJudgeTest {
    @Test
    void savedSchedulesOfWholeQuorumsHold() throws Exception {
        JudgeProcess.assertSavedHold("real", 1);
    }

    @Test
    void newSchedulesWithPlayedPeersHold() throws Exception {
        JudgeProcess.assertNewHold("played", 60);
    }

    @Test
    void newSchedulesOfWholeQuorumsHold() throws Exception {
        JudgeProcess.assertNewHold("real", 6);
    }
}
