package io.tidemark.tool.secure;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.model.codec.Json;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The folder of one user: its password or certificate, and settings for four kinds of clients (U7.5). */
record ClientFiles(String name, Path folder, List<ClusterNode> nodes) {
    private static final String MECHANISM = "SCRAM-SHA-512";

    Path trust() {
        return folder.resolve("ca.pem");
    }

    Path key() {
        return folder.resolve("user.pem");
    }

    Path passwordFile() {
        return folder.resolve("password");
    }

    boolean hasCertificate() {
        return Files.exists(key());
    }

    boolean hasPassword() {
        return Files.exists(passwordFile());
    }

    String password() throws IOException {
        return Files.readString(passwordFile()).strip();
    }

    /** Writes the settings for the password or the certificate in the folder. */
    void write(String trusted) throws IOException {
        KeyFolder.update(trust(), trusted);
        for (Map.Entry<Path, String> file : settings().entrySet()) {
            SecretFile.write(file.getKey(), file.getValue());
        }
    }

    /** Like {@link #write}, but keeps the settings that are there, which the operator may have adjusted. */
    void complete(String trusted) throws IOException {
        KeyFolder.update(trust(), trusted);
        for (Map.Entry<Path, String> file : settings().entrySet()) {
            if (!Files.exists(file.getKey())) {
                SecretFile.write(file.getKey(), file.getValue());
            }
        }
    }

    private Map<Path, String> settings() throws IOException {
        Map<String, String> java = java();
        Map<String, String> spring = new LinkedHashMap<>();
        spring.put("spring.kafka.bootstrap-servers", java.remove("bootstrap.servers"));
        java.forEach((key, value) -> spring.put("spring.kafka.properties." + key, value));
        return Map.of(
                folder.resolve(name + ".properties"), properties(java()),
                folder.resolve("librdkafka.conf"), lines(librdkafka(), "=", value -> value),
                folder.resolve("kafka-python.json"), Json.of(python()) + "\n",
                folder.resolve("application.yml"), lines(spring, ": ", Json::of));
    }

    void delete() throws IOException {
        if (Files.exists(folder)) {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Returns the settings of Kafka's Java clients. */
    Map<String, String> java() throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("bootstrap.servers", bootstrap());
        settings.putAll(tls(trust(), hasCertificate() ? key() : null));
        if (!hasCertificate()) {
            settings.put("sasl.mechanism", MECHANISM);
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + name
                            + "\" password=\"" + password().replaceAll("[\\\\\"]", "\\\\$0") + "\";");
        }
        return settings;
    }

    /** @param key null for a client that logs in by SASL */
    static Map<String, String> tls(Path trust, Path key) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("security.protocol", key == null ? "SASL_SSL" : "SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", trust.toString());
        if (key != null) {
            settings.put("ssl.keystore.type", "PEM");
            settings.put("ssl.keystore.location", key.toString());
        }
        return settings;
    }

    private Map<String, String> librdkafka() throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("bootstrap.servers", bootstrap());
        settings.put("security.protocol", hasCertificate() ? "SSL" : "SASL_SSL");
        settings.put("ssl.ca.location", trust().toString());
        // Versions before 2.0 do not check the broker's name unless they are told to.
        settings.put("ssl.endpoint.identification.algorithm", "https");
        if (hasCertificate()) {
            settings.put("ssl.certificate.location", key().toString());
            settings.put("ssl.key.location", key().toString());
        } else {
            settings.put("sasl.mechanism", MECHANISM);
            settings.put("sasl.username", name);
            settings.put("sasl.password", password());
        }
        return settings;
    }

    private Map<String, Object> python() throws IOException {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("bootstrap_servers", Splitter.on(',').splitToList(bootstrap()));
        settings.put("security_protocol", hasCertificate() ? "SSL" : "SASL_SSL");
        settings.put("ssl_cafile", trust().toString());
        if (hasCertificate()) {
            settings.put("ssl_certfile", key().toString());
            settings.put("ssl_keyfile", key().toString());
        } else {
            settings.put("sasl_mechanism", MECHANISM);
            settings.put("sasl_plain_username", name);
            settings.put("sasl_plain_password", password());
        }
        return settings;
    }

    private String listener() {
        return hasCertificate() ? ClusterNode.CERTIFICATES : ClusterNode.CLIENTS;
    }

    /** True if the folder has a password or a certificate, and a broker has the listener for it. */
    boolean canLogIn() {
        return (hasCertificate() || hasPassword())
                && nodes.stream().anyMatch(node -> node.ports().containsKey(listener()));
    }

    String bootstrap() {
        return ClusterNode.bootstrap(nodes, listener());
    }

    /** Returns the text of a properties file. It has only ASCII, because Kafka's tools read it as ISO 8859-1. */
    static String properties(Map<String, String> settings) {
        return lines(
                settings,
                "=",
                value -> value.chars()
                        .mapToObj(letter -> letter == '\\' || letter < ' ' || letter > '~'
                                ? String.format(Locale.ROOT, "\\u%04x", letter)
                                : Character.toString(letter))
                        .collect(Collectors.joining()));
    }

    private static String lines(Map<String, String> settings, String between, Function<String, String> quoting) {
        StringBuilder text = new StringBuilder();
        settings.forEach((key, value) ->
                text.append(key).append(between).append(quoting.apply(value)).append('\n'));
        return text.toString();
    }
}
