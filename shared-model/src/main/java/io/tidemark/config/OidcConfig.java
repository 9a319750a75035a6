package io.tidemark.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/**
 * The OpenID Connect provider from which the console fetches its users' tokens. Only the node's file sets these keys.
 *
 * @param clientSecret empty if the console is a public client
 */
public record OidcConfig(String issuer, String clientId, String clientSecret, String scope) {
    public static final String ISSUER = "console.oidc.issuer";

    private static final String CLIENT_ID = "console.oidc.client.id";
    private static final String CLIENT_SECRET = "console.oidc.client.secret";
    private static final String SCOPE = "console.oidc.scope";
    private static final String USUAL_SCOPE = "openid";

    static List<KeyRow> rows() {
        return List.of(
                KeyRow.text(ISSUER, null).says("URL of the OpenID Connect provider for single sign-on at the console."),
                KeyRow.text(CLIENT_ID, null).says("Client id of the console at that provider."),
                KeyRow.of(CLIENT_SECRET, Key.Type.PASSWORD).says("Secret of that client, unless it is a public one."),
                KeyRow.text(SCOPE, USUAL_SCOPE).says("Scopes that the console asks for, separated by spaces."));
    }

    /** Returns nothing if the file names no provider. The listener is that of the console. */
    static Optional<OidcConfig> read(ConfigReader reader, Listener listener, SecurityConfig security) {
        OidcConfig config = new OidcConfig(
                reader.text(ISSUER),
                reader.text(CLIENT_ID),
                reader.text(CLIENT_SECRET),
                reader.value(SCOPE, USUAL_SCOPE, String::strip));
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
