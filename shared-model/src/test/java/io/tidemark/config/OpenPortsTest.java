package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class OpenPortsTest {
    private static final String PAGE =
            " without encryption or authentication; allow only those that need it (docs/operating/production.md#network)";

    private static ConfigReader reader(Map<String, String> more) {
        Map<String, String> values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "log.dirs", "/data",
                "controller.quorum.voters", "1@127.0.0.1:9093",
                "listeners", "PLAINTEXT://localhost:9092"));
        values.putAll(more);
        return new ConfigReader("test", values);
    }

    private static Optional<String> broker(Map<String, String> more) {
        return OpenPorts.warning(BrokerConfig.from(reader(more)));
    }

    private static Optional<String> controller(Map<String, String> more, boolean ownHealth) {
        return OpenPorts.warning(ControllerConfig.from(reader(more)), ownHealth);
    }

    @Test
    void loopbackPortsCauseNoWarning() {
        assertThat(broker(Map.of())).isEmpty();
        assertThat(controller(Map.of(), true)).isEmpty();
    }

    /** U4.7: a health port is secured once it has both TLS and a check of its callers. */
    @Test
    void securedPortsCauseNoWarning() {
        Map<String, String> keys = new HashMap<>(Map.of(
                "controller.quorum.voters", "1@10.0.0.1:9093",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "CONTROLLER:SSL,SSL:SSL",
                "listeners", "SSL://10.0.0.1:9092",
                "inter.broker.listener.name", "SSL",
                "health.ssl", "true"));
        assertThat(controller(keys, true)).isEmpty();
        assertThat(broker(keys)).isEmpty();
        keys.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,SSL:SSL");
        assertThat(broker(keys)).contains("other machines can reach the port for health (10.0.0.1:10092)" + PAGE);
        keys.put("health.token.file", "/etc/token");
        assertThat(broker(keys)).isEmpty();
        keys.put("health.ssl", "false");
        assertThat(broker(keys)).contains("other machines can reach the port for health (10.0.0.1:10092)" + PAGE);
    }

    @Test
    void warningNamesEveryReachablePort() {
        assertThat(broker(Map.of("listeners", "PLAINTEXT://:9092")))
                .contains(
                        "other machines can reach the listener PLAINTEXT (:9092), the port for health (:10092)" + PAGE);
        assertThat(broker(Map.of("listeners", "PLAINTEXT://10.0.0.1:9092", "health.port", "-1")))
                .contains("other machines can reach the listener PLAINTEXT (10.0.0.1:9092)" + PAGE);
        assertThat(broker(Map.of("health.host", "0.0.0.0")))
                .contains("other machines can reach the port for health (0.0.0.0:10092)" + PAGE);
        Map<String, String> open = Map.of("controller.quorum.voters", "1@10.0.0.1:9093");
        assertThat(controller(open, false))
                .contains("other machines can reach the controllers' port (10.0.0.1:9093)" + PAGE);
        assertThat(controller(open, true))
                .contains("other machines can reach the controllers' port (10.0.0.1:9093),"
                        + " the port for health (10.0.0.1:10093)" + PAGE);
    }
}
