package io.tidemark.drill.bench;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/** The settings with which clients connect to a secured cluster of scripts/dev/bench.sh. */
record Login(Map<String, Object> settings) {
    /** For a plain listener. */
    static final Login NONE = new Login(Map.of());

    /** The suite that the servers of both targets use among each other, too. */
    static final String SUITE = "TLS_AES_128_GCM_SHA256";

    /** Logs in with PLAIN over TLS. A user's name is also its password. */
    static Login of(String user, Path trusted) {
        return new Login(Map.of(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                "SASL_SSL",
                SslConfigs.SSL_CIPHER_SUITES_CONFIG,
                SUITE,
                SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG,
                "PEM",
                SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
                trusted.toString(),
                SaslConfigs.SASL_MECHANISM,
                "PLAIN",
                SaslConfigs.SASL_JAAS_CONFIG,
                PlainLoginModule.class.getName() + " required username=" + user + " password=" + user + ";"));
    }

    /** Returns a client's settings together with these. */
    Map<String, Object> with(Map<String, Object> client) {
        Map<String, Object> all = new HashMap<>(client);
        all.putAll(settings);
        return all;
    }
}
