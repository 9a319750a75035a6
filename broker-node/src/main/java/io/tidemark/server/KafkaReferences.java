package io.tidemark.server;

import io.tidemark.config.References;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Replaces references in a node's file by the providers of Kafka's library, which a broker of Kafka uses too. */
public final class KafkaReferences implements References {
    @Override
    public Map<String, String> replace(Map<String, String> values) {
        Map<String, String> replaced = new TreeMap<>();
        try {
            new AbstractConfig(new ConfigDef(), values, false)
                    .originals()
                    .forEach((key, value) -> replaced.put(key, value.toString()));
        } catch (KafkaException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return replaced;
    }
}
