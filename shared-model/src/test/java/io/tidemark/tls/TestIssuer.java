package io.tidemark.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Issues certificates for tests, valid for a year unless a test says otherwise. */
public final class TestIssuer {
    private static final Duration YEAR = Duration.ofDays(365);

    private final Issuer issuer;

    public TestIssuer(String name) {
        issuer = Issuer.create(name, Instant.now().plus(YEAR).plus(YEAR));
    }

    public Issued issue(String commonName, String... hosts) {
        return issue(commonName, Instant.now().plus(YEAR), hosts);
    }

    public Issued issue(String commonName, Instant notAfter, String... hosts) {
        return issuer.issue(commonName, notAfter, List.of(hosts));
    }

    public Issued issue(KeyKind kind, String commonName, String... hosts) {
        return issue(kind.generate(), commonName, hosts);
    }

    public Issued issue(KeyPair key, String commonName, String... hosts) {
        return Issuer.sign(issuer.own(), key, commonName, Instant.now().plus(YEAR), List.of(hosts));
    }

    public X509Certificate certificate() {
        return issuer.own().certificate();
    }

    /** Writes a trust store with this issuer and the others, and returns its file. */
    public Path writePem(Path file, TestIssuer... others) throws IOException {
        StringBuilder text = new StringBuilder(Issued.pem(certificate()));
        for (TestIssuer other : others) {
            text.append(Issued.pem(other.certificate()));
        }
        SecretFile.write(file, text.toString());
        return file;
    }

    /**
     * Returns Kafka's keys for PEM stores.
     *
     * @param keyPem null for a client without a certificate
     */
    public static Map<String, String> keys(String prefix, Path keyPem, Path trustPem) {
        Map<String, String> keys = new HashMap<>();
        if (keyPem != null) {
            keys.put(prefix + "ssl.keystore.type", "PEM");
            keys.put(prefix + "ssl.keystore.location", keyPem.toString());
        }
        keys.put(prefix + "ssl.truststore.type", "PEM");
        keys.put(prefix + "ssl.truststore.location", trustPem.toString());
        return keys;
    }
}
