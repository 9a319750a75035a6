package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class KafkaKeysTest {
    @Test
    void aKeyHasAnEffectOrAReason() {
        Set<String> read = new TreeSet<>(GroupKeys.names());
        Keys.all().forEach(key -> read.add(key.name()));
        read.add("config.providers");
        read.addAll(SecurityKeys.names());
        for (String name : KafkaKeys.names()) {
            assertThat(KafkaKeys.withoutEffect(name).isPresent())
                    .as("%s: a key that nobody reads has a reason, and no other", name)
                    .isNotEqualTo(read.contains(name));
        }
    }

    @Test
    void theReasonAlsoHoldsForASingleListener() {
        assertThat(KafkaKeys.withoutEffect("listener.name.plain-9092.delegation.token.secret.key"))
                .get()
                .extracting(Key::sensitive, Key::dynamic)
                .containsExactly(true, false);
        assertThat(KafkaKeys.withoutEffect("log.retention.hours")).isEmpty();
    }
}
