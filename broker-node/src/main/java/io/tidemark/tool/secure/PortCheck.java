package io.tidemark.tool.secure;

import io.tidemark.config.HostPort;
import java.io.IOException;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of {@code secure check} (U7.4).
 *
 * @param certificate null without TLS
 * @param clientIssuers null if the port asks for no certificate
 * @param login null if none was tried
 * @param problem null if there is none
 */
record PortCheck(
        String address,
        String speaks,
        String tlsVersion,
        CertificateFacts certificate,
        List<String> clientIssuers,
        List<String> mechanisms,
        Boolean login,
        String problem) {

    /** @param client the settings of a Java client; null to try no login */
    static PortCheck of(HostPort address, Map<String, String> client) {
        Port port;
        try {
            port = Port.probe(address, null);
        } catch (IOException e) {
            return new PortCheck(
                    address.toString(), "nothing", "", null, null, List.of(), null, "cannot connect: " + e);
        }
        Optional<String> problem = Optional.empty();
        if (client != null) {
            Map<String, String> settings = new HashMap<>(client);
            settings.put("bootstrap.servers", address.toString());
            problem = Login.mismatch(port, settings).or(() -> Login.problem(settings));
        } else if (port.service() == Port.Service.UNKNOWN && !port.refused()) {
            problem = Optional.of("the port accepts connections, but does not answer as a node does");
        }
        return new PortCheck(
                address.toString(),
                port.speaks(),
                port.tlsVersion(),
                port.tls() ? CertificateFacts.of(port.certificate()) : null,
                port.clientIssuers(),
                port.mechanisms(),
                client == null ? null : problem.isEmpty(),
                problem.orElse(null));
    }

    void print(PrintStream out) {
        out.println(address + " speaks " + speaks + (tlsVersion.isEmpty() ? "" : " (" + tlsVersion + ")"));
        if (certificate != null) {
            out.println("certificate: " + certificate.subject() + ", for " + String.join(", ", certificate.names())
                    + ", issued by " + certificate.issuer() + ", valid until " + certificate.expires());
        }
        if (clientIssuers != null) {
            out.println("asks for a client certificate"
                    + (clientIssuers.isEmpty() ? "" : " of: " + String.join("; ", clientIssuers)));
        }
        if (!mechanisms.isEmpty()) {
            out.println("SASL mechanisms: " + String.join(", ", mechanisms));
        }
        if (problem != null) {
            out.println((login == null ? "" : "the login fails: ") + problem);
        } else if (login != null) {
            out.println("the login works");
        }
    }
}
