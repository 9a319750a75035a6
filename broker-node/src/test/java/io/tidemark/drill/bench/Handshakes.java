package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.utils.Utils;

/** Opens 100 connections a second, to the brokers in turn. Each makes a full TLS handshake, logs in and closes. */
final class Handshakes {
    private static final int INTERVAL_MS = 10;
    private static final int THREADS = 32;
    private static final int PATIENCE_MS = 30_000;

    private final List<String> brokers;
    private final String user;
    private final TrustManager[] trust;

    Handshakes(String bootstrap, String user, Path trusted) {
        this.brokers = List.of(bootstrap.split(",", -1));
        this.user = user;
        try (InputStream in = Files.newInputStream(trusted)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("node-" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            trust = factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new DrillException("cannot read the certificates in " + trusted + ": " + e, e);
        }
    }

    /** Starts the logins. The result fails if one of them fails. */
    CompletableFuture<Void> start(int count) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        CompletableFuture<?>[] logins = new CompletableFuture<?>[count];
        for (int i = 0; i < count; i++) {
            String broker = brokers.get(i % brokers.size());
            Executor due = CompletableFuture.delayedExecutor((long) i * INTERVAL_MS, TimeUnit.MILLISECONDS, threads);
            logins[i] = CompletableFuture.runAsync(() -> logIn(broker), due);
        }
        return CompletableFuture.allOf(logins).whenComplete((done, failure) -> threads.shutdown());
    }

    /** Logs in once, and returns the version of TLS and the cipher suite. */
    String negotiated() {
        return logIn(brokers.get(0));
    }

    private String logIn(String broker) {
        try {
            // A new context has no session that the handshake could resume.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust, null);
            try (SSLSocket socket =
                    (SSLSocket) context.getSocketFactory().createSocket(Utils.getHost(broker), Utils.getPort(broker))) {
                socket.setEnabledCipherSuites(new String[] {Login.SUITE});
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(PATIENCE_MS);
                call(socket, new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1));
                byte[] token = ("\0" + user + "\0" + user).getBytes(StandardCharsets.UTF_8);
                call(socket, new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(token), (short)
                        2));
                return socket.getSession().getProtocol() + " "
                        + socket.getSession().getCipherSuite();
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new DrillException("cannot log in at " + broker + ": " + e, e);
        }
    }

    private static void call(SSLSocket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "bench", 0);
        ByteBuffer content = request.serializeWithHeader(header);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + content.remaining());
        socket.getOutputStream()
                .write(frame.putInt(content.remaining()).put(content).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        AbstractResponse response =
                AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        if (!response.errorCounts().containsKey(Errors.NONE)) {
            throw new IOException("the broker refuses: " + response.errorCounts());
        }
    }
}
