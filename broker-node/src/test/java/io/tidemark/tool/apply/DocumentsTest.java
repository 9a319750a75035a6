package io.tidemark.tool.apply;

import static io.tidemark.tool.apply.Yaml.read;
import static io.tidemark.tool.apply.Yaml.topic;
import static io.tidemark.tool.apply.Yaml.user;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import io.tidemark.model.metadata.Acl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads files as teams and their tools write them. */
@Tag("core")
class DocumentsTest {
    private static final String PASSWORD =
            "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: app-db, key: pw}}}}";

    @TempDir
    Path root;

    @Test
    void listOfKubectlIsReadWithItsStatusAndOlderForms() {
        Documents documents = read("""
                apiVersion: v1
                kind: List
                metadata: {resourceVersion: ""}
                items:
                - apiVersion: kafka.strimzi.io/v1beta2
                  kind: KafkaTopic
                  metadata: {name: pay, uid: 1, labels: {strimzi.io/cluster: c}}
                  spec: {topicName: Pay_1, partitions: 3, config: &usual {retention.ms: 6.048e+08, segment.bytes: "1073741824"}}
                  status: {conditions: [{type: Ready}]}
                - apiVersion: kafka.strimzi.io/v1
                  kind: KafkaTopic
                  metadata: {name: log}
                  spec: {config: {<<: *usual, retention.ms: 9223372036854775807}}
                - apiVersion: kafka.strimzi.io/v1beta2
                  kind: KafkaTopic
                  metadata: {name: consumer-offsets---84e7}
                  spec: {topicName: __consumer_offsets}
                - apiVersion: kafka.strimzi.io/v1beta1
                  kind: KafkaUser
                  metadata: {name: app}
                  spec:
                    authentication: {type: tls}
                    authorization:
                      type: simple
                      acls:
                      - {resource: {type: cluster}, operation: IdempotentWrite, host: "*"}
                      - {resource: {type: transactionalId, name: tx, patternType: prefix}, operations: [Write], host: "::1"}
                - {apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, spec: {anything: 1}}
                ---
                ---
                replicaCount: 3
                """);

        Definitions files = documents.definitions();
        assertThat(files.topics().get("Pay_1").settings())
                .isEqualTo(Map.of("retention.ms", "604800000", "segment.bytes", "1073741824"));
        assertThat(files.topics().get("log").settings())
                .isEqualTo(Map.of("retention.ms", "9223372036854775807", "segment.bytes", "1073741824"));
        assertThat(files.users().get("CN=app").acls().keySet())
                .map(Acl::toString)
                .containsExactly(
                        "ALLOW User:CN=app IDEMPOTENT_WRITE from * on CLUSTER LITERAL kafka-cluster",
                        "ALLOW User:CN=app WRITE from 0:0:0:0:0:0:0:1 on TRANSACTIONAL_ID PREFIXED tx");
        assertThat(documents.skipped())
                .isEqualTo(Map.of("Kafka", 1, "KafkaTopic of an internal topic", 1, "without a kind", 1));
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(topic("t", "partition: 3"), "line 5: unknown key partition"),
                Arguments.of(topic("t", "partitions: 0"), "line 5: partitions must be a whole number"),
                Arguments.of(topic("t", "config: {retention.ms: }"), "line 5: retention.ms must be one value"),
                Arguments.of(topic("t", "").replace("spec:", "sepc:"), "line 5: unknown key sepc"),
                Arguments.of(topic("t", "").replace("KafkaTopic", "KafkaTopics"), "line 2: the kind must be"),
                Arguments.of(topic("t", "").replace("KafkaTopic", "KAFKATOPIC"), "line 2: the kind must be"),
                Arguments.of(topic("t", "").replace("kafka.strimzi", "KAFKA.STRIMZI"), "line 2: the apiVersion"),
                Arguments.of(topic("t", "partitions: {{ .Values.partitions }}"), "render it first"),
                Arguments.of(topic("t", "").replace("/v1", "/v9"), "line 2: the apiVersion"),
                Arguments.of(
                        topic("t", "") + topic("u", "topicName: t"),
                        "line 7: the topic t is defined in f.yaml, line 2 too"),
                Arguments.of(user("u", Yaml.acls("allow read topic t")), "read is not one of All, Read"),
                Arguments.of(user("u", "quotas: {producerRate: 1}"), "unknown key producerRate"),
                Arguments.of(user("u", "authentication: {type: scram-sha-512, password: hunter2}"), "valueFrom"),
                Arguments.of("stringData:\n  password: *hunter2\n", "line 2: not valid YAML"),
                Arguments.of(
                        topic("t", "").replace("'t'", "t, labels: {strimzi.io/cluster: a}")
                                + topic("u", "").replace("'u'", "u, labels: {strimzi.io/cluster: b}"),
                        "--strimzi-cluster"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeIsNamedWithItsFileAndLineAndWithoutAPassword(String text, String message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(FileMistake.class)
                .hasMessageStartingWith("f.yaml, line ")
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,\uFEFF", "UTF-16LE,\uFEFF", "UTF-16BE,\uFEFF", "UTF-8,''"})
    void fileFromWindowsGivesTheSameResult(String encoding, String mark) {
        String text = "# für alle\n" + topic("t", "partitions: 2");
        Documents documents = new Documents(null);

        documents.read("f.yaml", (mark + text.replace("\n", "\r\n")).getBytes(Charset.forName(encoding)));

        assertThat(documents.definitions()).isEqualTo(read(text).definitions());
    }

    @Test
    void fileInLatin1IsNamed() {
        assertThatThrownBy(
                        () -> new Documents(null).read("f.yaml", "# für alle\n".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("save it as UTF-8");
    }

    @Test
    void foldersAreReadWithTheirSubfoldersAndEachFileOnce() throws IOException {
        Path file =
                Files.writeString(Files.createDirectories(root.resolve("a/b")).resolve("t.YML"), topic("t", ""));
        Files.writeString(Files.createDirectory(root.resolve(".git")).resolve("x.yaml"), "]");
        Files.writeString(root.resolve("README.md"), "]");
        Files.createSymbolicLink(root.resolve("a/up"), root);
        Documents documents = new Documents(null);

        DefinitionFiles.read(
                List.of(root.toString(), file.toString(), "-"),
                new ByteArrayInputStream(topic("u", "").getBytes(UTF_8)),
                documents);

        assertThat(documents.definitions().topics()).containsOnlyKeys("t", "u");
    }

    @Test
    void passwordThatStrimziHasGeneratedIsFoundByTheStatus() throws IOException {
        Documents documents = read(user("u", "authentication: {type: scram-sha-512}") + "status: {secret: kafka-u}\n"
                + Yaml.secret("kafka-u", "kept"));

        assertThat(new Passwords(documents, _ -> null, null).byUser()).containsEntry("u", "kept");
    }

    @Test
    void passwordComesFromASecretElseAVariableElseAFile() throws IOException {
        Files.writeString(Files.createDirectory(root.resolve("app-db")).resolve("pw"), "\uFEFFof file\r\n");
        Map<String, String> variables = Map.of("SECRET_APP_DB_PW", "of variable");
        String secret = "---\n{apiVersion: v1, kind: Secret, metadata: {name: app-db}, data: {pw: b2Ygc2VjcmV0Cg==}}";
        Documents plain = read(user("u", PASSWORD));

        assertThat(new Passwords(read(user("u", PASSWORD) + secret), variables::get, root).byUser())
                .containsEntry("u", "of secret");
        assertThat(new Passwords(plain, variables::get, root).byUser()).containsEntry("u", "of variable");
        assertThat(new Passwords(plain, _ -> null, root).byUser()).containsEntry("u", "of file");
        assertThat(new Passwords(plain, _ -> null, null).missing().get("u")).contains("set SECRET_APP_DB_PW");
    }
}
