package io.tidemark.broker.net;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.loop.HostedLoop;
import io.tidemark.model.MonoTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A loop that always has work looks at its sockets after each long turn, whatever asks for the next one (X22). */
@Tag("cluster")
class BusyLoopTest {
    private static final int TURNS = 60;

    /** Netty runs a task that was scheduled without delay only after a look at its sockets. */
    private static final class Busy implements HostedLoop {
        private final LoopHost host;
        private final boolean wakes;
        private final boolean hasDeadline;
        private final CompletableFuture<Integer> mostTurnsInARow = new CompletableFuture<>();
        private int turns;
        private int inARow;
        private int most;

        Busy(LoopHost host, boolean wakes, boolean hasDeadline) {
            this.host = host;
            this.wakes = wakes;
            this.hasDeadline = hasDeadline;
        }

        @Override
        public void runOnce(MonoTime now) {
            if (++turns > TURNS) {
                mostTurnsInARow.complete(most);
                return;
            }
            if (inARow++ == 0) {
                host.eventLoop().schedule(() -> inARow = 0, 0, TimeUnit.NANOSECONDS);
            }
            most = Math.max(most, inARow);
            while (LoopHost.now().since(now) <= LoopThread.MOST_MS_WITHOUT_READS) {
                Thread.onSpinWait();
            }
            if (wakes) {
                host.wake();
            }
        }

        @Override
        public MonoTime nextDeadline() {
            return hasDeadline && turns <= TURNS ? LoopHost.now() : null;
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "true, true"})
    void longTurnsGiveWayToTheSockets(boolean wakes, boolean hasDeadline) throws Exception {
        try (NetServer server = new NetServer(NetSettings.defaults(1), failure -> {})) {
            LoopHost host = server.loops().get(0);
            Busy busy = new Busy(host, wakes, hasDeadline);
            host.host(busy);

            assertThat(busy.mostTurnsInARow.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(1);
        }
    }
}
