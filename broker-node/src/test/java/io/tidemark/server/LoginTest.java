package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.common.primitives.Bytes;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.net.RawClient;
import io.tidemark.config.ConfigException;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins with SCRAM and PLAIN on real sockets. Also holds Kafka's internal authenticators to their use here (U2.1). */
@Tag("long")
class LoginTest {
    private static final String SCRAM = "SCRAM-SHA-512";
    private static final String PLAIN_JAAS = OneListener.PREFIX + "plain.sasl.jaas.config";

    private static Map<String, String> keys(Map<String, String> more) {
        Map<String, String> keys = new HashMap<>(more);
        keys.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN");
        keys.put(
                PLAIN_JAAS,
                PlainLoginModule.class.getName() + " required user_alice=\"hunter2\" user_bob=\"hunter3\""
                        + " \"user_CN=eve,O=x\"=\"hunter4\";");
        return keys;
    }

    private static OneListener listen(SecurityProtocol protocol, Map<String, String> more) throws Exception {
        OneListener listener = new OneListener(protocol, keys(more));
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            for (Map.Entry<String, String> user : Map.of("alice", "hunter2", "bob", "hunter3", "CN=eve,O=x", "hunter4")
                    .entrySet()) {
                ScramCredential made = new ScramFormatter(mechanism).generateCredential(user.getValue(), 4100);
                listener.quorum.apply(new MetadataRecord.UserScramCredentialSet(
                        new ScramUser(user.getKey(), mechanism.type()),
                        new ScramKeys(made.salt(), made.storedKey(), made.serverKey(), made.iterations())));
            }
        }
        return listener;
    }

    private static OneListener listen() throws Exception {
        return listen(SecurityProtocol.SASL_PLAINTEXT, Map.of());
    }

    private static Map<String, String> as(String mechanism, String user, String password) {
        Class<?> module = mechanism.equals("PLAIN") ? PlainLoginModule.class : ScramLoginModule.class;
        return new HashMap<>(Map.of(
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                module.getName() + " required username=\"" + user + "\" password=\"" + password + "\";"));
    }

    private static SaslHandshakeRequest handshake(String mechanism, int version) {
        return new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism(mechanism), (short) version);
    }

    private static SaslAuthenticateResponse step(RawClient client, byte[] token) throws IOException {
        return (SaslAuthenticateResponse) client.call(
                new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 2));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static SaslAuthenticateResponse plain(RawClient client, String user, String password) throws IOException {
        client.call(handshake("PLAIN", 1));
        return step(client, bytes("\0" + user + "\0" + password));
    }

    /** U2.5, U2.8, U1.9, X14. */
    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", SCRAM, "PLAIN"})
    void kafkasClientLogsInOnlyWithItsPassword(String mechanism, @TempDir Path directory) throws Exception {
        TlsFiles files = new TlsFiles(directory);
        // U1.5: without the listener's prefix, this key does not apply to SASL_SSL.
        try (OneListener listener = listen(SecurityProtocol.SASL_SSL, files.server("ssl.client.auth", "required"));
                LogLines log = new LogLines()) {
            Map<String, String> client = files.client(null);
            client.putAll(as(mechanism, "alice", "hunter2"));
            assertThat(listener.principal(client)).isEqualTo("User:alice");

            client.putAll(as(mechanism, "alice", "hunter3"));
            assertThatThrownBy(() -> listener.principal(client)).hasCauseInstanceOf(SaslAuthenticationException.class);

            assertThat(log.complaints()).first().asString().contains("127.0.0.1", "OUTER", mechanism, "'alice'");
            assertThat(log.all()).noneMatch(line -> line.contains("hunter"));
            assertThat(listener.metric("failed-authentication-total")).isPositive();
        }
    }

    /** U2.3. */
    @Test
    void onlyVersionsAreAnsweredBeforeALogin() throws Exception {
        try (OneListener listener = listen();
                RawClient early = new RawClient(listener.port);
                RawClient middle = new RawClient(listener.port);
                RawClient unknown = new RawClient(listener.port);
                RawClient twice = new RawClient(listener.port)) {
            ApiVersionsResponse versions = (ApiVersionsResponse) early.call(new ApiVersionsRequest.Builder().build());
            assertThat(versions.apiVersion(ApiKeys.METADATA.id)).isNotNull();
            assertThat(versions.apiVersion(ApiKeys.SASL_AUTHENTICATE.id)).isNotNull();
            early.send(OneListener.metadata());
            assertThat(early.closedByPeer()).isTrue();

            middle.call(handshake(SCRAM, 1));
            assertThat(middle.call(handshake(SCRAM, 1)).errorCounts()).containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
            assertThat(middle.closedByPeer()).isTrue();

            SaslHandshakeResponse refusal = (SaslHandshakeResponse) unknown.call(handshake("GSSAPI", 1));
            assertThat(refusal.error()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
            assertThat(refusal.enabledMechanisms()).containsExactlyInAnyOrder("SCRAM-SHA-256", SCRAM, "PLAIN");
            assertThat(listener.calls).isEmpty();

            plain(twice, "alice", "hunter2");
            assertThat(twice.call(handshake("PLAIN", 1)).errorCounts()).containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
        }
    }

    /** U1.9: a request that follows a wrong password in the same packet is never served. */
    @ParameterizedTest
    @CsvSource({"hunter2, true", "wrong, false"})
    void bareTokensOfOldClientsAreUnderstood(String password, boolean served) throws Exception {
        try (OneListener listener = listen();
                RawClient client = new RawClient(listener.port)) {
            client.call(handshake("PLAIN", 0));
            byte[] token = RawClient.frame(ByteBuffer.wrap(bytes("\0alice\0" + password)));
            client.send(Bytes.concat(token, client.frame(OneListener.metadata())));

            if (served) {
                assertThat(client.receive()).isEmpty();
                client.receive(OneListener.metadata(), 1);
            } else {
                assertThat(client.closedByPeer()).isTrue();
            }
            assertThat(listener.calls).hasSize(served ? 1 : 0);
        }
    }

    /** U2.6, X9. */
    @ParameterizedTest
    @CsvSource({
        "'n,,n=alice', whole, hunter2, NONE",
        "'n,,n=alice', twice, hunter2, NONE",
        "'n,a=alice,n=alice', whole, hunter2, NONE",
        "'n,,n=alice', client, hunter2, SASL_AUTHENTICATION_FAILED",
        "'n,,n=alice', cut, hunter2, SASL_AUTHENTICATION_FAILED",
        "'n,,n=alice', whole, hunter3, SASL_AUTHENTICATION_FAILED",
        "'n,a=bob,n=alice', whole, hunter2, SASL_AUTHENTICATION_FAILED",
        "'n,,n=nobody', whole, hunter2, SASL_AUTHENTICATION_FAILED"
    })
    void scramAcceptsOnlyItsOwnNonceAndTheUsersProof(String start, String nonce, String password, Errors expected)
            throws Exception {
        try (OneListener listener = listen();
                RawClient client = new RawClient(listener.port);
                RawClient replay = new RawClient(listener.port)) {
            ScramMessages.ClientFirstMessage first = new ScramMessages.ClientFirstMessage(bytes(start + ",r=abc"));
            client.call(handshake(SCRAM, 1));
            SaslAuthenticateResponse answer = step(client, bytes(start + ",r=abc"));
            byte[] proof = null;
            if (answer.error() == Errors.NONE) {
                ScramMessages.ServerFirstMessage challenge =
                        new ScramMessages.ServerFirstMessage(answer.saslAuthBytes());
                String sent = Map.of(
                                "whole",
                                challenge.nonce(),
                                "twice",
                                "abc" + challenge.nonce(),
                                "client",
                                "abc",
                                "cut",
                                challenge.nonce().substring(3))
                        .get(nonce);
                ScramMessages.ClientFinalMessage last =
                        new ScramMessages.ClientFinalMessage(bytes(first.gs2Header()), sent);
                ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_512);
                byte[] salted = formatter.saltedPassword(password, challenge.salt(), challenge.iterations());
                last.proof(formatter.clientProof(salted, first, challenge, last));
                proof = last.toBytes();
                answer = step(client, proof);
            }
            assertThat(answer.error()).isEqualTo(expected);

            if (expected == Errors.NONE) {
                assertThat(listener.seen(client).principal().getName()).isEqualTo("alice");
                replay.call(handshake(SCRAM, 1));
                step(replay, bytes(start + ",r=abc"));
                assertThat(step(replay, proof).error()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
            } else {
                assertThat(answer.errorMessage()).endsWith("invalid credentials with SASL mechanism " + SCRAM);
                assertThat(client.closedByPeer()).isTrue();
            }
        }
    }

    /** U2.6: clients differ in how their second message repeats the header of the first. */
    @ParameterizedTest
    @CsvSource({
        "'n,a=CN=3Deve=2CO=3Dx,', 'n,a=CN=3Deve=2CO=3Dx,', NONE",
        "'n,a=CN=3Deve=2CO=3Dx,', 'n,,', NONE",
        "'n,,', 'n,,', NONE",
        "'n,a=CN=3Deve=2CO=3Dx,', 'n,a=bob,', SASL_AUTHENTICATION_FAILED",
        "'n,,', 'y,,', SASL_AUTHENTICATION_FAILED"
    })
    void scramUserMayNameItselfAsTheAuthorizationIdentity(String header, String repeated, Errors expected)
            throws Exception {
        try (OneListener listener = listen();
                RawClient client = new RawClient(listener.port)) {
            byte[] hello = bytes(header + "n=CN=3Deve=2CO=3Dx,r=abc");
            client.call(handshake(SCRAM, 1));
            var challenge =
                    new ScramMessages.ServerFirstMessage(step(client, hello).saslAuthBytes());
            var last = new ScramMessages.ClientFinalMessage(bytes(repeated), challenge.nonce());
            ScramFormatter formatter = new ScramFormatter(ScramMechanism.SCRAM_SHA_512);
            byte[] salted = formatter.saltedPassword("hunter4", challenge.salt(), challenge.iterations());
            last.proof(formatter.clientProof(salted, new ScramMessages.ClientFirstMessage(hello), challenge, last));

            assertThat(step(client, last.toBytes()).error()).isEqualTo(expected);
            if (expected == Errors.NONE) {
                assertThat(listener.seen(client).principal().getName()).isEqualTo("CN=eve,O=x");
            }
        }
    }

    /** U2.8. */
    @ParameterizedTest
    @CsvSource({"'CN=eve,O=x', NONE", "bob, SASL_AUTHENTICATION_FAILED"})
    void plainUserMayNameOnlyItselfAsTheAuthorizationIdentity(String identity, Errors expected) throws Exception {
        try (OneListener listener = listen();
                RawClient client = new RawClient(listener.port)) {
            client.call(handshake("PLAIN", 1));

            assertThat(step(client, bytes(identity + "\0CN=eve,O=x\0hunter4")).error())
                    .isEqualTo(expected);
        }
    }

    /** U1.7: a mechanism would keep a huge nonce in several copies until the deadline. */
    @Test
    void hugeScramMessageIsRefused() throws Exception {
        try (OneListener listener = listen();
                RawClient client = new RawClient(listener.port)) {
            client.call(handshake(SCRAM, 1));

            assertThat(step(client, bytes("n,,n=alice,r=" + "x".repeat(400_000)))
                            .error())
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        }
    }

    /** U2.6, X9. */
    @Test
    void unknownUserGetsAChallengeLikeAKnownOne() throws Exception {
        try (OneListener listener = listen()) {
            for (String user : new String[] {"alice", "nobody"}) {
                ScramMessages.ServerFirstMessage first = challenge(listener, user);
                assertThat(first.iterations()).isEqualTo(4100);
                assertThat(new String(first.salt(), StandardCharsets.US_ASCII)).matches("[0-9a-z]{20,26}");
                assertThat(challenge(listener, user).salt()).isEqualTo(first.salt());
            }
            assertThat(challenge(listener, "nobody").salt())
                    .isNotEqualTo(challenge(listener, "none").salt());
        }
    }

    private static ScramMessages.ServerFirstMessage challenge(OneListener listener, String user) throws IOException {
        try (RawClient client = new RawClient(listener.port)) {
            client.call(handshake(SCRAM, 1));
            return new ScramMessages.ServerFirstMessage(
                    step(client, bytes("n,,n=" + user + ",r=abc")).saslAuthBytes());
        }
    }

    /** U2.4. */
    @Test
    void kafkasClientRenewsItsSessionAndASilentOneExpires() throws Exception {
        try (OneListener listener =
                        listen(SecurityProtocol.SASL_PLAINTEXT, Map.of("connections.max.reauth.ms", "1500"));
                RawClient silent = new RawClient(listener.port);
                Admin admin = listener.admin(as(SCRAM, "alice", "hunter2"))) {
            assertThat(plain(silent, "bob", "hunter3").sessionLifetimeMs()).isEqualTo(1500);

            await().until(() -> admin.describeCluster().clusterId().get() != null
                    && listener.metric("successful-reauthentication-total") >= 2);

            silent.send(OneListener.metadata());
            assertThat(silent.closedByPeer()).isTrue();
            assertThat(listener.metric("expired-connections-killed-count")).isPositive();
        }
    }

    /** U2.4. */
    @Test
    void renewalWaitsForAnswersAndCannotChangeTheUser() throws Exception {
        try (OneListener listener =
                        listen(SecurityProtocol.SASL_PLAINTEXT, Map.of("connections.max.reauth.ms", "60000"));
                RawClient client = new RawClient(listener.port);
                RawClient other = new RawClient(listener.port)) {
            plain(client, "alice", "hunter2");
            FetchRequest parked = new FetchRequest(new FetchRequestData(), (short) 12);
            client.send(parked);
            client.send(handshake("PLAIN", 1));
            await().until(() -> listener.calls.size() == 1);
            plain(other, "bob", "hunter3");
            listener.calls.get(0).respond(parked.getErrorResponse(new IllegalStateException()));

            client.receive(parked, 2);
            client.receive(handshake("PLAIN", 1), 3);
            assertThat(step(client, bytes("\0bob\0hunter3")).errorMessage()).contains("Cannot change principals");
            assertThat(client.closedByPeer()).isTrue();
            assertThat(listener.metric("failed-reauthentication-total")).isEqualTo(1);
        }
    }

    /** U1.7, X1, X2, X3: each claim ends its connection before memory is allocated for it. */
    @Test
    void strangersHaveSmallFrames() throws Exception {
        try (OneListener listener = listen()) {
            byte[] hugeToken = ByteBuffer.allocate(14)
                    .putShort(ApiKeys.SASL_AUTHENTICATE.id)
                    .putShort((short) 1)
                    .putInt(0)
                    .putShort((short) 0)
                    .putInt(Integer.MAX_VALUE)
                    .array();
            byte[] manyTags = {0, 18, 0, 3, 0, 0, 0, 0, 0, 0, (byte) 0xC0, (byte) 0xCA, (byte) 0xBA, 0x15};
            byte[] hugeArray = {0, 3, 0, 1, 0, 0, 0, 0, 0, 0, 0x7F, -1, -1, -1};
            try (RawClient good = new RawClient(listener.port)) {
                plain(good, "alice", "hunter2");
                for (byte[] attack : new byte[][] {
                    RawClient.ints(524_289),
                    RawClient.ints(Integer.MAX_VALUE),
                    RawClient.frame(ByteBuffer.wrap(hugeToken)),
                    RawClient.frame(ByteBuffer.wrap(manyTags)),
                    RawClient.frame(ByteBuffer.wrap(hugeArray))
                }) {
                    for (boolean begun : new boolean[] {false, true}) {
                        try (RawClient attacker = new RawClient(listener.port)) {
                            if (begun) {
                                attacker.call(handshake("PLAIN", 1));
                            }
                            attacker.send(attack);
                            assertThat(attacker.closedByPeer()).isTrue();
                        }
                    }
                }
                listener.seen(good);
            }
        }
    }

    /** U1.7. A client that misses the deadline on a busy machine connects again, as Kafka's clients do. */
    @Test
    void loginHasADeadlineThatEndsWithIt() throws Exception {
        try (OneListener listener = new OneListener(
                        SecurityProtocol.SASL_PLAINTEXT,
                        keys(Map.of()),
                        false,
                        new ListenerSecurity.Deadlines(100, 500));
                Closer clients = Closer.create()) {
            RawClient good = await().ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () -> {
                                RawClient client = clients.register(new RawClient(listener.port));
                                plain(client, "alice", "hunter2");
                                listener.seen(client);
                                return client;
                            },
                            Objects::nonNull);
            RawClient silent = clients.register(new RawClient(listener.port));

            assertThat(silent.closedByPeer()).isTrue();
            listener.seen(good);
        }
    }

    /** U2.10, U7.4. */
    @Test
    void keysThatCannotWorkStopTheStart() {
        assertThatThrownBy(() -> new OneListener(SecurityProtocol.SASL_PLAINTEXT, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("listener.name.outer.gssapi.sasl.jaas.config is missing");
        assertThatThrownBy(() -> new OneListener(
                        SecurityProtocol.SASL_PLAINTEXT,
                        Map.of(
                                "sasl.enabled.mechanisms",
                                "PLAIN",
                                PLAIN_JAAS,
                                "com.sun.security.auth.module.UnixLoginModule required;")))
                .hasMessageContaining("org.apache.kafka.allowed.login.modules");
        assertThatThrownBy(() -> new OneListener(
                        SecurityProtocol.SASL_PLAINTEXT, keys(Map.of()), true, ListenerSecurity.Deadlines.USUAL))
                .hasMessageContaining("sasl.mechanism.inter.broker.protocol");
    }
}
