package io.tidemark.quorum.ratis.judge;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays the schedules in which one real controller fails without one of its guards. */
@Tag("cluster")
class PlayedPeersTest {
    @Test
    void savedSchedulesHold() throws Exception {
        JudgeProcess.assertSavedHold("played", 6);
    }
}
