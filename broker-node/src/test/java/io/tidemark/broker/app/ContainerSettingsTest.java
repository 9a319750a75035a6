package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The variables and mounts of Kafka's image. */
@Tag("core")
class ContainerSettingsTest {
    @TempDir
    private Path root;

    private Map<String, String> read(Map<String, String> environment) {
        return ContainerSettings.read(environment, root, Path.of("../config/standalone.properties"))
                .values();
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
    void consoleDoesNotPublishAListenerThatIsOnLoopback() {
        assertThat(read(Map.of("KAFKA_LISTENERS", "SSL://:9092,ADMIN://localhost:9094")))
                .doesNotContainKey("console.host");
        assertThat(read(Map.of(
                        "KAFKA_LISTENERS", "SSL://:9092,C://localhost:9093", "KAFKA_CONTROLLER_LISTENER_NAMES", "C")))
                .containsEntry("console.host", "0.0.0.0");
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
        assertThatThrownBy(() -> read(environment)).hasMessageContaining("KAFKA_SSL_KEY_CREDENTIALS");
        mount("etc/kafka/secrets/key", "se cret\r\n");
        assertThat(read(environment))
                .containsEntry("ssl.keystore.location", root + "/etc/kafka/secrets/k.jks")
                .containsEntry("ssl.key.password", "se cret");
    }
}
