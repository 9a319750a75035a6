package io.tidemark.server;

import io.tidemark.broker.net.RawClient;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.Issued;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLSocket;

/** The certificate files of one server on this machine, and clients that trust it. */
public final class TlsFiles {
    static final TestIssuer SERVERS = new TestIssuer("servers");
    static final TestIssuer CLIENTS = new TestIssuer("clients");

    final Path key;

    /** The server's trust store, which starts with both issuers. */
    final Path trust;

    private final Path directory;
    private final Path clientTrust;

    public TlsFiles(Path directory) throws IOException {
        this.directory = directory;
        key = SERVERS.issue("broker-1", "127.0.0.1").writePem(directory.resolve("server.pem"));
        trust = SERVERS.writePem(directory.resolve("trust.pem"), CLIENTS);
        clientTrust = SERVERS.writePem(directory.resolve("client-trust.pem"));
    }

    /** @param more keys and values in turns */
    public Map<String, String> server(String... more) {
        Map<String, String> keys = TestIssuer.keys(OneListener.PREFIX, key, trust);
        keys.put("ssl.reload.interval.ms", "20");
        for (int i = 0; i < more.length; i += 2) {
            keys.put(more[i], more[i + 1]);
        }
        return keys;
    }

    /** @param own null for a client without a certificate */
    Map<String, String> client(Issued own) throws IOException {
        return TestIssuer.keys(
                "", own == null ? null : own.writePem(Files.createTempFile(directory, "", "")), clientTrust);
    }

    /** Returns a connected socket whose handshake has not begun. */
    SSLSocket socket(int port, Issued own) throws IOException {
        SSLSocket socket = (SSLSocket) Certificates.open("client", client(own))
                .context()
                .getSocketFactory()
                .createSocket("127.0.0.1", port);
        socket.setSoTimeout(RawClient.TIMEOUT_MS);
        return socket;
    }

    public RawClient connect(int port, Issued own) throws IOException {
        return new RawClient(socket(port, own));
    }
}
