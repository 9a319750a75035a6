package io.tidemark.tls;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * The versions of TLS and the cipher suites that a port offers, in the order of preference (U1.4).
 *
 * @param suites under the JDK's names
 */
public record TlsPolicy(List<String> protocols, List<String> suites) {
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /** Authenticated encryption with forward secrecy. */
    private static final List<String> SUITES = List.of(
            "TLS_AES_256_GCM_SHA384",
            "TLS_AES_128_GCM_SHA256",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    static {
        // The JDK has no such switch for a single port, and reads this one at the first handshake.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    /** Throws IllegalArgumentException if the keys name an old version or an unknown suite. */
    static TlsPolicy of(Map<String, String> keys) throws GeneralSecurityException {
        List<String> protocols = list(keys, "ssl.enabled.protocols", PROTOCOLS);
        for (String protocol : protocols) {
            if (!PROTOCOLS.contains(protocol)) {
                throw new IllegalArgumentException(
                        "ssl.enabled.protocols: " + protocol + " is not safe; name only TLSv1.3 and TLSv1.2");
            }
        }
        List<String> suites = list(keys, "ssl.cipher.suites", SUITES);
        if (!suites.equals(SUITES)) {
            List<String> known =
                    List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
            for (String suite : suites) {
                if (!known.contains(suite)) {
                    throw new IllegalArgumentException("ssl.cipher.suites: this Java does not know " + suite);
                }
            }
        }
        return new TlsPolicy(protocols, suites);
    }

    private static List<String> list(Map<String, String> keys, String key, List<String> standard) {
        String text = keys.getOrDefault(key, "");
        return text.isBlank()
                ? standard
                : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }
}
