package io.tidemark.broker.security.login;

import java.net.InetAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * The other end of a connection.
 *
 * @param host its host name or its address as text; never looked up
 * @param session empty without TLS
 */
public record Remote(String host, InetAddress address, Optional<SSLSession> session) {}
