package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the variables and mounts of Kafka's and Bitnami's container images become a node's settings. */
@Tag("core")
class ContainerSettingsTest {
    @TempDir
    private Path root;

    private Map<String, String> read(Map<String, String> environment) {
        return settings(environment).values();
    }

    private ContainerSettings settings(Map<String, String> environment) {
        return ContainerSettings.read(environment, root, Path.of("../config/standalone.properties"));
    }

    private void mount(String path, String text) throws IOException {
        SecretFile.write(root.resolve(path), text);
    }

    @Test
    void variablesOverrideTheFileAndThoseOfTheJvmAreNoKeys() throws IOException {
        mount("mnt/shared/config/server.properties", "node.id=1\nlog.dirs=/d\n");
        assertThat(read(Map.of(
                        "KAFKA_NODE_ID",
                        "2",
                        "KAFKA_ADVERTISED_LISTENERS",
                        "A://k:1,B://[::1]:2",
                        "KAFKA_HEAP_OPTS",
                        "-Xmx1g",
                        "KAFKA_JMX_PORT",
                        "1",
                        "KAFKA_LOG4J_LOGGERS",
                        "a=WARN",
                        "HOME",
                        "/")))
                .isEqualTo(Map.of(
                        "node.id",
                        "2",
                        "log.dirs",
                        "/d",
                        "advertised.listeners",
                        "A://k:1,B://[::1]:2",
                        "listeners",
                        "A://0.0.0.0:1,B://0.0.0.0:2",
                        "console.host",
                        "0.0.0.0"));
    }

    @Test
    void variablesOfAKubernetesServiceAreNoKeys() {
        Map<String, String> service = Map.of(
                "KAFKA_SERVICE_HOST",
                "10.0.0.1",
                "KAFKA_SERVICE_PORT",
                "9092",
                "KAFKA_SERVICE_PORT_CLIENTS",
                "9092",
                "KAFKA_PORT",
                "tcp://10.0.0.1:9092",
                "KAFKA_PORT_9092_TCP",
                "tcp://10.0.0.1:9092",
                "KAFKA_PORT_9092_TCP_PROTO",
                "tcp",
                "KAFKA_PORT_9092_TCP_PORT",
                "9092",
                "KAFKA_PORT_9092_TCP_ADDR",
                "10.0.0.1",
                "KAFKA_CONSOLE_PORT",
                "tcp://10.0.0.2:13092");

        assertThat(settings(service)).isEqualTo(settings(Map.of()));
    }

    @Test
    void consoleDoesNotPublishAListenerThatIsOnLoopback() {
        assertThat(read(Map.of("KAFKA_LISTENERS", "SSL://:9092,ADMIN://localhost:9094")))
                .doesNotContainKey("console.host");
        assertThat(read(Map.of(
                        "KAFKA_LISTENERS", "SSL://:9092,C://localhost:9093", "KAFKA_CONTROLLER_LISTENER_NAMES", "C")))
                .containsEntry("console.host", "0.0.0.0");
    }

    @Test
    void consoleListensWhereItsListenerDoes() {
        assertThat(read(Map.of("KAFKA_LISTENERS", "PLAINTEXT://10.0.0.5:9092")))
                .containsEntry("console.host", "10.0.0.5");
        assertThat(read(Map.of("KAFKA_CFG_LISTENERS", "PLAINTEXT://:9092,SASL_SSL://10.0.0.6:9094")))
                .containsEntry("console.host", "10.0.0.6");
    }

    @Test
    void bitnamisVariablesAreKeysAndYieldToKafkas() {
        ContainerSettings settings = settings(Map.of(
                "\uFEFFKAFKA_CFG_NODE_ID", "7\r",
                "KAFKA_CFG_NUM_PARTITIONS", "3",
                "KAFKA_NUM_PARTITIONS", "4",
                "KAFKA_CFG_BROKER_RACK", "",
                "KAFKA_CFG_LISTENER_NAME_SASL_SSL_SCRAM_SHA_512_SASL_JAAS_CONFIG", "M;"));
        assertThat(settings.values())
                .containsEntry("node.id", "7")
                .containsEntry("num.partitions", "4")
                .containsEntry("listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config", "M;")
                .doesNotContainKey("broker.rack");
        assertThat(settings.warnings()).singleElement().asString().contains("KAFKA_CFG_NUM_PARTITIONS");
    }

    @Test
    void bitnamisDirectoryDoesNotHideTheDataOfTheUsualOne() throws IOException {
        Map<String, String> environment = Map.of("KAFKA_CFG_LOG_DIRS", root + "/bitnami/kafka/data");
        assertThat(settings(environment).problems()).isEmpty();
        mount("var/lib/kafka/data/meta.properties", "");
        assertThat(settings(environment).problems()).singleElement().asString().contains("has its data in");
        mount("bitnami/kafka/data/meta.properties", "");
        assertThat(settings(environment).problems()).isEmpty();
    }

    /** The image has Bitnami's folders, so only the kernel's table shows a volume. */
    private void volumeAt(String point) throws IOException {
        Files.createDirectories(root.resolve("bitnami/kafka/data"));
        mount(
                "proc/self/mountinfo",
                "1 0 0:50 / / rw - overlay overlay rw\n2 1 8:1 /volumes/a " + point + " rw - ext4 /dev/sda1 rw\n");
    }

    @ParameterizedTest
    @CsvSource({
        "/bitnami, /bitnami/kafka/data",
        "/bitnami/kafka, /bitnami/kafka/data",
        "/bitnami/kafka/data, /bitnami/kafka/data",
        "/bitnami/kafka/config, /var/lib/kafka/data",
        "/var/lib/kafka/data, /var/lib/kafka/data"
    })
    void bitnamisVolumeGetsTheData(String point, String data) throws IOException {
        volumeAt(point);
        Files.createDirectories(root.resolve("var/lib/kafka/data/lost+found"));
        assertThat(read(Map.of())).containsEntry("log.dirs", root + data);

        mount(data.substring(1) + "/meta.properties", "");
        assertThat(read(Map.of())).containsEntry("log.dirs", root + data);
        assertThat(settings(Map.of()).problems()).isEmpty();
        assertThat(settings(Map.of()).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bitnami", "/tmp/kafka-logs"})
    void volumeDoesNotHideTheDataOfAnEarlierStart(String point) throws IOException {
        volumeAt(point);
        Files.createDirectories(root.resolve(point.substring(1)));
        mount("var/lib/kafka/data/orders-0/00000000000000000000.log", "");

        assertThat(settings(Map.of()).problems())
                .singleElement()
                .asString()
                .contains("has data in " + root + "/var/lib/kafka/data", point, "KAFKA_LOG_DIRS");
    }

    @Test
    void onlyAVariableChoosesBetweenBitnamisVolumeAndTheUsualDirectory() throws IOException {
        volumeAt("/bitnami");
        mount("var/lib/kafka/data/meta.properties", "");
        mount("bitnami/kafka/data/meta.properties", "");
        assertThat(settings(Map.of()).problems()).hasSize(1);

        ContainerSettings moved = settings(Map.of("KAFKA_LOG_DIRS", root + "/bitnami/kafka/data"));
        assertThat(moved.problems()).isEmpty();
        assertThat(moved.warnings()).isEmpty();
        ContainerSettings stayed = settings(Map.of("KAFKA_LOG_DIRS", root + "/var/lib/kafka/data"));
        assertThat(stayed.problems()).isEmpty();
        assertThat(stayed.warnings()).singleElement().asString().contains("not in the volume");
    }

    @Test
    void volumeAtKafkasDefaultKeepsItsDataBesideBitnamis() throws IOException {
        volumeAt("/bitnami");
        mount("tmp/kafka-logs/meta.properties", "");
        assertThat(read(Map.of())).containsEntry("log.dirs", root + "/tmp/kafka-logs");
        assertThat(settings(Map.of()).problems()).isEmpty();
    }

    @Test
    void brokerWithoutListenersIsReachedFromOutsideItsContainer() {
        assertThat(read(Map.of("KAFKA_PROCESS_ROLES", "broker"))).containsEntry("listeners", "PLAINTEXT://:9092");
        assertThat(read(Map.of("KAFKA_PROCESS_ROLES", "controller"))).doesNotContainKey("listeners");
    }

    @Test
    void onlyANodeOfNoClusterIsStandalone() {
        assertThat(read(Map.of()))
                .containsEntry("process.roles", "broker,controller")
                .containsEntry("log.dirs", root + "/var/lib/kafka/data");
        assertThat(read(Map.of("KAFKA_NODE_ID", "2"))).doesNotContainKeys("process.roles", "controller.quorum.voters");
    }

    @Test
    void volumeAtKafkasDefaultGetsTheData() throws IOException {
        Path volume = Files.createDirectories(root.resolve("tmp/kafka-logs"));
        assertThat(read(Map.of())).containsEntry("log.dirs", volume.toString());
    }

    @Test
    void secretsAreFilesAndAMissingOneNamesItsVariable() throws IOException {
        Map<String, String> environment =
                Map.of("KAFKA_SSL_KEYSTORE_FILENAME", "k.jks", "KAFKA_SSL_KEY_CREDENTIALS", "key");
        assertThat(settings(environment).problems()).singleElement().asString().contains("KAFKA_SSL_KEY_CREDENTIALS");
        mount("etc/kafka/secrets/key", "se cret\r\n");
        assertThat(read(environment))
                .containsEntry("ssl.keystore.location", root + "/etc/kafka/secrets/k.jks")
                .containsEntry("ssl.key.password", "se cret");
    }
}
