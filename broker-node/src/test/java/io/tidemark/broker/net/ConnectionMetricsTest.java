package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.server.OneListener;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.network.ClientInformation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metrics of connections follow what clients do on a real socket. */
@Tag("cluster")
class ConnectionMetricsTest {
    static double value(NetServer server, String name) {
        Map<String, Number> values = new HashMap<>();
        server.metrics().collect(metric -> values.put(metric.name().name(), metric.value()));
        return values.get(name).doubleValue();
    }

    @Test
    void listenerIsBlockedWhileItIsFull() throws Exception {
        try (OneListener listener = new OneListener(SecurityProtocol.PLAINTEXT, Map.of())) {
            NetServer server = listener.server;
            server.limits(new ConnectionSettings(1, 1, Map.of(), Integer.MAX_VALUE, Map.of(), Map.of(), -1, "OTHER"));
            try (RawClient client = new RawClient(listener.port)) {
                await().until(() -> value(server, "connection-creation-rate") > 0);
                await().until(() -> value(server, "AcceptorBlockedPercent") > 0.5);
                listener.seen(client);
                assertThat(value(server, "connections")).isOne();
                assertThat(value(server, "connection-close-total")).isZero();
            }
            await().until(() -> value(server, "connection-close-rate") > 0);
            await().until(() -> value(server, "AcceptorBlockedPercent") == 0);
        }
    }

    @Test
    void rareSoftwareIsCountedTogether() {
        Multiset<ConnectionMetrics.Kind> all = HashMultiset.create();
        for (int count = 1; count <= 300; count++) {
            all.add(kind("v" + count), count);
        }
        Multiset<ConnectionMetrics.Kind> kept = ConnectionMetrics.bounded(all);
        assertThat(kept.size()).isEqualTo(all.size());
        assertThat(kept.elementSet())
                .hasSize(ConnectionMetrics.MOST_KINDS + 1)
                .contains(kind("v300"))
                .doesNotContain(kind("v1"));
    }

    private static ConnectionMetrics.Kind kind(String version) {
        return new ConnectionMetrics.Kind("L", new ClientInformation("client", version));
    }
}
