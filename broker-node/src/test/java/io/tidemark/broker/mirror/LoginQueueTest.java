package io.tidemark.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class LoginQueueTest implements PeerCallback {
    private final LoginQueue queue = new LoginQueue();

    /** The callbacks of the requests that have reached a connection. */
    private final List<PeerCallback> sent = new ArrayList<>();

    private int outcomes;

    @Test
    void connectionsOfManyLoopsLogInAFewAtATime() {
        List<PeerLink> links = Stream.generate(() -> queue.open(Runnable::run, Connection::new))
                .limit(64)
                .toList();
        links.forEach(link -> link.send(null, this));
        assertThat(sent).hasSize(LoginQueue.AT_ONCE);
        long before = links.get(63).reads();
        assertThat(links.get(63).reads()).as("a wait is no silence").isGreaterThan(before);

        sent.get(0).answered(null);
        sent.get(1).failed(new IOException("refused"));
        links.get(2).close();
        links.get(0).close();
        links.get(63).close();
        assertThat(sent).hasSize(LoginQueue.AT_ONCE + 3);

        for (int i = 3; i < sent.size(); i++) {
            sent.get(i).answered(null);
        }
        assertThat(sent).hasSize(63);
        assertThat(outcomes).as("all but that of the closed connection").isEqualTo(63);
    }

    @Override
    public void answered(PeerResponse response) {
        outcomes++;
    }

    @Override
    public void failed(Throwable cause) {
        outcomes++;
    }

    private final class Connection implements PeerLink {
        @Override
        public boolean usable() {
            return true;
        }

        @Override
        public void send(AbstractRequest request, PeerCallback callback) {
            sent.add(callback);
        }

        @Override
        public void close() {}
    }
}
