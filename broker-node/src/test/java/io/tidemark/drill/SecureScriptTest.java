package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.SavedText;
import io.tidemark.drill.ScriptsTest.Result;
import io.tidemark.node.ClientSettings;
import io.tidemark.server.NodeClasses;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Secures a cluster that has data, and operates it (U7.1, U7.2, U7.4). The broker is on this machine. The controller is
 * on a machine that only a stand-in for ssh reaches, and whose name only Java resolves.
 */
@Tag("long")
class SecureScriptTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath().normalize();

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private int port;

    @BeforeEach
    void twoMachines() throws IOException {
        port = freePorts();
        Path ssh = Files.createDirectories(folder.resolve("bin")).resolve("ssh");
        Files.writeString(ssh, "#!/bin/sh\nfor last; do :; done\nexec sh -c \"$last\"\n");
        assertThat(ssh.toFile().setExecutable(true)).isTrue();
        Files.createSymbolicLink(
                Files.createDirectories(folder.resolve("install/current")).resolve("bin"), SCRIPTS);
        Files.writeString(
                folder.resolve("hosts"),
                "127.0.0.1 far.invalid localhost " + InetAddress.getLocalHost().getHostName() + "\n");
        Files.write(
                folder.resolve("two.conf"),
                List.of(
                        "host far.invalid install=" + folder.resolve("install") + " data=" + folder.resolve("far"),
                        "101 controller far.invalid " + (port + 1) + " controller",
                        "1 broker 127.0.0.1 " + port + " broker",
                        "security none",
                        "set all default.replication.factor=1",
                        "set all ssl.reload.interval.ms=200"));
        environment.putAll(NodeClasses.environment());
        environment.putAll(Map.of(
                "PATH",
                folder.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_TOOL_OPTIONS",
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "TIDEMARK_INVENTORY",
                folder.resolve("two.conf").toString(),
                "TIDEMARK_SECRET",
                folder.resolve("secret").toString(),
                "TIDEMARK_SSH_CONTROL_DIR",
                folder.resolve("connections").toString()));
    }

    @AfterEach
    void down() throws Exception {
        cluster("down");
    }

    @Test
    void clusterWithDataIsSecuredAndOperated() throws Exception {
        succeeds("format");
        succeeds("up");
        assertThat(send(Map.of("bootstrap.servers", "127.0.0.1:" + port), "orders"))
                .isZero();
        succeeds("down");

        assertThat(succeeds("secure"))
                .contains("a message of admin has passed", "was refused", "--command-config " + file("admin"));
        assertThat(send(settings("admin"), "orders")).as("the data is kept").isEqualTo(1);
        assertThat(folder.resolve("far/security").toFile().list()).containsExactly("nodes");
        assertThat(folder.resolve("far/security/nodes").toFile().list()).containsExactly("101");

        usersHaveOnlyTheirRights();
        checkNamesTheWrongKey();
        issuersAreReplacedWithoutRestart();
        oldPasswordIsNotPutBack();

        assertThat(succeeds("secure", "status"))
                .contains("User:CN=ann (certificate): write topic orders", "HTTPS", "nothing is open");
        succeeds("wait-healthy");
        succeeds("user", "remove", "shop");
        assertThat(succeeds("user", "list", "--json")).contains("User:admin").doesNotContain("shop");
    }

    private void usersHaveOnlyTheirRights() throws Exception {
        succeeds("user", "add", "shop", "--produce", "ord*", "--quota", "producer_byte_rate=1000000");
        assertThat(send(settings("shop"), "orders")).isEqualTo(2);
        assertThatThrownBy(() -> send(settings("shop"), "other")).hasCauseInstanceOf(TopicAuthorizationException.class);
        succeeds("user", "add", "ann", "--cert", "--produce", "orders");
        assertThat(send(settings("ann"), "orders")).isEqualTo(3);

        Map<String, String> secret = SavedText.properties(folder.resolve("secret"));
        SecretFile.write(
                folder.resolve("clients.pem"),
                pem("PRIVATE KEY", secret.get("1.clients.key"))
                        + pem("CERTIFICATE", secret.get("1.clients.certificate")));
        Issuer ofClients = new Issuer(Issued.read(folder.resolve("clients.pem")));
        for (String name : List.of("admin", "operator-admin")) {
            Map<String, String> impostor = settings("ann");
            impostor.put(
                    "ssl.keystore.location",
                    ofClients
                            .issue(name, Instant.now().plusSeconds(600), List.of())
                            .writePem(folder.resolve("impostor.pem"))
                            .toString());
            assertThatThrownBy(() -> send(impostor, "orders")).hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    private static String pem(String kind, String base64) {
        return "-----BEGIN " + kind + "-----\n" + base64 + "\n-----END " + kind + "-----\n";
    }

    /** Another operator has replaced the password that the folder has. */
    private void oldPasswordIsNotPutBack() throws Exception {
        Path password = file("shop").resolveSibling("password");
        String old = Files.readString(password);
        succeeds("user", "add", "shop", "--renew");
        Map<String, String> current = settings("shop");
        current.put("ssl.truststore.location", settings("admin").get("ssl.truststore.location"));
        Files.writeString(password, old);
        assertThat(succeeds("user", "add", "shop", "--produce", "orders")).contains("keeps a password");
        assertThat(send(current, "orders")).isPositive();
    }

    private void checkNamesTheWrongKey() throws Exception {
        Path wrong = Files.writeString(
                folder.resolve("wrong.properties"),
                Files.readString(file("shop")).replace("password=\"", "password=\"x"));
        Result check = cluster("secure", "check", "127.0.0.1:" + port, wrong.toString());
        assertThat(check.status()).isEqualTo(1);
        assertThat(check.out()).contains("SASL_SSL", "CN=broker-1", "SCRAM-SHA-512", "password in sasl.jaas.config");
    }

    private void issuersAreReplacedWithoutRestart() throws Exception {
        Map<String, String> stolen = settings("ann");
        stolen.put(
                "ssl.keystore.location",
                Files.copy(Path.of(stolen.get("ssl.keystore.location")), folder.resolve("stolen.pem"))
                        .toString());
        succeeds("secure", "rotate", "--issuers", "begin");
        assertThat(send(stolen, "orders")).isEqualTo(4);
        assertThat(succeeds("secure", "rotate", "--issuers", "finish")).doesNotContain("when they start");
        assertThat(send(settings("ann"), "orders")).isGreaterThan(4);
        assertThatThrownBy(() -> send(stolen, "orders")).hasCauseInstanceOf(SslAuthenticationException.class);
    }

    private Path file(String user) {
        return folder.resolve("data/security/users/" + user + "/" + user + ".properties");
    }

    private Map<String, String> settings(String user) {
        return new HashMap<>(ClientSettings.read(file(user)));
    }

    /** Returns the offset of a new record. */
    private static long send(Map<String, String> client, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                new HashMap<String, Object>(client), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, 0, null, "")).get().offset();
        }
    }

    private String succeeds(String... command) throws Exception {
        Result result = cluster(command);
        assertThat(result.status()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    private Result cluster(String... command) throws Exception {
        List<String> words = new ArrayList<>(List.of(
                SCRIPTS.resolve("cluster.sh").toString(),
                "--data",
                folder.resolve("data").toString()));
        words.addAll(List.of(command));
        return ScriptsTest.run(words, environment);
    }

    /** Returns a port from which both nodes find all their ports free. */
    static int freePorts() {
        return IntStream.range(15_000, 16_000)
                .filter(first -> IntStream.of(0, 1, 1_000, 1_001, 2_000, 3_000).allMatch(more -> isFree(first + more)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
