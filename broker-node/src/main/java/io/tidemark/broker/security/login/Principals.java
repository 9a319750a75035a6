package io.tidemark.broker.security.login;

import com.google.common.base.Suppliers;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.utils.Utils;

/**
 * Names the clients of one listener, by {@code principal.builder.class} and the mapping rules of certificates and of
 * Kerberos (U1.5). Thread-safe.
 */
public final class Principals {
    private final Map<String, Object> values;
    private final SslPrincipalMapper subjects;

    /** The default realm is read at the first login, when a login module has loaded Kerberos' configuration. */
    private final Supplier<KerberosShortNamer> kerberos;

    /** Throws IllegalArgumentException or KafkaException if a rule or the class cannot be used. */
    public Principals(ListenerValues listener) {
        values = listener.parsed();
        subjects = SslPrincipalMapper.fromRules((String) values.get("ssl.principal.mapping.rules"));
        List<String> rules = listener.list("sasl.kerberos.principal.to.local.rules");
        boolean used = listener.mechanisms().contains("GSSAPI");
        kerberos = Suppliers.memoize(() -> used ? KerberosShortNamer.fromUnparsedRules(realm(), rules) : null);
        close(ChannelBuilders.createPrincipalBuilder(values, null, subjects));
    }

    private static String realm() {
        try {
            return new KerberosPrincipal("anyone").getRealm();
        } catch (IllegalArgumentException noDefaultRealm) {
            return "";
        }
    }

    /** Throws KafkaException if no rule fits the client's name. */
    public KafkaPrincipal of(AuthenticationContext context) {
        return with(builder -> builder.build(context));
    }

    /** Encodes a principal for another broker, with all that a plug-in has put into it. */
    public byte[] write(KafkaPrincipal principal) {
        return with(builder -> builder.serialize(principal));
    }

    public KafkaPrincipal read(byte[] written) {
        return with(builder -> builder.deserialize(written));
    }

    private <T> T with(Function<KafkaPrincipalBuilder, T> work) {
        // As in Kafka, each connection gets a builder of its own, so a plug-in need not be thread-safe.
        KafkaPrincipalBuilder builder = ChannelBuilders.createPrincipalBuilder(values, kerberos.get(), subjects);
        try {
            return work.apply(builder);
        } finally {
            close(builder);
        }
    }

    private static void close(KafkaPrincipalBuilder builder) {
        if (builder instanceof Closeable closeable) {
            Utils.closeQuietly(closeable, "principal builder");
        }
    }
}
