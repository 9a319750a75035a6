package io.tidemark.broker.security.login;

import java.util.Map;
import java.util.function.Function;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/**
 * Stands in for {@code principal.builder.class} in Kafka's authenticator, which cannot see the TLS session of a
 * connection here. The configured builder then gets a context with that session. Public only for reflection.
 */
public final class SaslPrincipal extends DefaultKafkaPrincipalBuilder implements Configurable {
    /** The key under which a login passes its {@link Naming}. */
    static final String KEY = SaslPrincipal.class.getName();

    /** Names the client of a completed exchange. */
    interface Naming extends Function<SaslServer, KafkaPrincipal> {}

    private Naming naming;

    public SaslPrincipal() {
        super(null, null);
    }

    @Override
    public void configure(Map<String, ?> values) {
        naming = (Naming) values.get(KEY);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
        return naming.apply(((SaslAuthenticationContext) context).server());
    }
}
