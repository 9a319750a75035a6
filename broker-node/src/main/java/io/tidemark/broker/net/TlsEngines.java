package io.tidemark.broker.net;

import com.google.common.base.Throwables;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.config.ProcessorCount;
import io.tidemark.node.Threads;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.KeyMaterial;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private static final Executor HANDSHAKES =
            Executors.newFixedThreadPool(ProcessorCount.loops(), Threads.numberedDaemons("handshake"));

    /**
     * The contexts of one reading of the stores. Each is null if no connection uses it, and all are if a plug-in creates
     * the engines.
     */
    private record Contexts(
            KeyMaterial stores,
            SslContext nativeServer,
            SslContext nativeClient,
            SslContext jdkServer,
            SslContext jdkClient) {
        static Contexts none(KeyMaterial stores) {
            return new Contexts(stores, null, null, null, null);
        }
    }

    private final Certificates certificates;
    private final ClientAuth clientAuth;
    private final String hostCheck;
    private final String wanted;
    private final PeerCertificates peers;

    /** False if no listener uses these engines. */
    private final boolean accepts;

    /** The addresses of brokers with which BoringSSL has failed, perhaps because of the kind of their key. */
    private final Set<String> needJdk = ConcurrentHashMap.newKeySet();

    /** Guarded by this. */
    private Contexts contexts = Contexts.none(null);

    /**
     * Throws IllegalArgumentException or UncheckedIOException if the keys cannot be used.
     *
     * @param keys the values that {@code certificates} was opened with
     */
    public TlsEngines(Certificates certificates, Map<String, String> keys) {
        this(certificates, keys, true);
    }

    /** Returns engines that only connect, to the brokers of another cluster. They need no certificate of their own. */
    public static TlsEngines ofClient(Certificates certificates, Map<String, String> keys) {
        return new TlsEngines(certificates, keys, false);
    }

    private TlsEngines(Certificates certificates, Map<String, String> keys, boolean accepts) {
        this.accepts = accepts;
        this.certificates = certificates;
        this.clientAuth = switch (keys.getOrDefault("ssl.client.auth", "none").toLowerCase(Locale.ROOT)) {
            case "required" -> ClientAuth.REQUIRE;
            case "requested" -> ClientAuth.OPTIONAL;
            case "none" -> ClientAuth.NONE;
            default -> throw new IllegalArgumentException("ssl.client.auth: expected none, requested or required");
        };
        this.hostCheck = keys.getOrDefault("ssl.endpoint.identification.algorithm", "https");
        KeyMaterial material = certificates.material();
        if (accepts && material.plugIn() == null && material.key() == null) {
            throw new IllegalArgumentException("ssl.keystore.location is missing: the listener needs a certificate");
        }
        this.wanted = keys.getOrDefault("ssl.engine", "auto");
        if (!List.of("auto", "native", "jdk", "").contains(wanted)) {
            throw new IllegalArgumentException("ssl.engine: expected auto, native or jdk");
        }
        renew();
        certificates.onChange(this::renew);
        this.peers = new PeerCertificates(certificates);
    }

    private void renew() {
        KeyMaterial material = certificates.material();
        replace(material.plugIn() == null ? create(material) : Contexts.none(material));
    }

    /** Returns the reason why the JDK serves all connections; null if BoringSSL can be used. */
    private String obstacleToNative(KeyMaterial material) {
        String obstacle = wanted.equals("jdk") ? "ssl.engine=jdk" : BoringSsl.obstacle(certificates.policy(), material);
        if (wanted.equals("native")) {
            if (obstacle != null) {
                throw new IllegalArgumentException(
                        "ssl.engine=native cannot be used: " + obstacle + "; set ssl.engine=auto");
            }
        } else if (obstacle == null && !BoringSsl.verifies(material.own().getPublicKey())) {
            // It could sign, but would end the handshake of another broker without the alert that learn() needs.
            return "BoringSSL cannot verify a key on this curve";
        }
        return obstacle;
    }

    private Contexts create(KeyMaterial material) {
        SslContext jdkClient =
                client(SslProvider.JDK, SslContextBuilder.forClient().keyManager(certificates.keyManager()));
        if (!accepts) {
            return new Contexts(material, null, null, null, jdkClient);
        }
        String obstacle = obstacleToNative(material);
        boolean usesNative = obstacle == null;
        boolean anyClientKey = clientAuth != ClientAuth.NONE && !wanted.equals("native");
        logChoice(obstacle, anyClientKey);
        SslProvider boring = SslProvider.OPENSSL_REFCNT;
        return new Contexts(
                material,
                usesNative ? server(boring, SslContextBuilder.forServer(material.key(), material.chain())) : null,
                usesNative && BoringSsl.verifies(material.chain())
                        ? client(
                                boring,
                                SslContextBuilder.forClient()
                                        .keyManager(material.key(), material.chain())
                                        .applicationProtocolConfig(BoringSsl.PROMISE))
                        : null,
                !usesNative || anyClientKey
                        ? server(SslProvider.JDK, SslContextBuilder.forServer(certificates.keyManager()))
                        : null,
                jdkClient);
    }

    private void logChoice(String obstacle, boolean anyClientKey) {
        String listener = certificates.listener();
        if (obstacle != null) {
            LOG.info("the listener {} encrypts with the JDK, which needs more CPU: {}", listener, obstacle);
        } else if (anyClientKey) {
            LOG.info(
                    "the listener {} encrypts with {} for brokers, and with the JDK for clients, which needs more CPU;"
                            + " set ssl.engine=native if all certificates have RSA, P-256 or P-384 keys",
                    listener,
                    OpenSsl.versionString());
        } else {
            LOG.info("the listener {} encrypts with {}", listener, OpenSsl.versionString());
            if (clientAuth == ClientAuth.OPTIONAL) {
                LOG.warn(
                        "a client of the listener {} is User:ANONYMOUS unless its certificate has an RSA, P-256 or P-384"
                                + " key; set ssl.engine=auto to accept all kinds of keys",
                        listener);
            }
        }
    }

    private SslContext server(SslProvider provider, SslContextBuilder builder) {
        return build(provider, builder.clientAuth(clientAuth));
    }

    private SslContext client(SslProvider provider, SslContextBuilder builder) {
        return build(provider, builder.endpointIdentificationAlgorithm(hostCheck.isEmpty() ? null : hostCheck));
    }

    private SslContext build(SslProvider provider, SslContextBuilder builder) {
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
    private synchronized void replace(Contexts newer) {
        ReferenceCountUtil.release(contexts.nativeServer());
        ReferenceCountUtil.release(contexts.nativeClient());
        contexts = newer;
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

    /**
     * Returns the handler for an accepted connection. It has no deadline of its own.
     *
     * @param hello the client's first message
     */
    public synchronized SslHandler accept(Channel channel, String host, int port, ByteBuf hello) {
        KeyMaterial material = contexts.stores();
        channel.attr(PeerCertificates.STORES).set(material);
        SslHandler handler = material.plugIn() == null
                ? serverFor(hello).newHandler(channel.alloc(), HANDSHAKES)
                : new SslHandler(material.plugIn().createServerSslEngine(host, port), HANDSHAKES);
        handler.setHandshakeTimeoutMillis(0);
        handler.setWrapDataSize(0); // TlsWriter has joined the parts already
        return handler;
    }

    /** A client whose key BoringSSL does not ask for sends no certificate, so there is no second try. */
    private SslContext serverFor(ByteBuf hello) {
        boolean useNative =
                contexts.jdkServer() == null || contexts.nativeServer() != null && BoringSsl.isPromised(hello);
        return useNative ? contexts.nativeServer() : contexts.jdkServer();
    }

    /** Returns the handler for a connection to another broker, whose certificate must name {@code host} (U4.5). */
    public synchronized SslHandler connect(Channel channel, String host, int port) {
        KeyMaterial material = contexts.stores();
        channel.attr(PeerCertificates.STORES).set(material);
        if (material.plugIn() != null) {
            return new SslHandler(material.plugIn().createClientSslEngine(host, port, hostCheck), HANDSHAKES);
        }
        String address = host + ":" + port;
        boolean useNative = contexts.nativeClient() != null && !needJdk.contains(address);
        SslHandler handler = (useNative ? contexts.nativeClient() : contexts.jdkClient())
                .newHandler(channel.alloc(), host, port, HANDSHAKES);
        handler.handshakeFuture().addListener(done -> learn(address, handler, done.cause()));
        return handler;
    }

    /** Chooses the engine of the next connection to a broker. A broker that is down or slow changes nothing. */
    private void learn(String address, SslHandler handler, Throwable failure) {
        if (failure == null) {
            X509Certificate[] chain = PeerCertificates.chain(handler.engine().getSession());
            if (chain.length > 0 && BoringSsl.verifies(List.of(chain))) {
                needJdk.remove(address);
            }
        } else if (failure instanceof SSLException && !(failure instanceof SslHandshakeTimeoutException)) {
            needJdk.add(address);
        }
    }

    @Override
    public void close() {
        certificates.close();
        replace(Contexts.none(null));
    }
}
