package io.tidemark.tool.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.SavedText;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.quorum.files.DirectorySource;
import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants a secret in every place of a secured cluster where one can stand, and searches its bundles for them: while all nodes run,
 * after a crash, and when all are stopped. Each secret that the test chooses contains "s3cr".
 */
@Tag("long")
class BundleTest {
    private static final Path SCRIPTS = Path.of("../scripts").toAbsolutePath();

    @TempDir
    Path data;

    private final Map<String, String> environment = new HashMap<>(NodeClasses.environment());
    private final Set<String> secrets = new TreeSet<>(Set.of("s3cr"));
    private ProcessCluster cluster;

    private String succeeds(String command) throws Exception {
        Run run = cluster.run(SCRIPTS.resolve("cluster.sh"), command, environment);
        assertThat(run.status()).as(command + ": " + run.output()).isZero();
        return run.output();
    }

    @Test
    void bundleExplainsAnIncidentAndHasNoSecret() throws Exception {
        environment.put("AWS_SECRET_ACCESS_KEY", "s3cr-variable");
        environment.put("JDK_JAVA_OPTIONS", "-Dlibrary.password=s3cr-property");
        try (ProcessCluster secured = ProcessCluster.ofOneBroker(
                data,
                "set all plug.in.account=s3cr-plug-in",
                "set broker schema.registry.url=http://127.0.0.1:1",
                "set broker schema.registry.basic.auth.user.info=me:s3cr-registry")) {
            cluster = secured;
            succeeds("secure");
            succeeds("user add shop --produce orders");
            plantAsClient();
            collectGeneratedSecrets();
            // A library or a plug-in could log any secret that its process knows.
            Files.writeString(
                    data.resolve("cluster/logs/node-1/stderr.log"),
                    "s3cr-variable s3cr-plug-in me:s3cr-registry " + Files.readString(security("nodes/1/health.token"))
                            + "\n",
                    APPEND);

            assertThat(bundle("running", "").keySet())
                    .contains(
                            "health.txt",
                            "check.txt",
                            "metadata.log",
                            "latency.txt",
                            "node-1/latency.json",
                            "node-1/stderr.log")
                    .contains("node-101/threads.txt", "node-101/metrics.txt", "node-101/node.log");
            assertThat(cluster.run(SCRIPTS.resolve("cluster.sh"), "check --all", environment)
                            .output())
                    .contains("certificate of CLIENTS: It expires in", "broker 1: It reaches 1 port")
                    .doesNotContain("not examined");
            tokenOfMonitoringGetsNoEvidence();

            succeeds("pause 101");
            assertThat(bundle("paused", "threads, metrics and warnings: the node is paused")
                            .keySet())
                    .contains("metadata.log", "node-101/node.log");
            succeeds("resume 101");
            succeeds("wait-healthy");

            succeeds("kill 1");
            Map<String, String> crashed = bundle("crashed", "missing: node-1/ threads");
            assertThat(crashed.get("health.txt")).contains("broker 1 was killed or crashed");
            assertThat(crashed.get("node-1/node.properties")).contains("plug.in.account=[hidden]");

            succeeds("down");
            assertThat(bundle("stopped", "missing: node-101/ threads").keySet()).contains("node-101/node.log");
            assertThat(tidemark("metadata why --bundle " + data.resolve("stopped.zip")))
                    .contains("topics orders (1 partition)", "broker 1 lost");
            assertThat(tidemark("metadata show --at now --bundle " + data.resolve("stopped.zip")))
                    .contains("orders-0: leader none", "plug.in.setting=[hidden]");
        }
    }

    private Path security(String name) {
        return data.resolve("cluster/security").resolve(name);
    }

    private void plantAsClient() throws Exception {
        Map<String, Object> login = new HashMap<>(SavedText.properties(security("users/admin/admin.properties")));
        try (Admin admin = Admin.create(login);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(login, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("gone", 1, (short) 1)))
                    .all()
                    .get();
            ProducerRecord<String, String> record = new ProducerRecord<>("orders", "s3cr-key", "s3cr-value");
            record.headers().add("s3cr-header", new byte[0]);
            producer.send(record).get();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("plug.in.setting", "s3cr-setting"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            // The metadata log keeps the offsets of a deleted topic.
            admin.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition("gone", 0), new OffsetAndMetadata(0, "s3cr-offset")))
                    .all()
                    .get();
            admin.deleteTopics(List.of("gone")).all().get();
        }
    }

    /** Adds the passwords, private keys and tokens that {@code secure} has made, and the users' keys in the metadata log. */
    private void collectGeneratedSecrets() throws IOException {
        Pattern secret = Pattern.compile("(?:password=\\\\?\"|PRIVATE KEY-----\\s+)([\\w+/-]{16,})");
        try (Stream<Path> files = Files.walk(security(""))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = Files.readString(file, ISO_8859_1);
                secret.matcher(text).results().forEach(found -> secrets.add(found.group(1)));
                if (file.toString().endsWith(".token")) {
                    secrets.add(text.strip());
                }
            }
        }
        int inFiles = secrets.size();
        new DirectorySource(data.resolve("cluster/controller-101"), finding -> {}).read(0, Long.MAX_VALUE, entry -> {
            for (MetadataRecord record :
                    entry.isMetadata() ? RecordCodec.decode(entry.data()).records() : List.<MetadataRecord>of()) {
                if (record instanceof MetadataRecord.UserScramCredentialSet set) {
                    Stream.of(
                                    set.keys().salt(),
                                    set.keys().storedKey(),
                                    set.keys().serverKey())
                            .forEach(key -> secrets.add(new String(key, ISO_8859_1)));
                } else if (record instanceof MetadataRecord.ClusterSecretSet set) {
                    secrets.add(new String(set.secret().bytes(), ISO_8859_1));
                }
            }
            return true;
        });
        assertThat(inFiles).isGreaterThan(6);
        assertThat(secrets).hasSizeGreaterThan(inFiles + 6);
    }

    /** Makes a bundle, searches it for the secrets, and returns its files. */
    private Map<String, String> bundle(String name, String missing) throws Exception {
        Path file = data.resolve(name + ".zip");
        String output = succeeds("bundle " + file);
        assertThat(output).contains(missing);
        assertThat(output.contains("missing:")).as(output).isEqualTo(!missing.isEmpty());
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                files.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1));
            }
        }
        files.forEach((entry, text) -> assertThat(text).as(name + ": " + entry).doesNotContain(secrets));
        return files;
    }

    private void tokenOfMonitoringGetsNoEvidence() throws Exception {
        Map<String, String> keys = new HashMap<>(SavedText.properties(security("operator.properties")));
        keys.keySet().removeIf(key -> key.startsWith("ssl.key"));
        keys.put("health.token.file", security("nodes/1/health.token").toString());
        List<String> lines = new ArrayList<>();
        keys.forEach((key, value) -> lines.add(SavedText.line(key, value)));
        Map<String, String> monitoring = new HashMap<>(environment);
        monitoring.put(
                "TIDEMARK_OPERATOR",
                Files.write(data.resolve("monitoring.properties"), lines).toString());

        Run run = cluster.run(SCRIPTS.resolve("cluster.sh"), "check", monitoring);

        assertThat(run.output()).contains("needs an operator's certificate");
        assertThat(run.status()).as(run.output()).isEqualTo(3);
    }

    private String tidemark(String arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(SCRIPTS.resolve("tidemark").toString()));
        command.addAll(List.of(arguments.split(" ")));
        Run run = ProcessCluster.run(command, NodeClasses.environment(), data, 180);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }
}
