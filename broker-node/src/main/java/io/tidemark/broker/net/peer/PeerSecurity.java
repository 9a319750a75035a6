package io.tidemark.broker.net.peer;

import io.tidemark.broker.net.TlsEngines;
import io.tidemark.broker.security.login.Logins;

/**
 * The client's half of the inter-broker listener's protocol (U4.5), or of the protocol of a mirror's source.
 *
 * @param tls null without TLS
 * @param logins null without SASL
 */
public record PeerSecurity(TlsEngines tls, Logins logins) {
    public static final PeerSecurity PLAINTEXT = new PeerSecurity(null, null);
}
