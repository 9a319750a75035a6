package io.tidemark.tool.secure;

import io.tidemark.config.HostPort;
import io.tidemark.tls.Issued;
import io.tidemark.tls.ProbeMark;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * Shakes hands with a TLS server only to look at it: accepts any certificate, and records it and the server's request
 * for ours. Nothing secret may be sent over such a connection.
 */
final class Handshake extends X509ExtendedKeyManager implements X509TrustManager {
    private final Issued identity;
    private X509Certificate certificate;
    private List<String> issuers;
    private String version = "";

    /** @param identity the certificate to show, whichever issuers the server names; null for none */
    Handshake(Issued identity) {
        this.identity = identity;
    }

    /** @param http2 true to offer the protocol of the controllers' port, and to mark the handshake as a probe */
    SSLSocket over(Socket plain, HostPort address, boolean http2) throws IOException {
        SSLContext context;
        try {
            context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {this}, new TrustManager[] {this}, null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
        if (http2) {
            socket.setSSLParameters(ProbeMark.on(socket.getSSLParameters()));
        }
        socket.startHandshake();
        version = socket.getSession().getProtocol();
        return socket;
    }

    /** Returns the server's certificate; null if it has shown none. */
    X509Certificate certificate() {
        return certificate;
    }

    /** Returns the issuers that the server has named in its request for a certificate; null without a request. */
    List<String> issuers() {
        return issuers;
    }

    /** Returns the version of TLS; "" if no handshake was completed. */
    String version() {
        return version;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {
        certificate = chain[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("this is not a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] wanted, Socket socket) {
        issuers = wanted == null
                ? List.of()
                : Arrays.stream(wanted).map(Principal::getName).toList();
        return identity != null && List.of(types).contains(identity.key().getAlgorithm()) ? "own" : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[] {identity.certificate()};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return identity.key();
    }

    @Override
    public String[] getClientAliases(String type, Principal[] wanted) {
        return new String[0];
    }

    @Override
    public String[] getServerAliases(String type, Principal[] wanted) {
        return new String[0];
    }

    @Override
    public String chooseServerAlias(String type, Principal[] wanted, Socket socket) {
        return null;
    }
}
