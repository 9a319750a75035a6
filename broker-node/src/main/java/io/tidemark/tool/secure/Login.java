package io.tidemark.tool.secure;

import com.google.common.base.Throwables;
import io.tidemark.node.ClusterCommand;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

/** Logs in with the settings of a Java client, and names the key that is wrong if that fails (U7.4). */
final class Login {
    private Login() {}

    /** Returns why the login fails; empty if it succeeds. */
    static Optional<String> problem(Map<String, String> settings) {
        return failure(settings).map(Login::explain);
    }

    static boolean refusesPassword(Map<String, String> settings) {
        return failure(settings).orElse(null) instanceof SaslAuthenticationException;
    }

    private static Optional<KafkaException> failure(Map<String, String> settings) {
        try {
            Admin admin = Requests.admin(settings);
            try {
                Requests.answer(admin.describeCluster().clusterId());
                return Optional.empty();
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (KafkaException e) {
            return Optional.of(e);
        }
    }

    /** Returns why these settings cannot work on this port, as far as that is known without a login. */
    static Optional<String> mismatch(Port port, Map<String, String> settings) {
        String protocol =
                settings.getOrDefault("security.protocol", "PLAINTEXT").toUpperCase(Locale.ROOT);
        String mechanism = settings.getOrDefault("sasl.mechanism", "GSSAPI");
        if (port.service() == Port.Service.QUORUM || port.service() == Port.Service.HEALTH) {
            return Optional.of("Kafka's clients cannot use this port; " + ClusterCommand.of("bootstrap")
                    + " prints the addresses of the brokers");
        }
        boolean fits = port.service() == Port.Service.KAFKA
                ? protocol.equals(port.protocol())
                : protocol.endsWith("SSL") == port.tls();
        if (!fits) {
            return Optional.of("security.protocol is " + protocol + ", but this port needs " + port.protocol());
        }
        if (!port.mechanisms().isEmpty() && !port.mechanisms().contains(mechanism)) {
            return Optional.of("sasl.mechanism is " + mechanism + ", but this port offers only "
                    + String.join(", ", port.mechanisms()));
        }
        if (port.refused()
                && !settings.containsKey("ssl.keystore.location")
                && !settings.containsKey("ssl.keystore.key")) {
            return Optional.of("this port needs a client certificate, but ssl.keystore.location is not set");
        }
        return Optional.empty();
    }

    private static String explain(KafkaException failure) {
        List<Throwable> chain = Throwables.getCausalChain(failure);
        String reason = String.valueOf(Throwables.getRootCause(failure).getMessage());
        if (failure instanceof SslAuthenticationException) {
            if (reason.contains("subject alternative") || reason.contains("No name matching")) {
                return "the broker's certificate lacks the name in bootstrap.servers; use one of its names (" + reason
                        + ")";
            }
            if (reason.contains("NotAfter") || reason.contains("NotBefore")) {
                return "the broker's certificate is not valid now (" + reason + "); check the clocks, or run "
                        + ClusterCommand.of("secure rotate");
            }
            return chain.stream().anyMatch(CertificateException.class::isInstance)
                    ? "ssl.truststore.location lacks the issuer of the broker's certificate (" + reason + ")"
                    : "the broker refuses the certificate in ssl.keystore.location: it has expired, or this port does"
                            + " not trust its issuer (" + reason + ")";
        }
        if (failure instanceof SaslAuthenticationException) {
            return "the broker refuses the user or the password in sasl.jaas.config (" + reason + ")";
        }
        if (failure instanceof TimeoutException) {
            return "no broker has answered; check that the addresses in the brokers' advertised.listeners can be"
                    + " reached, and that the port accepts the certificate in ssl.keystore.location (" + reason + ")";
        }
        return chain.stream().map(Throwable::getMessage).distinct().collect(Collectors.joining(": "));
    }
}
