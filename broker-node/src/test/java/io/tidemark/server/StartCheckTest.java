package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import io.tidemark.config.ConfigException;
import io.tidemark.config.NodeConfig;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * A node refuses to start if it would ignore a security setting in a file, a variable or a JVM option, and names all
 * such settings at once (U4.13).
 */
@Tag("cluster")
class StartCheckTest {
    private static final String TOKENS = "KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:1,SASL_PLAINTEXT://127.0.0.1:2"
            + " & KAFKA_SASL_ENABLED_MECHANISMS=OAUTHBEARER & KAFKA_TRANSACTION_PARTITION_VERIFICATION_ENABLE=false";

    @TempDir
    private Path root;

    private Path file;

    @BeforeEach
    void files() throws IOException {
        file = root.resolve("node.properties");
        SecretFile.write(root.resolve("server.jaas"), "KafkaServer { M required user_a=\"hunter2\"; };");
        SecretFile.write(root.resolve("own.properties"), "listeners=SASL_SSL://:9092");
        SecretFile.write(root.resolve("client.jaas"), "// KafkaServer {\nClient { M required; };");
    }

    /** @param given variables and options -D, separated by " & " */
    private StraySecurity surroundings(String given, Optional<Path> container) {
        Map<String, String> variables = new TreeMap<>();
        Map<String, String> properties = new TreeMap<>();
        for (String one : Splitter.on(" & ").omitEmptyStrings().split(given.replace("ROOT", root.toString()))) {
            String[] pair = one.replaceFirst("^-D", "").split("=", 2);
            (one.startsWith("-D") ? properties : variables).put(pair[0], pair[1]);
        }
        return new StraySecurity(variables, properties, container);
    }

    private List<String> refusals(StraySecurity stray, List<String> found) {
        ConfigException refusal =
                catchThrowableOfType(ConfigException.class, () -> StartCheck.before(file, stray, found));
        return refusal == null ? List.of() : refusal.problems();
    }

    private List<String> container(String given) throws IOException {
        StraySecurity stray = surroundings(given, Optional.of(root));
        ContainerSettings settings =
                ContainerSettings.read(stray.environment(), root, Path.of("../config/standalone.properties"));
        SecretFile.write(file, settings.values());
        return refusals(stray, settings.problems());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_CLIENT_USERS=shop                                    | --add-scram
            KAFKA_CLIENT_PASSWORDS_FILE=/run/secret                    | --add-scram
            KAFKA_INTER_BROKER_PASSWORD=hunter2                        | --add-scram
            KAFKA_TLS_CLIENT_AUTH=required                             | ssl.client.auth
            KAFKA_CFG_SSL_CLIENT_AUTH=required                         | no listener has TLS
            KAFKA_SSL_KEYSTORE_FILENAME=k.jks                          | no listener has TLS
            KAFKA_SSL_KEY_CREDENTIALS=hunter2                          | must name a file
            KAFKA_CONFIG_LISTENERS=PLAINTEXT://127.0.0.1:9092          | did you mean listeners?
            KAFKA_HOST_NAME=127.0.0.1                                  | in listeners
            kafka_authorizer_class_name=a.B                            | did you mean authorizer.class.name?
            KAKFA_SUPER_USERS=User:a                                   | did you mean super.users?
            AUTHORIZER_CLASS_NAME=a.B                                  | set KAFKA_AUTHORIZER_CLASS_NAME
            ssl.client.auth=required                                   | set KAFKA_SSL_CLIENT_AUTH
            TIDEMARK_LISTENERS=PLAINTEXT://127.0.0.1:9092              | set KAFKA_LISTENERS
            ALLOW_PLAINTEXT_LISTENER=no                                | SASL_SSL
            ENABLE_SSL=1                                               | SASL_SSL
            CONFLUENT_AUTHORIZER_ACCESS_RULE_PROVIDERS=ZK_ACL          | authorizer.class.name
            KAFKA_AUTHORIZER_CLASS_NAME=a.B & KAFKA_SUPER_USERS=User:ANONYMOUS | cannot load a.B
            KAFKA_LISTENERS=PLAINTEXT://:1 & KAFKA_CFG_LISTENERS=PLAINTEXT://127.0.0.1:1 | remove one of them
            -Djava.security.auth.login.config=ROOT/server.jaas         | no listener has a login
            -Djava.security.auth.login.conf=ROOT/server.jaas           | into KAFKA_OPTS
            EXTRA_ARGS=-Djava.security.auth.login.config=ROOT/server.jaas | into KAFKA_OPTS
            KAFKA_JMX_PASSWORD=hunter2 & -Dcom.sun.management.jmxremote.port=1 & -Dcom.sun.management.jmxremote.authenticate=false | KAFKA_JMX_OPTS
            -Dauthorizer.class.name=a.B                                | set KAFKA_AUTHORIZER_CLASS_NAME
            KAFKA_CONF_FILE=ROOT/own.properties                        | mount it as
            """)
    void containerRefusesWhatItWouldIgnore(String given, String remedy) throws IOException {
        assertThat(container(given)).singleElement().asString().contains(remedy).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_PORT=tcp://10.0.0.1:9092 & KAFKA_SERVICE_HOST=10.0.0.1 & KAFKA_SERVICE_PORT_SASL_SSL=9094",
                "KAFKA_TLS_PORT=tcp://10.0.0.1:9093 & KAFKA_TLS_PORT_9093_TCP_ADDR=10.0.0.1 & KAFKA_TLS_SERVICE_PORT=9093",
                "KAFKA_CONSOLE_PORT=tcp://10.0.0.1:8080 & CONSOLE_HOST=ui & SSL_CERT_FILE=/ca.pem & USER=root",
                "ALLOW_PLAINTEXT_LISTENER=yes & KAFKA_ENABLE_KRAFT=yes & KAFKA_KRAFT_CLUSTER_ID=a & BITNAMI_DEBUG=true",
                "KAFKA_CLIENT_USERS= & KAFKA_TLS_CLIENT_AUTH=none & KAFKA_ZOOKEEPER_PASSWORD=a & KAFKA_CFG_SUPER_USERS=",
                "CONFLUENT_METRICS_ENABLE=false & SCHEMA_REGISTRY_LISTENERS=http://registry:8081 & CONNECT_SASL_MECHANISM=PLAIN",
                "KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:1 & KAFKA_CFG_LISTENERS=PLAINTEXT://localhost:1",
                "-Djava.security.auth.login.config=ROOT/client.jaas"
            })
    void containerStartsWithLeftovers(String given) throws IOException {
        assertThat(container(given)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bitnami/kafka/config/server.properties            | super.users=User:a      | mount it as
            etc/kafka/kafka.properties                        | listeners=SSL://:9092   | mount it as
            opt/bitnami/kafka/config/kafka_jaas.conf          | KafkaServer {};         | into KAFKA_OPTS
            opt/bitnami/kafka/config/certs/kafka.keystore.jks | a                       | ssl.keystore.location
            mnt/shared/config/server.properties               | authorizer.class.name=a | is empty
            """)
    void containerRefusesAFileThatItWouldIgnore(String path, String text, String remedy) throws IOException {
        SecretFile.write(root.resolve("opt/kafka/config/server.properties"), "listeners=PLAINTEXT://:9092,C://:9093");
        SecretFile.write(root.resolve(path), text);
        assertThat(container("KAFKA_AUTHORIZER_CLASS_NAME="))
                .singleElement()
                .asString()
                .contains(path, remedy);
    }

    @Test
    void containerRefusesAMountedFileThatTurnsItsOwnRequestOff() throws IOException {
        SecretFile.write(root.resolve(ContainerSettings.MOUNTED), "authorizer.class.name=a\nauthorizer.class.name=");
        assertThat(container("")).singleElement().asString().contains("authorizer.class.name", "a later line");
    }

    @Test
    void startFromAFileRefusesOnlyVariablesOfServers() throws IOException {
        container("");
        String ofClients = "KAFKA_SASL_MECHANISM=PLAIN & KAFKA_SSL_KEYSTORE_LOCATION=/k & LISTENERS=SSL://:1";
        assertThat(refusals(surroundings(ofClients + " & KAFKA_CFG_LISTENERS=SSL://:1", Optional.empty()), List.of()))
                .singleElement()
                .asString()
                .contains("KAFKA_CFG_LISTENERS", "--from-env");
    }

    @Test
    void standaloneRefusesToReplaceASecuredListener() {
        for (String listeners : List.of("SASL_SSL://:9092", "PLAINTEXT://10.0.0.1:9092")) {
            Map<String, String> template = Map.of("listeners", listeners);
            assertThat(DevelopmentMain.replacedSafeguards(template, DevelopmentMain.settings(template, 1, root)))
                    .hasSize(listeners.startsWith("SASL") ? 1 : 0);
        }
    }

    @Test
    void oneStartNamesTheRefusalsOfKeysVariablesAndLogins() throws IOException {
        assertThat(String.join("\n", container(TOKENS + " & KAFKA_TLS_TYPE=PEM & SUPER_USERS=User:a")))
                .contains("verification", "tls.type", "SUPER_USERS", "jwks.endpoint.url", "expected.audience")
                .contains("listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class=", "Unsecured");
        container(TOKENS);
        assertThat(StartCheck.explain(file, catchThrowableOfType(ConfigException.class, () -> NodeConfig.load(file))))
                .contains("2 problems", "verification", "jwks.endpoint.url");
    }

    @Test
    void listenerNamesItsStoreAndItsLoginsAndNoPassword() throws IOException {
        List<String> refusals = container("KAFKA_LISTENERS=PLAINTEXT://:1,SASL_SSL://:2 & KAFKA_TLS_TYPE=PEM"
                + " & KAFKA_SASL_ENABLED_MECHANISMS=PLAIN & KAFKA_SASL_JAAS_CONFIG=M required user_a=my hunter2;");
        assertThat(refusals).hasSize(3);
        assertThat(String.join("\n", refusals))
                .contains("SASL_SSL: ssl.keystore", "SASL_SSL: sasl.jaas.config")
                .doesNotContain("hunter2");
    }

    @Test
    void nodesOfTheComposeFilePass() throws IOException {
        Object compose = new Yaml().load(Files.readString(Path.of("../config/compose.yml")));
        JsonNode tree = new ObjectMapper().valueToTree(compose);
        assertThat(tree.get("services")).hasSize(3);
        for (JsonNode service : tree.get("services")) {
            String variables = service.get("environment").properties().stream()
                    .map(variable ->
                            variable.getKey() + "=" + variable.getValue().asText())
                    .collect(Collectors.joining(" & "));
            assertThat(container(variables)).isEmpty();
        }
    }
}
