package io.tidemark.tls;

import javax.net.ssl.SSLParameters;

/**
 * Marks a TLS handshake with which a tool only finds out what a port speaks. A plain listener warns of every other
 * handshake, since that comes from a client with the wrong protocol. The mark is the name of an application protocol,
 * which the first message carries unencrypted.
 */
public final class ProbeMark {
    public static final String NAME = "tidemark-probe";

    private ProbeMark() {}

    /** Returns the parameters with the mark. The protocols of HTTP precede it, since a server may insist on one. */
    public static SSLParameters on(SSLParameters parameters) {
        parameters.setApplicationProtocols(new String[] {"h2", "http/1.1", NAME});
        return parameters;
    }
}
