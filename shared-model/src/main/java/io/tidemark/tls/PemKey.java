package io.tidemark.tls;

import io.tidemark.config.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;

/** Reads the PEM key stores that Kafka's reader cannot: those with an Ed25519, Ed448 or RSA-PSS key (U1.2). */
final class PemKey {
    static final String KEY = "ssl.keystore.key";
    static final String CHAIN = "ssl.keystore.certificate.chain";
    private static final String PASSWORD = "ssl.key.password";

    /** The keys of the configuration that describe a PEM key store. */
    static final List<String> KEYS = List.of(KeyMaterial.KEY_STORE, KEY, CHAIN, PASSWORD);

    private static final List<String> ALGORITHMS = List.of("EdDSA", "RSASSA-PSS");

    private PemKey() {}

    /** Returns the key with its chain; empty if the configuration names no readable key store of this kind. */
    static Optional<KeyStore.PrivateKeyEntry> read(AbstractConfig config) {
        String file = config.getString(KeyMaterial.KEY_STORE);
        Password key = config.getPassword(KEY);
        Password chain = config.getPassword(CHAIN);
        boolean oneSource = file == null ? key != null && chain != null : key == null && chain == null;
        if (!"PEM".equals(config.getString("ssl.keystore.type"))
                || !oneSource
                || config.getPassword("ssl.keystore.password") != null) {
            return Optional.empty();
        }
        try {
            String text = file == null ? key.value() + chain.value() : SavedText.ascii(Path.of(file));
            List<byte[]> keys = PemText.blocks(text, "PRIVATE KEY");
            return keys.size() == 1
                    ? Optional.of(new KeyStore.PrivateKeyEntry(
                            decode(decrypt(keys.get(0), config.getPassword(PASSWORD))), certificates(text)))
                    : Optional.empty();
        } catch (GeneralSecurityException | IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static Certificate[] certificates(String text) throws GeneralSecurityException {
        List<Certificate> chain = new ArrayList<>();
        for (byte[] block : PemText.blocks(text, "CERTIFICATE")) {
            chain.add(CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(block)));
        }
        return chain.toArray(Certificate[]::new);
    }

    /** @param password null for a key in clear */
    private static PKCS8EncodedKeySpec decrypt(byte[] block, Password password)
            throws GeneralSecurityException, IOException {
        if (password == null) {
            return new PKCS8EncodedKeySpec(block);
        }
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(block);
        String algorithm = info.getAlgName();
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm)
                        .generateSecret(new PBEKeySpec(password.value().toCharArray())),
                info.getAlgParameters());
        return info.getKeySpec(cipher);
    }

    private static PrivateKey decode(PKCS8EncodedKeySpec encoded) throws GeneralSecurityException {
        InvalidKeySpecException failure = new InvalidKeySpecException("the key is none of " + ALGORITHMS);
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException otherKind) {
                failure.addSuppressed(otherKind);
            }
        }
        throw failure;
    }
}
