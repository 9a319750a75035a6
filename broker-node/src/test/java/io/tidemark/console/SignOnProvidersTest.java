package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.broker.net.LogLines;
import io.tidemark.quorum.FreePorts;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Signs on at a provider on loopback that has two habits of real ones. Like Okta, it refuses a client id in the body
 * beside the header Authorization. Like Auth0, it issues a JWT only if the login has named an audience. Broker 1 has a
 * secret and names the audience; broker 2 is a public client and names none.
 */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SignOnProvidersTest {
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String AUDIENCE = "https://kafka.example/a+b";
    private static final String SECRET = "s3cret";
    private static final String WITH_AUDIENCE = "with-audience";

    private final List<Integer> ports = FreePorts.next(4);
    private HttpServer provider;
    private String issuer;
    private RsaJsonWebKey key;
    private BrokerCluster cluster;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
        provider.createContext(
                "/.well-known",
                call -> answer(
                        call,
                        200,
                        Map.of(
                                "issuer",
                                issuer,
                                "authorization_endpoint",
                                issuer + "/in",
                                "token_endpoint",
                                issuer + "/token")));
        provider.createContext("/token", this::redeem);
        provider.start();
        key = RsaJwkGenerator.generateJwk(2048);
        key.setKeyId("one");
        System.setProperty(
                ALLOWED, "file:" + Files.writeString(root.resolve("keys.json"), new JsonWebKeySet(key).toJson()));
        cluster = new BrokerCluster(root, 1, 2, Map.of(), this::settings);
    }

    private Map<String, String> settings(int broker) {
        String listeners = "PLAINTEXT://127.0.0.1:" + ports.get(broker - 1) + ",SASL_PLAINTEXT://127.0.0.1:"
                + ports.get(broker + 1);
        return Map.of(
                "listeners",
                listeners,
                "advertised.listeners",
                listeners,
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                System.getProperty(ALLOWED),
                "sasl.oauthbearer.expected.issuer",
                issuer,
                "sasl.oauthbearer.expected.audience",
                AUDIENCE,
                "console.oidc.issuer",
                issuer,
                "console.oidc.client.id",
                "console",
                "console.oidc.client.secret",
                broker == 1 ? SECRET : "",
                "console.oidc.parameters",
                broker == 1 ? "audience=" + AUDIENCE + " & login_hint=a%26b" : "");
    }

    @AfterAll
    void stop() {
        Utils.closeQuietly(cluster, "cluster");
        provider.stop(0);
        System.clearProperty(ALLOWED);
    }

    private void redeem(HttpExchange call) throws IOException {
        Map<String, String> body = fields(new String(call.getRequestBody().readAllBytes(), UTF_8));
        String header = call.getRequestHeaders().getFirst("Authorization");
        String basic = "Basic " + Base64.getEncoder().encodeToString(("console:" + SECRET).getBytes(UTF_8));
        if (header != null && body.containsKey("client_id")) {
            answer(call, 401, Map.of("error", "invalid_request", "error_description", "Multiple client credentials."));
        } else if (!basic.equals(header) && !"console".equals(body.get("client_id"))) {
            answer(call, 401, Map.of("error", "invalid_client"));
        } else if (body.get("code").equals("old")) {
            answer(call, 400, Map.of("error", "invalid_grant", "error_description", "Code expired\nfor " + SECRET));
        } else {
            // Auth0's opaque token is an encrypted one, with five parts.
            answer(
                    call,
                    200,
                    Map.of(
                            "access_token",
                            body.get("code").equals(WITH_AUDIENCE) ? jwt() : "eyJhbGciOiJkaXIifQ..aXY.dGV4dA.dGFn"));
        }
    }

    private String jwt() throws IOException {
        JwtClaims claims = new JwtClaims();
        claims.setIssuer(issuer);
        claims.setAudience(AUDIENCE);
        claims.setSubject("alice");
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(60);
        JsonWebSignature token = new JsonWebSignature();
        token.setPayload(claims.toJson());
        token.setKey(key.getPrivateKey());
        token.setKeyIdHeaderValue(key.getKeyId());
        token.setAlgorithmHeaderValue("RS256");
        try {
            return token.getCompactSerialization();
        } catch (JoseException e) {
            throw new IOException(e);
        }
    }

    private static void answer(HttpExchange call, int status, Map<String, String> json) throws IOException {
        byte[] body = new ObjectMapper().writeValueAsBytes(json);
        call.sendResponseHeaders(status, body.length);
        call.getResponseBody().write(body);
        call.close();
    }

    private static Map<String, String> fields(String form) {
        return Maps.transformValues(
                Splitter.on('&').withKeyValueSeparator('=').split(form), text -> URLDecoder.decode(text, UTF_8));
    }

    /** Returns the parameters with which the browser arrives at the provider. */
    private Map<String, String> depart(int broker) throws Exception {
        return fields(URI.create(new ConsoleClient(cluster.console(broker))
                        .get("login/sso?redirect=here")
                        .path("url")
                        .asText())
                .getRawQuery());
    }

    private ConsoleClient.Answer arrive(int broker, String code) throws Exception {
        return new ConsoleClient(cluster.console(broker))
                .call("POST", "login/sso", "{'code':'" + code + "','verifier':'v','redirect':'here'}");
    }

    @Test
    void clientWithASecretNamesItselfOnlyInTheHeader() throws Exception {
        String session = arrive(1, WITH_AUDIENCE).ok().path("token").asText();
        ConsoleClient stranger = new ConsoleClient(cluster.console(1));
        assertThat(new ConsoleClient(stranger.http(), stranger.address(), session).status("topics"))
                .isEqualTo(200);
    }

    @Test
    void publicClientNamesItselfInTheBody() throws Exception {
        assertThat(arrive(2, WITH_AUDIENCE).status()).isEqualTo(200);
    }

    @Test
    void providersReasonIsShownAndLoggedWithoutTheSecret() throws Exception {
        String reason = "invalid_grant: Code expired?for (hidden)";
        try (LogLines log = new LogLines()) {
            assertThat(arrive(1, "old").text()).contains(reason).doesNotContain("secret");
            assertThat(log.complaints()).anyMatch(line -> line.contains(reason));
        }
    }

    @Test
    void furtherParametersReachTheProvider() throws Exception {
        assertThat(depart(1))
                .containsEntry("audience", AUDIENCE)
                .containsEntry("login_hint", "a&b")
                .containsEntry("client_id", "console");
        assertThat(depart(2)).doesNotContainKey("audience");
    }

    @Test
    void opaqueTokenIsNamedWithTheRemedy() throws Exception {
        assertThat(arrive(2, "without-audience").text()).contains("no JWT", "console.oidc.parameters");
    }
}
