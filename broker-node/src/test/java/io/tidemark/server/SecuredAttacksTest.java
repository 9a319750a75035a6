package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.internal.PlatformDependent;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.net.RawClient;
import io.tidemark.config.SecurityProtocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attacks on a secured broker that are judged by its memory and by its log. */
@Tag("long")
class SecuredAttacksTest {
    private static final long MAX_GROWTH = 64 << 20;
    private static final String PASSWORD = "hunter2hunter2";
    private static final String JAAS = PlainLoginModule.class.getName() + " required username=\"alice\" password=\""
            + PASSWORD + "\" user_alice=\"" + PASSWORD + "\";";

    @TempDir
    Path root;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static SaslAuthenticateResponse step(RawClient client, byte[] token) throws IOException {
        return (SaslAuthenticateResponse) client.call(
                new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 2));
    }

    private static RawClient begin(RawClient client, String mechanism) throws IOException {
        client.call(new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism(mechanism), (short) 1));
        return client;
    }

    private static RawClient loggedIn(RawClient client) throws IOException {
        assertThat(step(begin(client, "PLAIN"), bytes("\0alice\0" + PASSWORD)).error())
                .isEqualTo(Errors.NONE);
        return client;
    }

    private static Map<String, String> keys(TlsFiles files) {
        return files.server(
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-512",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN",
                OneListener.PREFIX + "plain.sasl.jaas.config",
                JAAS);
    }

    private BrokerCluster broker(TlsFiles files) {
        Map<String, String> keys = keys(files);
        keys.put("listeners", "OUTER://127.0.0.1:0");
        keys.put("advertised.listeners", "OUTER://127.0.0.1:0");
        keys.put("listener.security.protocol.map", "OUTER:SASL_SSL");
        keys.put("inter.broker.listener.name", "OUTER");
        keys.putAll(Scrape.token(root));
        return new BrokerCluster(root, 1, 1, keys);
    }

    private static int port(BrokerCluster cluster) {
        return Integer.parseInt(cluster.bootstrap().replace("127.0.0.1:", ""));
    }

    private static byte[] clientHello() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    /** Includes the sockets of the attackers, which are in this process too. */
    private static long held() {
        return Footprint.now().heap() + PlatformDependent.usedDirectMemory();
    }

    /** X5: 10,000 clients stop after their first message, as far as this process has file descriptors for both ends. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thousandsOfStalledStrangersHoldLittleMemory(boolean tls) throws Exception {
        TlsFiles files = new TlsFiles(root);
        long count = Math.min(10_000, Footprint.maxHandles() - Footprint.openHandles() - 3_000);
        byte[] first = tls ? clientHello() : RawClient.ints(500_000, 0);
        List<RawClient> attackers = new ArrayList<>();
        try (LogLines log = new LogLines();
                OneListener listener = new OneListener(
                        tls ? SecurityProtocol.SASL_SSL : SecurityProtocol.SASL_PLAINTEXT, keys(files));
                RawClient good = loggedIn(tls ? files.connect(listener.port, null) : new RawClient(listener.port))) {
            long before = held();
            for (int i = 0; i < count; i++) {
                attackers.add(new RawClient(listener.port));
                attackers.get(i).send(first);
                if (i % 250 == 0) {
                    listener.seen(good);
                    await().until(() -> listener.server.connectionCount() < 1_500);
                }
            }
            try (RawClient late = loggedIn(tls ? files.connect(listener.port, null) : new RawClient(listener.port))) {
                listener.seen(late);
            }
            // The memory of BoringSSL is not in the footprint, but the number of its engines bounds it.
            await().until(() -> listener.server.connectionCount() <= 1_026);
            assertThat(held() - before).isLessThan(MAX_GROWTH + 2_000 * count);
            assertThat(log.complaints()).anyMatch(line -> line.contains("not authenticated hold 48 MB"));
        } finally {
            for (RawClient attacker : attackers) {
                attacker.close();
            }
        }
    }

    private static Errors produce(RawClient client, MemoryRecords batch) throws IOException {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(10_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
        return client.call(new ProduceRequest(request, (short) 12))
                .errorCounts()
                .keySet()
                .iterator()
                .next();
    }

    /** X4: a user who has logged in sends, with each codec, a batch that is far larger inside than a batch may be. */
    @Test
    void inflatingBatchesAreRefusedOverTls() throws Exception {
        TlsFiles files = new TlsFiles(root);
        try (BrokerCluster cluster = broker(files);
                RawClient client = loggedIn(files.connect(port(cluster), null))) {
            CreateTopicsRequestData.CreatableTopic topic = new CreateTopicsRequestData.CreatableTopic()
                    .setName("t")
                    .setNumPartitions(1)
                    .setReplicationFactor((short) 1);
            topic.configs()
                    .add(new CreateTopicsRequestData.CreatableTopicConfig()
                            .setName("max.decompressed.message.bytes")
                            .setValue("1000000"));
            CreateTopicsRequestData create = new CreateTopicsRequestData().setTimeoutMs(10_000);
            create.topics().add(topic);
            client.call(new CreateTopicsRequest(create, (short) 7));
            MemoryRecords small = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            await().pollInSameThread().until(() -> produce(client, small) == Errors.NONE);

            for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
                MemoryRecords bomb =
                        MemoryRecords.withRecords(Compression.of(codec).build(), new SimpleRecord(new byte[16 << 20]));
                assertThat(bomb.sizeInBytes()).isLessThan(1 << 20);
                assertThat(produce(client, bomb)).as(codec).isNotEqualTo(Errors.NONE);
            }
            assertThat(produce(client, small)).isEqualTo(Errors.NONE);
        }
    }

    /** U4.9, X14: logins and a new password leave no secret in any logger at DEBUG, in metrics or in configurations. */
    @Test
    void noSecretAppearsAtDebug() throws Exception {
        TlsFiles files = new TlsFiles(root);
        ScramFormatter scram = new ScramFormatter(ScramMechanism.SCRAM_SHA_512);
        byte[] salt = bytes("saltsaltsaltsalt");
        byte[] salted = scram.saltedPassword(PASSWORD, salt, 4096);
        List<byte[]> secrets = new ArrayList<>(List.of(
                bytes(PASSWORD), salt, salted, scram.serverKey(salted), scram.storedKey(scram.clientKey(salted))));
        List<String> output = new ArrayList<>();

        LoggerContext context = (LoggerContext) LogManager.getContext(false);
        try (LogLines log = new LogLines(Level.DEBUG)) {
            Configurator.setAllLevels(LogManager.ROOT_LOGGER_NAME, Level.DEBUG);
            try (BrokerCluster cluster = broker(files);
                    RawClient admin = loggedIn(files.connect(port(cluster), null));
                    RawClient user = files.connect(port(cluster), null);
                    RawClient wrong = files.connect(port(cluster), null)) {
                admin.call(new AlterUserScramCredentialsRequest.Builder(new AlterUserScramCredentialsRequestData()
                                .setUpsertions(
                                        List.of(new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                                                .setName("bob")
                                                .setMechanism(ScramMechanism.SCRAM_SHA_512.type())
                                                .setIterations(4096)
                                                .setSalt(salt)
                                                .setSaltedPassword(salted))))
                        .build());
                ScramMessages.ClientFirstMessage first = new ScramMessages.ClientFirstMessage("bob", "abc", Map.of());
                ScramMessages.ServerFirstMessage challenge = new ScramMessages.ServerFirstMessage(
                        step(begin(user, "SCRAM-SHA-512"), first.toBytes()).saslAuthBytes());
                ScramMessages.ClientFinalMessage last =
                        new ScramMessages.ClientFinalMessage(bytes("n,,"), challenge.nonce());
                last.proof(scram.clientProof(salted, first, challenge, last));
                secrets.add(last.proof());
                assertThat(step(user, last.toBytes()).error()).isEqualTo(Errors.NONE);
                step(begin(wrong, "PLAIN"), bytes("\0bob\0" + PASSWORD));

                DescribeConfigsRequestData configs = new DescribeConfigsRequestData().setIncludeSynonyms(true);
                configs.resources()
                        .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType((byte) 4)
                                .setResourceName("1")
                                .setConfigurationKeys(null));
                output.add(admin.call(new DescribeConfigsRequest(configs, (short) 4))
                        .toString());
                for (String page : List.of("metrics", "warnings", "readyz")) {
                    output.add(Scrape.withToken(cluster.healthPort(1), "/" + page));
                }
            }
            output.addAll(log.all());
        } finally {
            context.reconfigure();
        }

        assertThat(output.get(0)).contains("plain.sasl.jaas.config");
        assertThat(output).anyMatch(line -> line.contains("SaslServerAuthenticator Set SASL server state"));
        for (byte[] secret : secrets) {
            byte[] start = Arrays.copyOf(secret, 12);
            for (String form : List.of(
                    new String(start, StandardCharsets.UTF_8),
                    Base64.getEncoder().encodeToString(start),
                    HexFormat.of().formatHex(start),
                    Arrays.toString(start).replace("]", ""))) {
                assertThat(output.stream().filter(line -> line.contains(form))).isEmpty();
            }
        }
    }
}
