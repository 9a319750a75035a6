package io.tidemark.broker.net;

import com.google.common.base.Throwables;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.node.Threads;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.KeyMaterial;
import io.tidemark.tls.TlsPolicy;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS handlers of one listener, and of this broker's connections to that listener of other brokers (U1.2,
 * U1.3). Each renewal of the certificates starts new contexts, so no session of the old trust store can be resumed.
 * Thread-safe.
 */
public final class TlsEngines implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsEngines.class);

    /** Signs and verifies certificates, which would delay the partitions of an event loop (U1.7). */
    private static final Executor HANDSHAKES = Executors.newFixedThreadPool(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2), Threads.numberedDaemons("handshake"));

    /** BoringSSL always offers these. */
    private static final List<String> NATIVE_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private final Certificates certificates;
    private final ClientAuth clientAuth;
    private final String hostCheck;
    private final SslProvider provider;

    private final PeerCertificates peers;

    // Guarded by this. The contexts are null if a plug-in creates the engines.
    private KeyMaterial stores;
    private SslContext server;
    private SslContext client;

    /**
     * Throws IllegalArgumentException or UncheckedIOException if the keys cannot be used.
     *
     * @param keys the values that {@code certificates} was opened with
     */
    public TlsEngines(Certificates certificates, Map<String, String> keys) {
        this.certificates = certificates;
        this.clientAuth = switch (keys.getOrDefault("ssl.client.auth", "none").toLowerCase(Locale.ROOT)) {
            case "required" -> ClientAuth.REQUIRE;
            case "requested" -> ClientAuth.OPTIONAL;
            case "none" -> ClientAuth.NONE;
            default -> throw new IllegalArgumentException("ssl.client.auth: expected none, requested or required");
        };
        this.hostCheck = keys.getOrDefault("ssl.endpoint.identification.algorithm", "https");
        KeyMaterial material = certificates.material();
        if (material.plugIn() == null && material.key() == null) {
            throw new IllegalArgumentException("ssl.keystore.location is missing: the listener needs a certificate");
        }
        this.provider = material.plugIn() == null ? provider(keys) : SslProvider.JDK;
        renew();
        certificates.onChange(this::renew);
        this.peers = new PeerCertificates(certificates);
    }

    private SslProvider provider(Map<String, String> keys) {
        String wanted = keys.getOrDefault("ssl.engine", "auto");
        String obstacle = wanted.equals("jdk") ? "ssl.engine=jdk" : obstacleToNative();
        if (obstacle == null) {
            LOG.info("the listener {} encrypts with {}", certificates.listener(), OpenSsl.versionString());
            return SslProvider.OPENSSL_REFCNT;
        }
        if (wanted.equals("native")) {
            throw new IllegalArgumentException(
                    "ssl.engine=native cannot be used: " + obstacle + "; set ssl.engine=auto");
        }
        LOG.info("the listener {} encrypts with the JDK, which needs more CPU: {}", certificates.listener(), obstacle);
        return SslProvider.JDK;
    }

    /** Returns null if BoringSSL can serve this listener. */
    private String obstacleToNative() {
        if (!OpenSsl.isAvailable()) {
            return "BoringSSL does not load (" + OpenSsl.unavailabilityCause().getMessage() + ")";
        }
        TlsPolicy policy = certificates.policy();
        if (policy.protocols().contains("TLSv1.3") && !policy.suites().containsAll(NATIVE_SUITES)) {
            return "BoringSSL cannot leave out a suite of TLS 1.3 (ssl.cipher.suites)";
        }
        if (!policy.suites().stream()
                .allMatch(suite -> NATIVE_SUITES.contains(suite) || OpenSsl.isCipherSuiteAvailable(suite))) {
            return "BoringSSL lacks a suite of ssl.cipher.suites";
        }
        String algorithm = certificates.material().key().getAlgorithm();
        return List.of("RSA", "EC").contains(algorithm) ? null : "BoringSSL cannot use a key of the type " + algorithm;
    }

    private void renew() {
        KeyMaterial material = certificates.material();
        if (material.plugIn() != null) {
            replace(material, null, null);
        } else {
            replace(
                    material,
                    build(SslContextBuilder.forServer(material.key(), material.chain())
                            .clientAuth(clientAuth)),
                    build(SslContextBuilder.forClient()
                            .keyManager(material.key(), material.chain())
                            .endpointIdentificationAlgorithm(hostCheck.isEmpty() ? null : hostCheck)));
        }
    }

    private SslContext build(SslContextBuilder builder) {
        try {
            return builder.sslProvider(provider)
                    .trustManager(certificates.trustManager())
                    .protocols(certificates.policy().protocols())
                    .ciphers(certificates.policy().suites())
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An engine keeps its context alive for as long as it needs it. */
    private synchronized void replace(KeyMaterial newStores, SslContext newServer, SslContext newClient) {
        ReferenceCountUtil.release(server);
        ReferenceCountUtil.release(client);
        stores = newStores;
        server = newServer;
        client = newClient;
    }

    /** Returns an allocator for a channel's encrypted bytes, with reads of up to sixteen TLS records. */
    public static RecvByteBufAllocator reads() {
        return new AdaptiveRecvByteBufAllocator(512, 2 << 10, 256 << 10);
    }

    /** Explains why a handshake has failed (U1.10). */
    public static String inWords(Throwable failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof CertificateException) {
                return cause.getMessage();
            }
        }
        String message = String.valueOf(failure.getMessage());
        if (message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE") || message.contains("Empty client certificate")) {
            return "the client has no certificate, which this listener requires (ssl.client.auth)";
        }
        if (message.contains("UNSUPPORTED_PROTOCOL") || message.contains("protocol")) {
            return "the two ends have no version of TLS in common (ssl.enabled.protocols): " + message;
        }
        return "the TLS handshake failed: " + message;
    }

    public PeerCertificates peers() {
        return peers;
    }

    public Certificates certificates() {
        return certificates;
    }

    /** Returns the handler for an accepted connection. It has no deadline of its own. */
    synchronized SslHandler accept(Channel channel, String host, int port) {
        KeyMaterial material = stores;
        channel.attr(PeerCertificates.STORES).set(material);
        SslHandler handler = material.plugIn() == null
                ? server.newHandler(channel.alloc(), HANDSHAKES)
                : new SslHandler(material.plugIn().createServerSslEngine(host, port), HANDSHAKES);
        handler.setHandshakeTimeoutMillis(0);
        handler.setWrapDataSize(0); // TlsWriter has joined the parts already
        return handler;
    }

    /** Returns the handler for a connection to another broker, whose certificate must name {@code host} (U4.5). */
    public synchronized SslHandler connect(Channel channel, String host, int port) {
        KeyMaterial material = stores;
        channel.attr(PeerCertificates.STORES).set(material);
        return material.plugIn() == null
                ? client.newHandler(channel.alloc(), host, port, HANDSHAKES)
                : new SslHandler(material.plugIn().createClientSslEngine(host, port, hostCheck), HANDSHAKES);
    }

    @Override
    public void close() {
        certificates.close();
        replace(null, null, null);
    }
}
