package io.tidemark.broker.security.login;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the keys of a listener's logins, and replaces those of Kafka's defaults that are not safe (U2.8 to U2.10). */
final class LoginRules {
    private static final Logger LOG = LoggerFactory.getLogger(LoginRules.class);

    private static final String ALLOWED_MODULES = "org.apache.kafka.allowed.login.modules";
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String JAAS = "sasl.jaas.config";
    private static final String OAUTH = "OAUTHBEARER";
    private static final String OAUTH_PREFIX = "oauthbearer.";
    private static final String HANDLER = OAUTH_PREFIX + "sasl.server.callback.handler.class";
    private static final String VALIDATOR = "sasl.oauthbearer.jwt.validator.class";
    private static final String KEYS_URL = "sasl.oauthbearer.jwks.endpoint.url";

    private LoginRules() {}

    /** Allows only Kafka's login modules and that of Kerberos, unless the operator has named others. */
    static void restrictModules() {
        if (System.getProperty(ALLOWED_MODULES) == null) {
            System.setProperty(
                    ALLOWED_MODULES,
                    String.join(
                            ",",
                            ScramLoginModule.class.getName(),
                            PlainLoginModule.class.getName(),
                            OAuthBearerLoginModule.class.getName(),
                            "com.sun.security.auth.module.Krb5LoginModule"));
        }
    }

    /** Returns the values for Kafka's classes. Throws IllegalArgumentException if the listener must not start. */
    static Map<String, Object> values(ListenerValues listener, boolean server) {
        restrictModules();
        List<String> mechanisms = listener.mechanisms();
        if (mechanisms.isEmpty()) {
            throw new IllegalArgumentException("sasl.enabled.mechanisms is empty; name one, such as SCRAM-SHA-512");
        }
        Map<String, Object> values = new HashMap<>(listener.parsed());
        List<String> problems = new ArrayList<>();
        mechanisms.forEach(mechanism -> completeJaas(values, listener, mechanism, problems));
        values.put(JAAS, null);
        if (server && mechanisms.contains(OAUTH)) {
            requireSignedTokens(values, listener, problems);
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join(". Also, ", problems));
        }
        if (server && mechanisms.contains("PLAIN") && !listener.protocol().encrypted()) {
            LOG.warn("PLAIN sends passwords in clear to the listener {}; use SASL_SSL there", listener);
        }
        return values;
    }

    /** A server for SCRAM or for tokens needs no secret of its own, so it needs no JAAS configuration either. */
    private static void completeJaas(
            Map<String, Object> values, ListenerValues listener, String mechanism, List<String> problems) {
        String key = ListenerName.saslMechanismPrefix(mechanism) + JAAS;
        values.computeIfAbsent(key, any -> values.get(JAAS));
        if (values.get(key) != null || System.getProperty("java.security.auth.login.config") != null) {
            return;
        }
        if (!ScramMechanism.isScram(mechanism) && !mechanism.equals(OAUTH)) {
            problems.add(ListenerName.normalised(listener.name()).configPrefix() + key
                    + " is missing; set it, name a JAAS file with -Djava.security.auth.login.config, or leave "
                    + mechanism + " out of sasl.enabled.mechanisms");
            return;
        }
        Class<?> module = mechanism.equals(OAUTH) ? OAuthBearerLoginModule.class : ScramLoginModule.class;
        values.put(key, new Password(module.getName() + " required;"));
    }

    private static void requireSignedTokens(
            Map<String, Object> values, ListenerValues listener, List<String> problems) {
        values.putIfAbsent(HANDLER, OAuthBearerValidatorCallbackHandler.class);
        if (values.get(HANDLER) != OAuthBearerValidatorCallbackHandler.class) {
            LOG.warn("the listener {} accepts every token that the {} accepts", listener, values.get(HANDLER));
            return;
        }
        // Kafka's classes prefer a key with the mechanism's name in front, so the checks below must see that value.
        for (String key : List.copyOf(values.keySet())) {
            if (key.startsWith(OAUTH_PREFIX + "sasl.oauthbearer.")) {
                values.put(key.substring(OAUTH_PREFIX.length()), values.remove(key));
            }
        }
        if (values.get(VALIDATOR) == ClientJwtValidator.class) {
            problems.add(VALIDATOR + ": this class does not verify signatures; remove the key");
        }
        if (values.get(VALIDATOR) == null || values.get(VALIDATOR) == DefaultJwtValidator.class) {
            values.put(VALIDATOR, BrokerJwtValidator.class);
        }
        String url = (String) values.get(KEYS_URL);
        if (url == null || !url.startsWith("https://") && !url.startsWith("file:")) {
            problems.add(
                    KEYS_URL + " must be the https or file URL of the issuer's public keys, which -D" + ALLOWED_URLS
                            + " lists too. A test cluster whose clients send unsigned tokens needs only "
                            + ListenerName.normalised(listener.name()).configPrefix() + HANDLER + "="
                            + OAuthBearerUnsecuredValidatorCallbackHandler.class.getName()
                            + ", with which everybody can log in as anybody");
        }
        for (String claim : List.of("issuer", "audience")) {
            Object expected = values.get("sasl.oauthbearer.expected." + claim);
            boolean missing = expected == null || expected.equals(List.of()) || expected.equals("");
            boolean waived =
                    Boolean.parseBoolean(String.valueOf(values.get("sasl.oauthbearer.allow.unverified." + claim)));
            if (missing && !waived) {
                problems.add("sasl.oauthbearer.expected." + claim
                        + " is missing; without it, signed tokens for other services would be accepted");
            }
        }
    }
}
