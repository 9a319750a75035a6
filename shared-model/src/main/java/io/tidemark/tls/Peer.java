package io.tidemark.tls;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/** The node or operator at the other end of one TLS connection, as {@link PeerTrust} has accepted it. Thread-safe. */
public final class Peer {
    private static final String SESSION_KEY = Peer.class.getName();

    private final NodeName name;
    private final Function<String, Optional<NodeName>> acting;
    private final X509Certificate[] chain;
    private final long expiresMs;
    private final Certificates certificates;
    private final SSLEngine engine;

    /** The stores that have accepted the chain last. */
    private volatile KeyMaterial acceptedBy;

    private volatile String lapse;

    /** Attaches the new peer to the session of the engine's running handshake. */
    Peer(
            NodeName name,
            Function<String, Optional<NodeName>> acting,
            X509Certificate[] chain,
            Certificates certificates,
            KeyMaterial acceptedBy,
            SSLEngine engine) {
        this.name = name;
        this.acting = acting;
        this.chain = chain.clone();
        this.expiresMs = Arrays.stream(chain)
                .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
                .min()
                .orElseThrow();
        this.certificates = certificates;
        this.acceptedBy = acceptedBy;
        this.engine = engine;
        engine.getHandshakeSession().putValue(SESSION_KEY, this);
    }

    /** Returns the peer of a session; empty if the session is null or its peer has shown no certificate. */
    public static Optional<Peer> of(SSLSession session) {
        return session != null && session.getValue(SESSION_KEY) instanceof Peer peer
                ? Optional.of(peer)
                : Optional.empty();
    }

    public NodeName name() {
        return name;
    }

    /** Returns the role in which the peer may act now from that address; empty if the ACLs leave it none (U4.12). */
    public Optional<NodeName> actingFrom(String host) {
        return acting.apply(host);
    }

    /** Explains the refusal of a certificate that has neither a role nor rights. */
    public static String withoutRights(NodeName principal) {
        if (principal.role() == NodeName.Role.OPERATOR) {
            return principal + " has been removed: an ACL denies it everything on the cluster";
        }
        return principal
                + " is no node: add it to super.users on the controllers, or allow it CLUSTER_ACTION on the cluster";
    }

    /**
     * Returns the reason if the certificate has expired since the handshake, or if the trust store no longer accepts it
     * (U1.6). The connection then fails at its next write, so that the peer can return with a renewed certificate.
     * Cheap enough for every request: only a new trust store causes a new verification.
     */
    public Optional<String> lapse() {
        if (lapse == null) {
            KeyMaterial now = certificates.material();
            if (System.currentTimeMillis() > expiresMs) {
                end("has expired; renew it");
            } else if (now != acceptedBy) {
                if (now.trusts(chain)) {
                    acceptedBy = now;
                } else {
                    end("is no longer accepted by the trust store (ssl.truststore.location)");
                }
            }
        }
        return Optional.ofNullable(lapse);
    }

    private void end(String reason) {
        lapse = "the certificate of " + name + " " + reason;
        engine.closeOutbound();
    }
}
