package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Blocking work may finish after an abrupt stop, and then posts its result to a loop that has ended. */
@Tag("cluster")
class EndedLoopTest {
    @Test
    void loopThatHasEndedIgnoresAWakeUp() {
        NetServer server = new NetServer(NetSettings.defaults(1), failure -> {});
        server.close();

        assertThatCode(server.loops().get(0)::wake).doesNotThrowAnyException();
    }
}
