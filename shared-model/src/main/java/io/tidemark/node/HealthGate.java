package io.tidemark.node;

import com.google.common.base.Suppliers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.tidemark.config.AllowedHosts;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.SecurityConfig;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.FullHandshakes;
import io.tidemark.tls.HealthToken;
import io.tidemark.tls.Operator;
import io.tidemark.tls.Peer;
import io.tidemark.tls.PeerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;

/**
 * Secures the health port (U4.7): opens it with or without TLS, and decides who may read its pages. Only the token and
 * the caller's certificate count, never an address or a header of a proxy (X16). A port that asks for neither keeps the
 * pages of other sites out.
 */
final class HealthGate implements AutoCloseable {
    private static final String BEARER = "Bearer ";

    private final HealthConfig config;
    private final Complaints complaints = new Complaints();
    private final Supplier<AllowedHosts> machine = Suppliers.memoize(HealthGate::namesOfMachine);
    /** Null for plain HTTP. */
    private final Certificates certificates;

    /** Throws IOException or ConfigException if the token or the certificate cannot be used. */
    HealthGate(HealthConfig config) throws IOException {
        this.config = config;
        if (config.tokenFile().isPresent()) {
            HealthToken.read(config.tokenFile().get());
        }
        this.certificates = config.tlsListener()
                .map(listener -> Certificates.open(listener, config.security().ofListener(listener)))
                .orElse(null);
    }

    /** Binds a server that has not started yet. */
    HttpServer bind(InetSocketAddress address) throws IOException {
        if (certificates == null) {
            return HttpServer.create(address, 0);
        }
        PeerTrust trust = new PeerTrust(certificates, config.security().ofListener(certificates.listener()));
        HttpsConfigurator tls = new HttpsConfigurator(FullHandshakes.context(certificates.keyManager(), trust)) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = certificates.parameters();
                parameters.setWantClientAuth(asksForCertificates());
                connection.setSSLParameters(parameters);
            }
        };
        HttpsServer https = HttpsServer.create(address, 0);
        https.setHttpsConfigurator(tls);
        certificates.watch();
        return https;
    }

    /** Without a trust store the JDK's public issuers would count as the nodes' issuer. */
    private boolean asksForCertificates() {
        return certificates != null
                && config.guarded()
                && certificates.material().ownTrust();
    }

    /**
     * Returns the response to an admitted caller who may not put load on this node or read its logs; empty if the caller may.
     * The token is for monitoring, so it counts only on a port that cannot ask for a certificate.
     */
    Optional<Page.Answer> refusalOfOperatorPage(HttpExchange exchange) {
        if (asksForCertificates() && !hasCertificate(exchange)) {
            return Optional.of(Page.Answer.text(
                    401, "this page needs an operator's certificate; name it in " + Operator.VARIABLE + "\n"));
        } else if (!config.guarded() && !config.security().equals(SecurityConfig.NONE)) {
            return Optional.of(Page.Answer.text(
                    401,
                    "this node is secured, but its health port is open to all; set " + HealthConfig.TOKEN_FILE + "\n"));
        }
        return Optional.empty();
    }

    /** True if the caller may read all pages but those for the operator. */
    boolean admits(HttpExchange exchange) {
        return config.guarded() ? hasCertificate(exchange) || hasToken(exchange) : isForThisNode(exchange);
    }

    /** A browser always sends Host. Over TLS it has compared that name with the node's certificate. */
    private boolean isForThisNode(HttpExchange exchange) {
        return certificates != null
                || exchange.getRequestHeaders().getOrDefault("Host", List.of()).stream()
                        .allMatch(host -> config.allowedHosts().include(host)
                                || machine.get().include(host));
    }

    /** Runs at the first request under a name that the file lacks, because the resolver may be slow. */
    private static AllowedHosts namesOfMachine() {
        try {
            InetAddress own = InetAddress.getLocalHost();
            return AllowedHosts.of(Stream.of(own.getHostName(), own.getCanonicalHostName()));
        } catch (UnknownHostException e) {
            return AllowedHosts.of(Stream.empty());
        }
    }

    private static boolean hasCertificate(HttpExchange exchange) {
        return exchange instanceof HttpsExchange https
                && Peer.of(https.getSSLSession())
                        .filter(peer -> peer.lapse().isEmpty())
                        .isPresent();
    }

    /** Reads the file for each request, so that a new token needs no restart. */
    private boolean hasToken(HttpExchange exchange) {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        if (config.tokenFile().isEmpty()
                || header == null
                || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return false;
        }
        try {
            // The time of the comparison depends only on the length of its first argument.
            return MessageDigest.isEqual(
                    header.substring(BEARER.length()).strip().getBytes(StandardCharsets.UTF_8),
                    HealthToken.read(config.tokenFile().get()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            complaints.log("the health port accepts no token: " + e.getMessage());
            return false;
        }
    }

    /** Logs the refusal of a caller that is not admitted, and returns the response. */
    Page.Answer refuse(HttpExchange exchange) {
        if (!config.guarded()) {
            String cure = "use an IP address, or add the name to " + HealthConfig.ALLOWED_HOSTS;
            complaints.log("refused " + exchange.getRemoteAddress()
                    + " on the health port: it has used a host name that" + " this node does not have; " + cure);
            return Page.Answer.text(403, "the health port is not served under this host name; " + cure + "\n");
        }
        String need = need();
        complaints.log("refused " + exchange.getRemoteAddress() + " on the health port: it needs " + need);
        return Page.Answer.text(
                        401,
                        "this page needs " + need + "; tools are set up through " + Operator.VARIABLE
                                + " (docs/operating/own-certificates.md)\n")
                .with("WWW-Authenticate", BEARER.strip());
    }

    private String need() {
        Optional<String> token = config.tokenFile().map(file -> "the bearer token of " + HealthConfig.TOKEN_FILE);
        if (certificates != null) {
            return token.map(text -> text + " or ").orElse("a token (set " + HealthConfig.TOKEN_FILE + ") or ")
                    + "a certificate of the nodes' issuer";
        }
        return token.orElse("a token or a certificate, but this secured node has neither " + HealthConfig.TOKEN_FILE
                + " nor " + HealthConfig.SSL + "=true");
    }

    @Override
    public void close() {
        if (certificates != null) {
            certificates.close();
        }
    }
}
