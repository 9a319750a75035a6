package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/**
 * Three brokers for the tests of the console. A secured cluster has an authorizer, and a listener with TLS and SCRAM beside
 * the plain one, whose anonymous clients are super users like "admin".
 */
public final class ConsoleCluster implements AutoCloseable {
    public final BrokerCluster brokers;
    public final Admin admin;
    private final Map<String, String> tls;

    public ConsoleCluster(Path root, boolean secured) throws Exception {
        this(root, secured, Map.of());
    }

    /** @param ofFirst further settings of broker 1 */
    public ConsoleCluster(Path root, boolean secured, Map<String, String> ofFirst) throws Exception {
        this(root, secured, 1, (id, keys) -> keys.putAll(id == 1 ? ofFirst : Map.of()));
    }

    /** @param adjust changes the settings of each broker */
    ConsoleCluster(Path root, boolean secured, int controllers, BiConsumer<Integer, Map<String, String>> adjust)
            throws Exception {
        TestIssuer issuer = new TestIssuer("nodes");
        tls = TestIssuer.keys(
                "",
                issuer.issue("broker", "127.0.0.1").writePem(root.resolve("key.pem")),
                issuer.writePem(root.resolve("ca.pem")));
        List<Integer> ports = FreePorts.next(8);
        brokers = new BrokerCluster(root, controllers, 3, Map.of(), id -> {
            Map<String, String> keys = new HashMap<>(secured ? secured(ports.get(id), ports.get(4 + id)) : Map.of());
            adjust.accept(id, keys);
            return keys;
        });
        admin = GroupClients.admin(brokers);
    }

    /** Returns a cluster that acknowledges without a sync, so that {@link #cutPower} can take records from it. */
    static ConsoleCluster withoutSyncs(Path root, boolean secured) throws Exception {
        return new ConsoleCluster(root, secured, 1, (_, keys) -> keys.put("log.durability", "replicated"));
    }

    private Map<String, String> secured(int plain, int clients) {
        Map<String, String> keys = new HashMap<>(tls);
        keys.put("listeners", "PLAINTEXT://127.0.0.1:" + plain + ",SASL_SSL://127.0.0.1:" + clients);
        keys.put("advertised.listeners", keys.get("listeners"));
        keys.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,SCRAM-SHA-256");
        keys.put("authorizer.class.name", StandardAuthorizer.class.getName());
        keys.put("super.users", "User:ANONYMOUS;User:admin");
        return keys;
    }

    public ConsoleClient console(int broker) {
        try (Certificates certificates = Certificates.open("browser", tls)) {
            return new ConsoleClient(
                    HttpClient.newBuilder().sslContext(certificates.context()).build(), brokers.console(broker), "");
        }
    }

    /** Sets the user's password to its name, and logs in at broker 1. */
    public ConsoleClient addUser(String name, AclBinding... acls) throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), name)))
                .all()
                .get();
        admin.createAcls(List.of(acls)).all().get();
        brokers.awaitSameMetadata();
        return console(1).logIn("{'user':'%s','password':'%s'}".formatted(name, name));
    }

    Map<String, Object> clientOf(String user) {
        Map<String, Object> keys = new HashMap<>(tls);
        keys.put(
                "bootstrap.servers",
                "127.0.0.1:" + brokers.image().broker(1).endpoint("SASL_SSL").port());
        keys.put("security.protocol", "SASL_SSL");
        keys.put("sasl.mechanism", "SCRAM-SHA-256");
        keys.put(
                "sasl.jaas.config",
                "%s required username=%s password=%s;".formatted(ScramLoginModule.class.getName(), user, user));
        return keys;
    }

    /** Broker 2 leads the partitions 0 and 3, so the console of broker 1 needs an Envelope for them. */
    public void topic(String name, int partitions) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int i = 0; i < partitions; i++) {
            replicas.put(i, List.of((i + 1) % 3 + 1, (i + 2) % 3 + 1, i % 3 + 1));
        }
        admin.createTopics(List.of(new NewTopic(name, replicas).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        brokers.awaitSameMetadata();
    }

    public KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> keys = new HashMap<>(more);
        keys.putIfAbsent("bootstrap.servers", brokers.bootstrap());
        return new KafkaProducer<>(keys, new StringSerializer(), new StringSerializer());
    }

    /** Writes records with these numbers as their keys, a second apart up to now. */
    public void fill(String topic, int from, int to) {
        long nowMs = System.currentTimeMillis();
        try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", "lz4"))) {
            for (int i = from; i < to; i++) {
                producer.send(new ProducerRecord<>(
                        topic,
                        null,
                        nowMs - 1_000L * (to - i),
                        "" + i,
                        "{\"id\":" + i + "}",
                        List.of(new RecordHeader("tenth", ("" + i % 10).getBytes(UTF_8)))));
            }
        }
    }

    /**
     * Kills a broker, and leaves its directory as after a loss of power in which these partitions have lost all
     * records.
     */
    public void cutPower(int broker, String... emptied) throws IOException {
        brokers.killAndAwaitFence(broker);
        Path evidence = brokers.directory(broker).resolve("boot-evidence");
        Files.writeString(evidence, Files.readString(evidence).replaceFirst(".*", "an earlier boot"));
        for (String partition : emptied) {
            Files.write(brokers.directory(broker).resolve(partition).resolve(Segment.fileName(0)), new byte[0]);
        }
    }

    public void commit(String group, String topic, int partition, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group, Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    /** Runs a line of a shell that begins with tidemark, as a super user. Returns the output, and then the notes. */
    List<String> run(String line) throws IOException {
        Process words = new ProcessBuilder("bash", "-c", "tidemark() { printf '%s\\0' \"$@\"; }; " + line).start();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream notes = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(notes, true, UTF_8),
                Map.of("TIDEMARK_BOOTSTRAP", brokers.bootstrap()),
                false,
                false);
        int status = CliMain.run(terminal, new String(words.getInputStream().readAllBytes(), UTF_8).split("\0"));
        assertThat(status).as("%s: %s", line, notes).isZero();
        return List.of(out.toString(UTF_8), notes.toString(UTF_8));
    }

    void noteBackup(long timeMs, long intervalMs) throws Exception {
        BackupOrder note = new BackupOrder.CountedNote(new BackupOrder.Note(timeMs, intervalMs, true), 2, 3);
        new OwnAdmin(admin)
                .order(OwnResource.BACKUP, note.verb(), new ObjectMapper().writeValueAsString(note))
                .get();
    }

    @Override
    public void close() {
        List<String> fatal = List.copyOf(brokers.fatal());
        admin.close(Duration.ZERO);
        brokers.close();
        assertThat(fatal).isEmpty();
    }
}
