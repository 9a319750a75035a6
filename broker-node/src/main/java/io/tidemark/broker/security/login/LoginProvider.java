package io.tidemark.broker.security.login;

import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * A security provider that makes the JDK choose the SASL servers {@link ScramServer} and {@link TokenServer} before
 * Kafka's, for the logins that carry {@link #KEY}. Any other server in the process keeps Kafka's.
 */
final class LoginProvider extends Provider {
    /** The key under which a login passes its {@link ScramUsers}. */
    static final String KEY = LoginProvider.class.getName();

    private static final long serialVersionUID = 1L;

    private static final String TOKENS = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;
    private static final List<String> MECHANISMS = Stream.concat(
                    ScramMechanism.mechanismNames().stream(), Stream.of(TOKENS))
            .toList();

    private LoginProvider() {
        super("Tidemark logins", "1", "SCRAM and OAUTHBEARER servers");
        for (String mechanism : MECHANISMS) {
            putService(new Service(this, "SaslServerFactory", mechanism, Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new Factory();
                }
            });
        }
    }

    /** Does nothing if the provider is installed already. */
    static void install() {
        Security.insertProviderAt(new LoginProvider(), 1);
    }

    private static final class Factory implements SaslServerFactory {
        @Override
        public SaslServer createSaslServer(
                String mechanism, String protocol, String host, Map<String, ?> values, CallbackHandler credentials) {
            if (values == null || !(values.get(KEY) instanceof ScramUsers users)) {
                return null;
            }
            return mechanism.equals(TOKENS)
                    ? new TokenServer(credentials)
                    : new ScramServer(ScramMechanism.forMechanismName(mechanism), credentials, users);
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> values) {
            return MECHANISMS.toArray(String[]::new);
        }
    }
}
