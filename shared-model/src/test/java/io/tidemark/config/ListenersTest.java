package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ListenersTest {
    @Test
    void advertisedListenersDefaultToTheBoundOnes() {
        Listeners listeners = read(Map.of("listeners", "PLAINTEXT://127.0.0.1:9092"));
        assertThat(listeners.bound())
                .containsExactly(new Listener("PLAINTEXT", SecurityProtocol.PLAINTEXT, "127.0.0.1", 9092));
        assertThat(listeners.advertised()).isEqualTo(listeners.bound());
        assertThat(listeners.interBroker()).isEqualTo(listeners.bound().get(0));
    }

    @Test
    void brokerWithoutListenersListensOnLoopback() {
        assertThat(read(Map.of()).bound()).map(Listener::toString).containsExactly("PLAINTEXT://127.0.0.1:9092");
    }

    @Test
    void emptyHostIsAdvertisedAsTheMachinesName() {
        Listeners listeners = read(Map.of("listeners", "PLAINTEXT://:9092"));
        assertThat(listeners.bound().get(0).host()).isEmpty();
        assertThat(listeners.advertised().get(0).host()).isNotEmpty();
    }

    @Test
    void namesMayDifferFromProtocols() {
        Listeners listeners = read(Map.of(
                "listeners", "internal://0.0.0.0:9093,EXTERNAL://[::]:9092",
                "advertised.listeners", "INTERNAL://10.0.0.1:9093,EXTERNAL://log.example.net:443",
                "listener.security.protocol.map", "INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT",
                "inter.broker.listener.name", "INTERNAL"));
        assertThat(listeners.interBroker().port()).isEqualTo(9093);
        assertThat(listeners.advertised())
                .extracting(Listener::toString)
                .containsExactly("INTERNAL://10.0.0.1:9093", "EXTERNAL://log.example.net:443");
        assertThat(listeners.bound().get(1).host()).isEqualTo("::");
    }

    @Test
    void controllersListenerIsOmitted() {
        Listeners listeners = read(Map.of(
                "listeners", "PLAINTEXT://h:9092,CONTROLLER://h:9093", "controller.listener.names", "CONTROLLER"));
        assertThat(listeners.bound()).extracting(Listener::name).isEqualTo(List.of("PLAINTEXT"));
    }

    /** Both roles check this: the controllers' port must not silently lack the security that is configured for it. */
    @ParameterizedTest
    @CsvSource({"SASL_SSL, SASL_SSL:SASL_SSL", "CONTROLLER, CONTROLLER:SASL_PLAINTEXT"})
    void saslOnTheControllersListenerIsRefused(String name, String map) {
        Map<String, String> values = Map.of(
                "process.roles", "controller",
                "node.id", "1",
                "controller.quorum.voters", "1@h:9093",
                "log.dirs", "/x",
                "controller.listener.names", name,
                "listener.security.protocol.map", map);
        assertThatThrownBy(() -> ControllerConfig.from(new ConfigReader("test", new HashMap<>(values))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("listener.security.protocol.map")
                .hasMessageContaining("use SSL");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listeners | OTHER://h:9092 | no entry for the listener OTHER",
                "listeners | h:9092 | expected NAME://host:port",
                "listeners | PLAINTEXT://h | expected host:port",
                "listeners | PLAINTEXT://h:70000 | expected a port from 0 to 65535",
                "listeners | PLAINTEXT://h:1,PLAINTEXT://h:2 | given twice",
                "advertised.listeners | PLAINTEXT://0.0.0.0:9092 | others cannot connect to",
                "inter.broker.listener.name | INTERNAL | INTERNAL must be in listeners",
                "listener.security.protocol.map | PLAINTEXT | expected NAME:PROTOCOL"
            })
    void whatCannotWorkIsRefused(String key, String value, String message) {
        assertThatThrownBy(() -> read(Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void twoListenersOnOnePortAreRefused() {
        assertThatThrownBy(() -> read(Map.of(
                        "listeners", "A://h:1,B://h:1",
                        "listener.security.protocol.map", "A:PLAINTEXT,B:PLAINTEXT",
                        "inter.broker.listener.name", "A")))
                .hasMessageContaining("port 1 is used twice");
    }

    private static Listeners read(Map<String, String> values) {
        ConfigReader reader = new ConfigReader("test", new HashMap<>(values));
        Listeners listeners = Listeners.read(reader);
        reader.finish(Set.of(NodeRole.BROKER));
        return listeners;
    }
}
