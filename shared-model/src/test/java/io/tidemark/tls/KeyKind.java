package io.tidemark.tls;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;

/** The kinds of keys that a certificate for TLS can have. */
public enum KeyKind {
    RSA("RSA", 2048),
    RSA_PSS("RSASSA-PSS", 2048),
    P256("EC", 256),
    P384("EC", 384),
    P521("EC", 521),
    ED25519("EdDSA", 255),
    ED448("EdDSA", 448);

    private final String algorithm;
    private final int bits;

    KeyKind(String algorithm, int bits) {
        this.algorithm = algorithm;
        this.bits = bits;
    }

    public KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
