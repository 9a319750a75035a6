package io.tidemark.tls;

import io.tidemark.config.SecurityConfig;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts only certificates that come from a trusted issuer, and that name a role (U4.1) or have the rights of a node
 * (U4.12). For a strict caller a server must name a controller: otherwise a broker's key could pose as a controller on
 * the same host. Each accepted connection gets a {@link Peer}.
 * Works only with an {@link SSLEngine} of {@link FullHandshakes}.
 */
public final class PeerTrust extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTrust.class);

    static final String RULES = "ssl.principal.mapping.rules";

    private final Certificates certificates;
    private final String rules;
    private final NodeRights rights;
    private final boolean checksHosts;
    /** The session of a connection holds its peer, so a peer leaves this set some time after its connection. */
    private final Set<Peer> peers = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** @param keys those from which {@code certificates} were opened */
    public PeerTrust(Certificates certificates, Map<String, String> keys) {
        this.certificates = certificates;
        this.rules = keys.get(RULES);
        this.rights = new NodeRights(keys);
        this.checksHosts = rights.strict() || !"".equals(keys.get("ssl.endpoint.identification.algorithm"));
    }

    public NodeRights rights() {
        return rights;
    }

    /** Returns the name in a certificate. Throws CertificateException with the cure if it needs a role and has none. */
    NodeName name(X509Certificate certificate) throws CertificateException {
        Optional<NodeName> role = NodeName.of(certificate, rules);
        if (role.isEmpty() && rights.strict()) {
            throw new CertificateException("the certificate " + certificate.getSubjectX500Principal()
                    + " names no role: its subject, or " + RULES
                    + ", must give controller-N, broker-N or operator-NAME, unless "
                    + SecurityConfig.STRICT + "=false");
        }
        return role.orElseGet(() -> byRights(certificate));
    }

    private NodeName byRights(X509Certificate certificate) {
        return new NodeName(NodeName.Role.ANY_NODE, rights.principal(certificate));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        KeyMaterial before = certificates.material();
        // A node's certificate may be valid for servers only, unless ssl.client.auth is required.
        if (!rights.admitsAnonymous() || !before.trusts(chain)) {
            certificates.trustManager().checkClientTrusted(chain, type, engine);
        }
        NodeName name = name(chain[0]);
        NodeName anyNode = byRights(chain[0]);
        // The issuer may give names like broker-1 to clients if this node has no role, or is a super user.
        boolean rolesCount =
                rights.strict() || (NodeName.of(before.own(), rules).isPresent() && !rights.isSuperUser(before.own()));
        Optional<NodeName> role = rolesCount && !name.equals(anyNode) ? Optional.of(name) : Optional.empty();
        // Only this node has its key. Its broker and its tools call with it.
        boolean itself = !rights.strict() && chain[0].equals(before.own());
        Function<String, Optional<NodeName>> acting = host -> itself || rights.grants(anyNode.name(), host)
                ? Optional.of(anyNode)
                : role.filter(own -> !rights.isWithdrawn(own));
        if (acting.apply(null).isEmpty()) {
            throw new CertificateException(Peer.withoutRights(role.orElse(anyNode)));
        }
        peers.add(new Peer(name, acting, chain, certificates, before, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        KeyMaterial before = certificates.material();
        if (checksHosts) {
            certificates.trustManager().checkServerTrusted(chain, type, engine);
        } else {
            certificates.trustManager().checkServerTrusted(chain, type);
        }
        NodeName name = name(chain[0]);
        if (rights.strict() && name.role() != NodeName.Role.CONTROLLER) {
            throw new CertificateException("the server has the certificate of " + name + ", not of a controller");
        }
        peers.add(new Peer(name, host -> Optional.of(name), chain, certificates, before, engine));
    }

    /** Ends the connections, in both directions, whose certificates have lapsed ({@link Peer#lapse}). */
    void endLapsed() {
        for (Peer peer : List.of(peers.toArray(Peer[]::new))) {
            Optional<String> lapse = peer.lapse();
            if (lapse.isPresent() && peers.remove(peer)) {
                LOG.info("closing a connection of {}: {}", certificates.listener(), lapse.get());
            }
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("a connection between nodes needs an SSLEngine");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return certificates.trustManager().getAcceptedIssuers();
    }
}
