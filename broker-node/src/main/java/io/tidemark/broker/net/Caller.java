package io.tidemark.broker.net;

import java.net.InetAddress;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * A user on whose behalf a broker makes requests, as for the console. The handlers apply this user's ACLs and quotas.
 *
 * @param listener the listener whose login or certificate has named the user
 */
public record Caller(KafkaPrincipal principal, InetAddress address, String listener, SecurityProtocol protocol) {
    public static final String CLIENT_ID = "tidemark-console";

    /** A broker, when it asks its own coordinators. */
    public static final Caller BROKER =
            new Caller(KafkaPrincipal.ANONYMOUS, InetAddress.getLoopbackAddress(), "", SecurityProtocol.PLAINTEXT);

    /** Describes a request of this user to an authorizer or a coordinator. */
    public AuthorizableRequestContext asking(ApiKeys api) {
        return new RequestContext(
                new RequestHeader(api, api.latestVersion(false), CLIENT_ID, 0),
                CLIENT_ID,
                address,
                principal,
                new ListenerName(listener),
                protocol,
                ClientInformation.EMPTY,
                false);
    }
}
