package io.tidemark.tool.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes short documents for tests. */
public final class Yaml {
    private Yaml() {}

    public static String topic(String name, String spec) {
        return document("kafka.strimzi.io/v1", "KafkaTopic", name, spec);
    }

    public static String user(String name, String spec) {
        return document("kafka.strimzi.io/v1beta2", "KafkaUser", name, spec);
    }

    public static String settings(String spec) {
        return document("tidemark.io/v1", "ClusterSettings", "cluster", spec);
    }

    public static String secret(String name, String password) {
        return "---\n{apiVersion: v1, kind: Secret, metadata: {name: %s}, stringData: {password: '%s'}}\n"
                .formatted(name, password);
    }

    /** @param rules each has a permission, an operation, a type and a name; a name that ends with a dash is a prefix */
    public static String acls(String... rules) {
        return Stream.of(rules)
                .map(rule -> rule.split(" ", -1))
                .map(words -> "{type: %s, operations: [%s], resource: {type: %s, name: '%s', patternType: %s}}"
                        .formatted(
                                words[0], words[1], words[2], words[3], words[3].endsWith("-") ? "prefix" : "literal"))
                .collect(Collectors.joining(", ", "authorization: {type: simple, acls: [", "]}"));
    }

    private static String document(String version, String kind, String name, String spec) {
        return "---\napiVersion: %s\nkind: %s\nmetadata: {name: '%s'}\nspec: {%s}\n"
                .formatted(version, kind, name, spec);
    }

    static Documents read(String text) {
        Documents documents = new Documents(null);
        documents.read("f.yaml", text.getBytes(UTF_8));
        return documents;
    }
}
