package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the table of keys with the code that reads them. */
@Tag("core")
class KeysTest {
    @Test
    void tableContainsTheKeysThatEachRoleReads() {
        assertThat(KnownKeys.of(NodeRole.BROKER)).isEqualTo(keysReadBy(BrokerConfig::read));
        assertThat(KnownKeys.of(NodeRole.CONTROLLER)).isEqualTo(keysReadBy(ControllerConfig::read));
    }

    @Test
    void defaultsAreAllowedValues() {
        for (Key key : Keys.all()) {
            if (key.standard() != null && key.range() != null) {
                assertThat(Long.parseLong(key.standard()))
                        .as(key.name())
                        .isBetween(key.range().min(), key.range().max());
            }
            if (!key.choices().isEmpty()) {
                assertThat(key.choices()).as(key.name()).contains(key.standard());
            }
        }
    }

    /** Some readers contain their default as a value rather than using the text in the table. */
    @Test
    void explicitDefaultChangesNothing() {
        Map<String, String> required = Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:9101",
                "log.dirs", "/data",
                "advertised.listeners", "PLAINTEXT://localhost:9092");
        Map<String, String> all = new HashMap<>(required);
        Keys.all().stream()
                .filter(key -> key.standard() != null && !key.roles().isEmpty())
                .forEach(key -> all.put(key.name(), key.standard()));
        // The controllers decide about these if the broker's file does not contain them.
        all.keySet().removeAll(Set.of("num.partitions", "default.replication.factor"));
        // Without these, __transaction_state begins with the brokers that are there.
        all.keySet().removeAll(Set.of("transaction.state.log.replication.factor", "transaction.state.log.min.isr"));
        assertThat(BrokerConfig.from(new ConfigReader("all", all)))
                .usingRecursiveComparison()
                .usingOverriddenEquals()
                .ignoringFields("shown", "forControllers")
                .isEqualTo(BrokerConfig.from(new ConfigReader("required", required)));
        assertThat(ControllerConfig.from(new ConfigReader("all", all)))
                .usingRecursiveComparison()
                .usingOverriddenEquals()
                .ignoringFields("clusterValues")
                .isEqualTo(ControllerConfig.from(new ConfigReader("required", required)));
    }

    @Test
    void nodeShowsGivenAndComputedValues() {
        KeyValues shown = BrokerConfig.from(new ConfigReader(
                        "file",
                        Map.of(
                                "process.roles", "broker",
                                "node.id", "1",
                                "controller.quorum.voters", "101@localhost:9101",
                                "log.dirs", "/data",
                                "listeners", "PLAINTEXT://localhost:9092",
                                "num.io.threads", "8",
                                "delete.topic.enable", "false")))
                .shown();
        assertThat(shown.given())
                .containsOnlyKeys("process.roles", "node.id", "controller.quorum.voters", "log.dirs", "listeners");
        assertThat(shown.standard(Keys.get("health.port"))).isEqualTo("10092");
        assertThat(shown.standard(Keys.get("advertised.listeners"))).isEqualTo("PLAINTEXT://localhost:9092");
        assertThat(shown.standard(Keys.get("log.segment.bytes"))).isEqualTo("1073741824");
        assertThat(shown.keys()).contains(Keys.get("log.preallocate")).doesNotContain(Keys.get("delete.topic.enable"));
    }

    @Test
    void everyKeyIsExplainedInOneSentence() {
        assertThat(Keys.all())
                .allSatisfy(key -> assertThat(key.documentation()).matches("[A-Z0-9][^.]*([.][^ ][^.]*)*[.]"));
    }

    @Test
    void errorNamesAKeyWithoutARow() {
        assertThatThrownBy(() -> Keys.get("log.colour"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("log.colour");
    }

    private static Set<String> keysReadBy(Consumer<ConfigReader> section) {
        // The listener has a host, since this machine's name would be resolved otherwise.
        ConfigReader reader = new ConfigReader("no properties", Map.of("listeners", "PLAINTEXT://localhost:9092"));
        section.accept(reader);
        return reader.asked();
    }
}
