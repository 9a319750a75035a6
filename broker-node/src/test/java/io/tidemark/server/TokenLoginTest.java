package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.config.ConfigException;
import io.tidemark.config.Listener;
import io.tidemark.config.Listeners;
import io.tidemark.config.SecurityConfig;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.console.http.Request;
import io.tidemark.console.login.Entrance;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.ClusterImage;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.awaitility.Awaitility;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** U2.9, X10: OAUTHBEARER accepts only tokens that the expected issuer has signed for this cluster. */
@Tag("cluster")
class TokenLoginTest {
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private static RsaJsonWebKey issuersKey;
    private static RsaJsonWebKey otherKey;
    private static Path publicKeys;
    private static Path tokenFile;
    private static OneListener listener;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        issuersKey = RsaJwkGenerator.generateJwk(2048);
        issuersKey.setKeyId("one");
        otherKey = RsaJwkGenerator.generateJwk(2048);
        publicKeys = Files.writeString(directory.resolve("keys.json"), new JsonWebKeySet(issuersKey).toJson());
        tokenFile = directory.resolve("token");
        System.setProperty(ALLOWED, "file:" + publicKeys + ",file:" + tokenFile);
        listener = new OneListener(SecurityProtocol.SASL_PLAINTEXT, keys());
    }

    @AfterAll
    static void stop() {
        listener.close();
        System.clearProperty(ALLOWED);
    }

    private static Map<String, String> keys() {
        return new HashMap<>(Map.of(
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", "file:" + publicKeys,
                "sasl.oauthbearer.expected.issuer", "us",
                "sasl.oauthbearer.expected.audience", "tidemark"));
    }

    private static String token(String signer, String issuer, String audience, long seconds) throws JoseException {
        return token("alice", signer, issuer, audience, seconds);
    }

    private static String token(String subject, String signer, String issuer, String audience, long seconds)
            throws JoseException {
        JwtClaims claims = new JwtClaims();
        claims.setSubject(subject);
        claims.setIssuer(issuer);
        claims.setAudience(audience);
        claims.setIssuedAt(NumericDate.fromSeconds(NumericDate.now().getValue() - 1000));
        claims.setExpirationTime(NumericDate.fromSeconds(NumericDate.now().getValue() + seconds));
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKeyIdHeaderValue("one");
        signature.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
        signature.setAlgorithmHeaderValue(signer.equals("none") ? "none" : "RS256");
        if (!signer.equals("none")) {
            signature.setKey((signer.equals("issuer") ? issuersKey : otherKey).getPrivateKey());
        }
        return signature.getCompactSerialization();
    }

    private static SaslAuthenticateResponse step(RawClient client, String text) throws IOException {
        return (SaslAuthenticateResponse) client.call(new SaslAuthenticateRequest(
                new SaslAuthenticateRequestData().setAuthBytes(text.getBytes(StandardCharsets.UTF_8)), (short) 2));
    }

    private static SaslAuthenticateResponse present(RawClient client, String token) throws IOException {
        client.call(new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), (short) 1));
        return step(client, "n,,\1auth=Bearer " + token + "\1\1");
    }

    @Test
    void consoleTakesATokenUntilItExpiresAndAPasswordOnlyOverLoopback() throws Exception {
        Map<String, String> keys = keys();
        keys.put("sasl.enabled.mechanisms", "OAUTHBEARER,PLAIN");
        keys.put(
                "listener.name.web.plain.sasl.jaas.config",
                PlainLoginModule.class.getName() + " required user_bob=secret;");
        Listener web = new Listener("WEB", SecurityProtocol.SASL_PLAINTEXT, "", 0);
        SecuredListeners secured = new SecuredListeners(
                new Listeners(List.of(web), List.of(web), ""),
                new SecurityConfig(keys, Optional.empty()),
                Optional.empty(),
                () -> ClusterImage.EMPTY,
                ListenerSecurity.Deadlines.USUAL,
                AuditLog.OFF);
        try (AutoCloseable closed = secured::close) {
            Entrance entrance = new Entrance(web, secured.of("WEB"), ClusterImage.EMPTY::access);
            Function<Map<String, String>, Request> session = credential ->
                    fromBrowser("127.0.0.1", Map.of(), entrance.logIn(fromBrowser("127.0.0.1", credential, null)));
            Map<String, String> bob = Map.of("user", "bob", "password", "secret");
            assertThat(entrance.caller(session.apply(bob)).orElseThrow().principal())
                    .hasToString("User:bob");
            assertThatThrownBy(() -> entrance.logIn(fromBrowser("10.0.0.1", bob, null)))
                    .hasMessageContaining("unencrypted");
            assertThatThrownBy(() -> session.apply(Map.of("token", token("other", "us", "tidemark", 600))))
                    .hasMessageContaining("not valid");
            Request alice = session.apply(Map.of("token", token("issuer", "us", "tidemark", 4)));
            assertThat(entrance.caller(alice).orElseThrow().principal()).hasToString("User:alice");
            Awaitility.await().until(() -> entrance.caller(alice).isEmpty());
        }
    }

    private static Request fromBrowser(String address, Map<String, String> body, String session) {
        return new Request(
                "POST",
                List.of("login"),
                Map.of(),
                Json.of(body).getBytes(StandardCharsets.UTF_8),
                session,
                InetAddresses.forString(address),
                Optional.empty());
    }

    @Test
    void kafkasClientLogsInWithASignedToken() throws Exception {
        Files.writeString(tokenFile, token("issuer", "us", "tidemark", 600));

        assertThat(listener.principal(Map.of(
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.jaas.config",
                        OAuthBearerLoginModule.class.getName() + " required;",
                        "sasl.login.callback.handler.class",
                        OAuthBearerLoginCallbackHandler.class.getName(),
                        "sasl.oauthbearer.token.endpoint.url",
                        "file:" + tokenFile)))
                .isEqualTo("User:alice");
    }

    @ParameterizedTest
    @CsvSource({
        "alice, alice, NONE",
        "'CN=eve,O=x', CN=3Deve=2CO=3Dx, NONE",
        "a=2Cb, a=3D2Cb, NONE",
        "alice, bob, SASL_AUTHENTICATION_FAILED",
        "alice, CN=3Deve, SASL_AUTHENTICATION_FAILED"
    })
    void clientMayNameOnlyItselfAsTheAuthorizationIdentity(String subject, String identity, Errors expected)
            throws Exception {
        try (RawClient client = new RawClient(listener.port)) {
            client.call(
                    new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), (short) 1));
            String token = token(subject, "issuer", "us", "tidemark", 600);

            assertThat(step(client, "n,a=" + identity + ",\1auth=Bearer " + token + "\1\1")
                            .error())
                    .isEqualTo(expected);
            if (expected == Errors.NONE) {
                assertThat(listener.seen(client).principal().getName()).isEqualTo(subject);
            } else {
                assertThat(client.closedByPeer()).isTrue();
            }
        }
    }

    @Test
    void sessionEndsWithItsToken() throws Exception {
        try (RawClient client = new RawClient(listener.port);
                RawClient late = new RawClient(listener.port)) {
            assertThat(present(client, token("issuer", "us", "tidemark", 600)).sessionLifetimeMs())
                    .isBetween(500_000L, 600_000L);

            // The allowed skew of clocks lets this token pass, but its session is over.
            assertThat(present(late, token("issuer", "us", "tidemark", -2)).error())
                    .isEqualTo(Errors.NONE);
            late.send(OneListener.metadata());
            assertThat(late.closedByPeer()).isTrue();
        }
    }

    @Test
    void clientCannotTryTokensWithoutEnd() throws Exception {
        try (RawClient client = new RawClient(listener.port)) {
            String token = token("other", "us", "tidemark", 600);
            present(client, token);

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 10; i++) {
                            step(client, "n,,\1auth=Bearer " + token + "\1\1");
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void nameThatOverflowsKafkasPatternEndsTheConnection() throws Exception {
        try (RawClient client = new RawClient(listener.port)) {
            client.call(
                    new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), (short) 1));

            assertThatThrownBy(() -> step(client, "n,a=" + "x".repeat(400_000) + ",\1auth=Bearer x\1\1"))
                    .isInstanceOf(EOFException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "none, us, tidemark, 600",
        "other, us, tidemark, 600",
        "issuer, them, tidemark, 600",
        "issuer, us, billing, 600",
        "issuer, us, tidemark, -600"
    })
    void otherTokensAreRefused(String signer, String issuer, String audience, long seconds) throws Exception {
        try (RawClient client = new RawClient(listener.port)) {
            // RFC 7628: the server sends the error as a challenge, and fails after the client has confirmed it.
            assertThat(present(client, token(signer, issuer, audience, seconds)).saslAuthBytes())
                    .asString(StandardCharsets.UTF_8)
                    .contains("invalid_token");
            assertThat(step(client, "\1").error()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
            assertThat(client.closedByPeer()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sasl.oauthbearer.jwks.endpoint.url, , jwks.endpoint.url",
        "sasl.oauthbearer.jwks.endpoint.url, http://localhost:1/keys, https or file",
        "sasl.oauthbearer.jwks.endpoint.url, file:/etc/passwd, allowed.urls",
        "listener.name.outer.oauthbearer.sasl.oauthbearer.jwks.endpoint.url, http://localhost:1/keys, https or file",
        "sasl.oauthbearer.expected.issuer, , expected.issuer",
        "sasl.oauthbearer.expected.audience, , expected.audience",
        "sasl.oauthbearer.jwt.validator.class, org.apache.kafka.common.security.oauthbearer.ClientJwtValidator, signatures"
    })
    void badConfigurationStopsTheStart(String key, String value, String words) {
        Map<String, String> keys = keys();
        keys.compute(key, (any, old) -> value);

        assertThatThrownBy(() -> new OneListener(SecurityProtocol.SASL_PLAINTEXT, keys))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(words);
    }
}
