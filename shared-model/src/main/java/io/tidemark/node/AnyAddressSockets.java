package io.tidemark.node;

import io.tidemark.config.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import javax.net.ssl.SSLSocketFactory;

/**
 * Lets an HttpsURLConnection reach any address of its host, and still check the certificate against the name. That
 * class connects the plain socket of {@link #createSocket()} to the first address only, and then has TLS put on top.
 */
final class AnyAddressSockets extends SSLSocketFactory {
    private final SSLSocketFactory tls;
    private final HostAddresses addresses;

    AnyAddressSockets(SSLSocketFactory tls, HostAddresses addresses) {
        this.tls = tls;
        this.addresses = addresses;
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public void connect(SocketAddress endpoint, int timeoutMs) throws IOException {
                InetSocketAddress first = (InetSocketAddress) endpoint;
                super.connect(addresses.reachable(first.getHostString(), first.getPort(), timeoutMs), timeoutMs);
            }
        };
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
        return tls.createSocket(plain, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return tls.createSocket(host, port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return tls.createSocket(host, port, local, localPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return tls.createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return tls.createSocket(host, port, local, localPort);
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return tls.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return tls.getSupportedCipherSuites();
    }
}
