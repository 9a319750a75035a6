package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.OpenSsl;
import io.tidemark.tls.KeyMaterial;
import io.tidemark.tls.TlsPolicy;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Tells {@link TlsEngines} if the native TLS engine can serve a given key, policy or peer. BoringSSL needs less CPU
 * than the JDK's engine, but supports fewer kinds of keys (U1.3).
 */
final class BoringSsl {
    /** BoringSSL always offers these. */
    private static final List<String> SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final List<Integer> VERIFIED_CURVE_BITS = List.of(256, 384);
    private static final Pattern VERIFIED_SIGNATURES = Pattern.compile("SHA(256|384|512)with(RSA|ECDSA)");

    private static final String PROMISE_NAME = "tidemark-boringssl";

    /**
     * A broker offers this protocol (ALPN) to promise a certificate that BoringSSL {@link #verifies}. No server selects
     * it. Nothing else in a client's first message tells which kind of key the client has.
     */
    static final ApplicationProtocolConfig PROMISE = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            PROMISE_NAME);

    private BoringSsl() {}

    /** True if the first message of a client contains {@link #PROMISE}. A false promise harms only that client. */
    static boolean isPromised(ByteBuf hello) {
        return ByteBufUtil.indexOf(Unpooled.wrappedBuffer(PROMISE_NAME.getBytes(StandardCharsets.US_ASCII)), hello)
                >= 0;
    }

    /** Returns the reason why BoringSSL cannot serve a listener with this policy and key; null if it can. */
    static String obstacle(TlsPolicy policy, KeyMaterial material) {
        if (!OpenSsl.isAvailable()) {
            return "BoringSSL does not load (" + OpenSsl.unavailabilityCause().getMessage() + ")";
        }
        if (policy.protocols().contains("TLSv1.3") && !policy.suites().containsAll(SUITES)) {
            return "BoringSSL cannot leave out a suite of TLS 1.3 (ssl.cipher.suites)";
        }
        if (!policy.suites().stream()
                .allMatch(suite -> SUITES.contains(suite) || OpenSsl.isCipherSuiteAvailable(suite))) {
            return "BoringSSL lacks a suite of ssl.cipher.suites";
        }
        String algorithm = material.key().getAlgorithm();
        return List.of("RSA", "EC").contains(algorithm) ? null : "BoringSSL cannot use a key of the type " + algorithm;
    }

    /** True if BoringSSL can verify a peer with this chain. Netty offers no way to add algorithms. */
    static boolean verifies(List<X509Certificate> chain) {
        return verifies(chain.get(0).getPublicKey())
                && chain.stream()
                        .allMatch(one ->
                                VERIFIED_SIGNATURES.matcher(one.getSigAlgName()).matches());
    }

    static boolean verifies(PublicKey key) {
        return key instanceof ECPublicKey point
                ? VERIFIED_CURVE_BITS.contains(
                        point.getParams().getCurve().getField().getFieldSize())
                : key.getAlgorithm().equals("RSA");
    }
}
