package io.tidemark.tls;

import io.tidemark.config.SecurityConfig;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;

/**
 * The content of a key store and a trust store at one moment.
 *
 * @param key null without a key store
 * @param chain the own certificate first; empty without a key store
 * @param trust the issuers of the trust store, or those of the JDK without one
 * @param ownTrust true if a trust store is configured
 * @param plugIn the instance of {@code ssl.engine.factory.class}, which creates the engines; null without that key
 */
public record KeyMaterial(
        PrivateKey key,
        List<X509Certificate> chain,
        X509ExtendedTrustManager trust,
        boolean ownTrust,
        SslEngineFactory plugIn) {
    static final String KEY_STORE = "ssl.keystore.location";
    static final String TRUST_STORE = "ssl.truststore.location";

    private static final Map<String, String> SIGNATURES =
            Map.of("EC", "SHA256withECDSA", "DSA", "SHA256withDSA", "EdDSA", "EdDSA");

    /** Reads the stores. Throws IllegalArgumentException or KafkaException with the reason if they cannot be used. */
    static KeyMaterial read(Map<String, String> keys) throws GeneralSecurityException, IOException {
        Optional<String> exposed = exposure(keys);
        if (exposed.isPresent() && SecurityConfig.isStrict(keys)) {
            throw new IllegalArgumentException(exposed.get());
        }
        AbstractConfig config = new AbstractConfig(
                BrokerSecurityConfigs.CONFIG_DEF, MountedSecret.inline(withoutEmptyOfPem(keys)), false);
        Class<?> type = config.getClass("ssl.engine.factory.class");
        boolean foreign = type != null && type != DefaultSslEngineFactory.class;
        SslEngineFactory factory = foreign ? (SslEngineFactory) Utils.newInstance(type) : new DefaultSslEngineFactory();
        Map<String, Object> values = config.originals();
        values.putAll(config.values());
        Optional<KeyStore.PrivateKeyEntry> pem = Optional.empty();
        try {
            factory.configure(values);
        } catch (KafkaException unreadable) {
            pem = foreign ? Optional.empty() : PemKey.read(config);
            if (pem.isEmpty()) {
                throw unreadable;
            }
            values.keySet().removeAll(PemKey.KEYS);
            factory.configure(values);
        }

        TrustManagerFactory trust = TrustManagerFactory.getInstance(config.getString("ssl.trustmanager.algorithm"));
        trust.init(factory.truststore());
        KeyStore.PrivateKeyEntry own = pem.isPresent() ? pem.get() : firstKey(factory.keystore(), config);
        KeyMaterial material = new KeyMaterial(
                own == null ? null : own.getPrivateKey(),
                own == null
                        ? List.of()
                        : Arrays.stream(own.getCertificateChain())
                                .map(X509Certificate.class::cast)
                                .toList(),
                (X509ExtendedTrustManager) trust.getTrustManagers()[0],
                factory.truststore() != null,
                foreign ? factory : null);
        if (own != null) {
            material.checkOwn();
        }
        return material;
    }

    /** Lets a listener with PEM files cancel the passwords and inline stores that the node's file has for all listeners. */
    private static Map<String, String> withoutEmptyOfPem(Map<String, String> keys) {
        Map<String, String> given = new HashMap<>(keys);
        given.entrySet()
                .removeIf(entry -> entry.getValue().isEmpty()
                        && (entry.getKey().startsWith("ssl.key") && "PEM".equals(keys.get("ssl.keystore.type"))
                                || entry.getKey().startsWith("ssl.truststore.")
                                        && "PEM".equals(keys.get("ssl.truststore.type"))));
        return given;
    }

    /** Returns the problem if other users can read the key store (U4.10). */
    private static Optional<String> exposure(Map<String, String> keys) throws IOException {
        String keyStore = keys.getOrDefault(KEY_STORE, "");
        try {
            return keyStore.isEmpty()
                    ? Optional.empty()
                    : SecretFile.problem(MountedSecret.keyFile(keyStore)).map(open -> KEY_STORE + ": " + open);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(KEY_STORE + ": the file " + e.getFile() + " does not exist", e);
        }
    }

    private static KeyStore.PrivateKeyEntry firstKey(KeyStore store, AbstractConfig config)
            throws GeneralSecurityException {
        if (store == null) {
            return null;
        }
        Password password = Optional.ofNullable(config.getPassword("ssl.key.password"))
                .orElse(config.getPassword("ssl.keystore.password"));
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias)
                    && store.getKey(
                                    alias,
                                    password == null ? null : password.value().toCharArray())
                            instanceof PrivateKey key) {
                return new KeyStore.PrivateKeyEntry(key, store.getCertificateChain(alias));
            }
        }
        throw new IllegalArgumentException(KEY_STORE + ": the key store has no private key");
    }

    private void checkOwn() throws GeneralSecurityException {
        Instant now = Instant.now();
        for (X509Certificate certificate : chain) {
            Instant from = certificate.getNotBefore().toInstant();
            Instant to = certificate.getNotAfter().toInstant();
            if (now.isBefore(from) || now.isAfter(to)) {
                throw new IllegalArgumentException("the certificate " + certificate.getSubjectX500Principal()
                        + " is valid only from " + from + " to " + to + "; renew it");
            }
        }
        if (!keyFits()) {
            throw new IllegalArgumentException(
                    "the private key does not belong to the certificate " + own().getSubjectX500Principal());
        }
    }

    private boolean keyFits() throws GeneralSecurityException {
        if (key instanceof RSAKey secret && own().getPublicKey() instanceof RSAKey shown) {
            return secret.getModulus().equals(shown.getModulus());
        }
        byte[] message = own().getEncoded();
        Signature signature = Signature.getInstance(SIGNATURES.getOrDefault(key.getAlgorithm(), "SHA256withRSA"));
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(own().getPublicKey());
        signature.update(message);
        return signature.verify(signed);
    }

    /** Returns the own certificate; null without a key store. */
    public X509Certificate own() {
        return chain.isEmpty() ? null : chain.get(0);
    }

    /** True if the trust store accepts this chain now, as that of a client or of a server. */
    public boolean trusts(X509Certificate[] peerChain) {
        try {
            peerChain[0].checkValidity();
            // Only the plug-in knows its issuers if it has no trust store.
            if (plugIn == null || ownTrust) {
                checkEitherRole(peerChain);
            }
            return true;
        } catch (CertificateException | RuntimeException e) {
            return false;
        }
    }

    private void checkEitherRole(X509Certificate[] peerChain) throws CertificateException {
        try {
            trust.checkClientTrusted(peerChain, peerChain[0].getPublicKey().getAlgorithm());
        } catch (CertificateException noClient) {
            trust.checkServerTrusted(peerChain, "UNKNOWN"); // the JDK's name for the key exchange of TLS 1.3
        }
    }

    @Override
    public String toString() {
        return "KeyMaterial[hidden]";
    }
}
