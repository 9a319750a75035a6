package io.tidemark.config;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The schema registry with which the console or a command decodes records. The keys are those of Confluent's clients.
 *
 * @param urls the addresses of one registry, without a slash at the end; empty if there is none
 * @param userInfo USER:PASSWORD, or empty
 * @param tls the keys {@code ssl.truststore.*}; empty if Java's own trust store applies
 */
public record SchemaRegistryConfig(List<String> urls, String userInfo, Map<String, String> tls) {
    private static final String PREFIX = "schema.registry.";
    private static final String TRUST = "ssl.truststore.";

    public static final String URL = PREFIX + "url";
    public static final String USER_INFO = PREFIX + "basic.auth.user.info";

    /** Describes the value that {@link #URL} needs. */
    public static final String FORM =
            "expected an address such as https://registry.example:8081; a password belongs in " + USER_INFO;

    static List<KeyRow> rows() {
        return List.of(
                KeyRow.list(URL, null).says("Addresses of the schema registry with which the console decodes records."),
                KeyRow.of(USER_INFO, Key.Type.PASSWORD).says("USER:PASSWORD for the schema registry."),
                KeyRow.text(PREFIX + TRUST + "location", null)
                        .says("Trust store for the schema registry; else Java's own."),
                KeyRow.of(PREFIX + TRUST + "password", Key.Type.PASSWORD)
                        .says("Password of the schema registry's trust store."),
                KeyRow.text(PREFIX + TRUST + "type", "JKS")
                        .says("Type of the schema registry's trust store: JKS, PKCS12 or PEM."));
    }

    /** Notes a problem without quoting a wrong address, which may hold a password. */
    public static SchemaRegistryConfig read(ConfigReader reader) {
        if (!isValid(reader.text(URL))) {
            reader.problem(URL + ": " + FORM);
        }
        Map<String, String> tls = new HashMap<>();
        List.of("location", "password", "type").forEach(key -> tls.put(TRUST + key, reader.text(PREFIX + TRUST + key)));
        tls.values().removeIf(String::isEmpty);
        return new SchemaRegistryConfig(
                split(reader.text(URL)),
                reader.text(USER_INFO),
                tls.containsKey(TRUST + "location") ? Map.copyOf(tls) : Map.of());
    }

    private static List<String> split(String urls) {
        return Splitter.on(',')
                .trimResults(CharMatcher.anyOf(" /"))
                .omitEmptyStrings()
                .splitToList(urls);
    }

    public static boolean isValid(String urls) {
        try {
            return split(urls).stream()
                    .allMatch(url ->
                            url.matches("https?://[^@?#]+") && URI.create(url).getHost() != null);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Leaves out the secrets. */
    @Override
    public String toString() {
        return "SchemaRegistryConfig" + urls;
    }
}
