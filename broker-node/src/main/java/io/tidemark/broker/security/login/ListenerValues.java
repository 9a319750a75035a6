package io.tidemark.broker.security.login;

import io.tidemark.config.SecurityConfig;
import io.tidemark.config.SecurityProtocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/**
 * The security keys of one listener as Kafka's own table reads them (U1.1).
 *
 * @param parsed typed values with their defaults; a key for one mechanism has that mechanism's name in front
 */
public record ListenerValues(String name, SecurityProtocol protocol, Map<String, Object> parsed) {
    /** Kafka lists the delay among the keys of its own socket server. */
    private static final ConfigDef TABLE = new ConfigDef(BrokerSecurityConfigs.CONFIG_DEF)
            .define(
                    "connection.failed.authentication.delay.ms",
                    ConfigDef.Type.INT,
                    100,
                    ConfigDef.Range.atLeast(0),
                    ConfigDef.Importance.LOW,
                    "");

    /** Throws Kafka's ConfigException if a value is not valid. */
    public static ListenerValues of(String name, SecurityProtocol protocol, SecurityConfig security) {
        AbstractConfig config = new AbstractConfig(TABLE, security.values(), false);
        Map<String, Object> parsed = new HashMap<>(security.ofListener(name));
        parsed.putAll(config.valuesWithPrefixOverride(SecurityConfig.prefix(name)));
        return new ListenerValues(name, protocol, parsed);
    }

    /** Returns the enabled mechanisms; none if the listener has no logins. */
    public List<String> mechanisms() {
        return protocol.logsIn() ? list("sasl.enabled.mechanisms") : List.of();
    }

    public int integer(String key) {
        return (Integer) parsed.get(key);
    }

    public String text(String key) {
        return (String) parsed.get(key);
    }

    List<String> list(String key) {
        return parsed.get(key) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Returns Kafka's constant for the protocol. */
    public org.apache.kafka.common.security.auth.SecurityProtocol kafkaProtocol() {
        return org.apache.kafka.common.security.auth.SecurityProtocol.forName(protocol.name());
    }

    @Override
    public String toString() {
        return name;
    }
}
