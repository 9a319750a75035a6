package io.tidemark.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The OpenID Connect provider from which the console fetches its users' tokens. Only the node's file sets these keys.
 *
 * @param clientSecret empty if the console is a public client
 * @param parameters are added to the address at which the browser logs in
 */
public record OidcConfig(
        String issuer, String clientId, String clientSecret, String scope, Map<String, String> parameters) {
    public static final String ISSUER = "console.oidc.issuer";
    public static final String PARAMETERS = "console.oidc.parameters";

    private static final String CLIENT_ID = "console.oidc.client.id";
    private static final String CLIENT_SECRET = "console.oidc.client.secret";
    private static final String SCOPE = "console.oidc.scope";
    private static final String USUAL_SCOPE = "openid";

    /** The console sets these parameters itself. A secret would be shown to every visitor. */
    private static final Set<String> RESERVED = Set.of(
            "response_type",
            "client_id",
            "client_secret",
            "scope",
            "redirect_uri",
            "state",
            "code_challenge",
            "code_challenge_method");

    static List<KeyRow> rows() {
        return List.of(
                KeyRow.text(ISSUER, null).says("URL of the OpenID Connect provider for single sign-on at the console."),
                KeyRow.text(CLIENT_ID, null).says("Client id of the console at that provider."),
                KeyRow.of(CLIENT_SECRET, Key.Type.PASSWORD).says("Secret of that client, unless it is a public one."),
                KeyRow.text(SCOPE, USUAL_SCOPE).says("Scopes that the console asks for, separated by spaces."),
                KeyRow.text(PARAMETERS, null)
                        .says("Further parameters of a login, as in a URL: audience=NAME&prompt=login."));
    }

    /** Returns nothing if the file names no provider. The listener is that of the console. */
    static Optional<OidcConfig> read(ConfigReader reader, Listener listener, SecurityConfig security) {
        OidcConfig config = new OidcConfig(
                reader.text(ISSUER),
                reader.text(CLIENT_ID),
                reader.text(CLIENT_SECRET),
                reader.value(SCOPE, USUAL_SCOPE, String::strip),
                reader.value(PARAMETERS, Map.of(), OidcConfig::parameters));
        if (config.issuer.isEmpty() && config.clientId.isEmpty() && config.clientSecret.isEmpty()) {
            return Optional.empty();
        }
        if (!isProtected(config.issuer)) {
            reader.problem(ISSUER + ": expected the provider's URL with https, or with http on loopback");
        }
        if (config.clientId.isEmpty()) {
            reader.problem(CLIENT_ID + " is missing; register the console as a client at the provider");
        }
        String mechanisms = security.ofListener(listener.name()).getOrDefault("sasl.enabled.mechanisms", "");
        if (!listener.protocol().logsIn() || !mechanisms.contains("OAUTHBEARER")) {
            reader.problem(ISSUER + ": the console's listener " + listener.name()
                    + " validates the tokens, so it needs SASL with OAUTHBEARER; or name another in console.listener");
        }
        return Optional.of(config);
    }

    /** Reads the query of a URL. A plus sign stays one, since people paste values without escaping them. */
    private static Map<String, String> parameters(String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : Splitter.on('&').trimResults().omitEmptyStrings().split(query)) {
            List<String> parts = Splitter.on('=').limit(2).trimResults().splitToList(pair);
            String name = parts.get(0);
            if (parts.size() < 2 || !name.matches("[\\w.:-]+")) {
                throw new IllegalArgumentException("expected NAME=VALUE, with & between several");
            } else if (RESERVED.contains(name)) {
                throw new IllegalArgumentException("leave out " + name + ", which the console sets itself");
            } else if (parts.get(1).matches(".*%(?!\\p{XDigit}{2}).*")) {
                throw new IllegalArgumentException("write a percent sign as %25");
            } else if (parameters.put(name, URLDecoder.decode(parts.get(1).replace("+", "%2B"), UTF_8)) != null) {
                throw new IllegalArgumentException(name + " is given twice");
            }
        }
        return Map.copyOf(parameters);
    }

    /** True if the URL has TLS or stays on this machine, so that codes and tokens may travel to it. */
    public static boolean isProtected(String url) {
        try {
            URI uri = new URI(url);
            return uri.getHost() != null
                    && uri.getUserInfo() == null
                    && ("https".equals(uri.getScheme())
                            || "http".equals(uri.getScheme())
                                    && List.of("localhost", "127.0.0.1", "[::1]")
                                            .contains(uri.getHost()));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return clientId + " at " + issuer;
    }
}
