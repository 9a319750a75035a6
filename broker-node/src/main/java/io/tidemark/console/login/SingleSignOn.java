package io.tidemark.console.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Joiner;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.tidemark.broker.security.login.Login;
import io.tidemark.common.json.Mappers;
import io.tidemark.config.OidcConfig;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.node.ScramSecrets;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Fetches a user's access token from an OpenID Connect provider, by the code flow with PKCE (RFC 7636), and presents it
 * to the {@link Entrance} like a pasted one. So the listener alone decides who the user is.
 *
 * <p>The browser calls {@link #begin}, visits the provider, checks the state that it brings back, and calls
 * {@link #finish}. Its tab keeps state and verifier meanwhile, so an abandoned login leaves nothing in the broker. No
 * thread waits for the provider: passwords and pages work while it hangs. Thread-safe.
 */
public final class SingleSignOn {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int MOST_CALLS = 32;
    private static final Base64.Encoder BASE64_URL = Base64.getUrlEncoder().withoutPadding();

    /** The browser goes to {@code url}, and keeps the other two values for its return. */
    public record Departure(String url, String state, String verifier) {
        @Override
        public String toString() {
            return "the start of a single sign-on";
        }
    }

    /** @param redirect the console's address, as in the call of {@link #begin} */
    record Arrival(String code, String verifier, String redirect) {
        @Override
        public String toString() {
            return "the return from a single sign-on";
        }
    }

    private final OidcConfig config;
    private final Entrance entrance;
    private final Semaphore calls = new Semaphore(MOST_CALLS);

    /** Follows no redirect. It is created on a worker, because it loads the JVM's trust store. */
    private final Supplier<HttpClient> http = Suppliers.memoize(() -> HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(PATIENCE)
            .build());

    public SingleSignOn(OidcConfig config, Entrance entrance) {
        this.config = config;
        this.entrance = entrance;
    }

    /** The provider accepts the parameter {@code redirect} only if it is registered for the client. */
    public CompletableFuture<Departure> begin(Request request) {
        entrance.admit(request);
        String state = BASE64_URL.encodeToString(ScramSecrets.random().bytes());
        String verifier = BASE64_URL.encodeToString(ScramSecrets.random().bytes());
        Map<String, String> fields = new HashMap<>(config.parameters());
        fields.putAll(Map.of(
                "response_type", "code",
                "client_id", config.clientId(),
                "scope", config.scope(),
                "redirect_uri", request.text("redirect", ""),
                "state", state,
                "code_challenge_method", "S256",
                "code_challenge",
                        BASE64_URL.encodeToString(
                                Hashing.sha256().hashString(verifier, UTF_8).asBytes())));
        String query = form(fields);
        return endpoint("authorization_endpoint")
                .thenApply(url -> new Departure(url + (url.getQuery() == null ? "?" : "&") + query, state, verifier));
    }

    /** Redeems the code. Completes with the last step, which blocks like any login and returns the session's token. */
    public CompletableFuture<Supplier<String>> finish(Request request) {
        entrance.admit(request);
        Arrival arrival = request.json(Arrival.class);
        if (arrival.code() == null || arrival.verifier() == null || arrival.redirect() == null) {
            throw Refusal.badInput("give code, verifier and redirect");
        }
        Map<String, String> fields = new HashMap<>(Map.of(
                "grant_type", "authorization_code",
                "code", arrival.code(),
                "code_verifier", arrival.verifier(),
                "redirect_uri", arrival.redirect()));
        HttpRequest.Builder post = HttpRequest.newBuilder().header("Content-Type", "application/x-www-form-urlencoded");
        // Okta takes an id in the body for a second credential, and refuses it beside the header (RFC 6749, 4.1.3).
        if (config.clientSecret().isEmpty()) {
            fields.put("client_id", config.clientId());
        } else {
            String client =
                    URLEncoder.encode(config.clientId(), UTF_8) + ":" + URLEncoder.encode(config.clientSecret(), UTF_8);
            post.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(client.getBytes(UTF_8)));
        }
        post.POST(HttpRequest.BodyPublishers.ofString(form(fields)));
        return endpoint("token_endpoint")
                .thenCompose(url -> ask(post.uri(url)))
                .thenApply(answer -> () -> logIn(request, answer));
    }

    private String logIn(Request request, JsonNode answer) {
        String token = answer.path("access_token").asText("");
        if (token.isEmpty()) {
            String error = answer.path("error").asText();
            String description = answer.path("error_description").asText("");
            String reason = "the provider gives no token: "
                    + Login.printable(withoutSecret(description.isEmpty() ? error : error + ": " + description));
            entrance.failed(request, reason);
            throw new Refusal(
                    401,
                    reason
                            + (error.equals("invalid_grant")
                                    ? "; try again"
                                    : "; check the console's client id and secret, and its registration at the provider"));
        }
        return entrance.logIn(request, new Entrance.Credential(null, null, token));
    }

    /** A provider may quote the credentials that it refuses, and anybody can read the refusal. */
    private String withoutSecret(String text) {
        String secret = config.clientSecret();
        return secret.isEmpty()
                ? text
                : text.replace(secret, "(hidden)").replace(URLEncoder.encode(secret, UTF_8), "(hidden)");
    }

    /** Asks each time, so that no browser is sent to a provider that is down. */
    private CompletableFuture<URI> endpoint(String name) {
        URI document = URI.create(config.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        return ask(HttpRequest.newBuilder(document)).thenApply(found -> {
            if (!found.path("issuer").asText().equals(config.issuer())) {
                throw trouble("names '" + found.path("issuer").asText() + "' as its issuer; " + OidcConfig.ISSUER
                        + " must be the same");
            } else if (!OidcConfig.isProtected(found.path(name).asText())) {
                throw trouble("has no " + name + " with https");
            }
            return URI.create(found.path(name).asText());
        });
    }

    private CompletableFuture<JsonNode> ask(HttpRequest.Builder request) {
        HttpClient client = http.get();
        if (!calls.tryAcquire()) {
            throw trouble("has not answered " + MOST_CALLS + " other logins yet; try again");
        }
        CompletableFuture<HttpResponse<byte[]>> sent =
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        // The timeout of a request would not cover its body.
        return sent.copy().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).handle((response, failure) -> {
            calls.release();
            if (failure != null) {
                sent.cancel(true);
                throw trouble(
                        failure.getCause() instanceof SSLException tls
                                ? "has no certificate that the broker's JVM trusts: " + tls.getMessage()
                                : "does not answer the broker; try again later");
            } else if (response.statusCode() >= 500) {
                throw trouble("fails with the status " + response.statusCode() + "; try again later");
            }
            try {
                return Mappers.strict().readValue(response.body(), JsonNode.class);
            } catch (IOException e) {
                throw trouble("answers with the status " + response.statusCode() + " and no JSON; check "
                        + OidcConfig.ISSUER);
            }
        });
    }

    private Refusal trouble(String words) {
        return Refusal.unavailable("the provider " + config.issuer() + " " + words);
    }

    private static String form(Map<String, String> fields) {
        return Joiner.on('&')
                .withKeyValueSeparator('=')
                .join(Maps.transformValues(fields, text -> URLEncoder.encode(text, UTF_8)));
    }
}
