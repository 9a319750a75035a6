package io.tidemark.broker.api;

import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * The table of a broker's {@link OwnHandler}s, by the name of their resource. The parts fill it while the broker
 * starts, in any order, and the config APIs look up each request in it.
 */
public final class OwnHandlers {
    private final Map<String, OwnHandler> byName = new ConcurrentHashMap<>();

    /** @param name travels as the name of a topic, so it begins with a tilde, which no topic can have */
    public void register(String name, OwnHandler handler) {
        Preconditions.checkArgument(name.startsWith("~"), "%s could be the name of a topic", name);
        Preconditions.checkState(byName.putIfAbsent(name, handler) == null, "%s has two handlers", name);
    }

    /** Returns the handler for a resource of a config request, or null if the resource is one of Kafka's. */
    public OwnHandler find(byte type, String name) {
        return type == ConfigResource.Type.TOPIC.id() ? byName.get(name.split("\\?", 2)[0]) : null;
    }

    /** Returns the decoded parameters that follow the name of a resource. */
    public static Map<String, String> parameters(String name) {
        String query = name.contains("?") ? name.substring(name.indexOf('?') + 1) : "";
        try {
            return Map.copyOf(Maps.transformValues(
                    Splitter.on('&')
                            .omitEmptyStrings()
                            .withKeyValueSeparator('=')
                            .split(query),
                    value -> URLDecoder.decode(value, StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception(
                    "the parameters of a resource must be written as in a URL, each once");
        }
    }
}
