package io.tidemark.tools.secure;

import io.tidemark.node.ClusterCommand;
import io.tidemark.tls.Issued;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * The result of {@code secure status} (U7.2): what expires when, what each port speaks, who may do what, and what is
 * still open.
 */
record SecurityStatus(
        List<CertificateFacts> certificates, List<PortState> ports, List<Users.User> users, List<String> problems) {
    private static final Duration SOON = Duration.ofDays(30);

    /** One port of a node. */
    record PortState(String node, String listener, String address, String speaks) {}

    static SecurityStatus of(KeyFolder folder) throws IOException {
        SecurityStatus status =
                new SecurityStatus(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        boolean secured = Files.exists(folder.operatorKey());
        if (secured) {
            status.readCertificates(folder);
        } else {
            status.problems.add(
                    "the cluster was not secured from this machine; to secure it: " + ClusterCommand.of("secure"));
        }
        boolean valid = secured
                && KeyFolder.certificateIn(folder.operatorKey())
                        .getNotAfter()
                        .toInstant()
                        .isAfter(Instant.now());
        Issued operator = valid ? Issued.read(folder.operatorKey()) : null;
        for (ClusterNode node : folder.nodes()) {
            status.probe(node, operator, folder.keyOf(node));
        }
        if (valid) {
            status.readUsers(folder);
        }
        return status;
    }

    private void readCertificates(KeyFolder folder) throws IOException {
        List<Issuers.Generation> generations = folder.issuers().all();
        for (Issuers.Generation generation : generations) {
            for (Issuers.Kind kind : Issuers.Kind.values()) {
                add(generation.issuer(kind).own().certificate(), "secure rotate --issuers begin");
            }
        }
        if (generations.size() > 1) {
            problems.add("the old issuers are still trusted; when all clients have their new files, run: "
                    + ClusterCommand.of("secure rotate --issuers finish"));
        }
        for (ClusterNode node : folder.nodes()) {
            if (Files.exists(folder.keyOf(node))) {
                add(KeyFolder.certificateIn(folder.keyOf(node)), "secure rotate");
            }
        }
        add(KeyFolder.certificateIn(folder.operatorKey()), "secure rotate");
        for (ClientFiles user : folder.users()) {
            if (user.hasCertificate()) {
                add(KeyFolder.certificateIn(user.key()), "user add " + user.name() + " --renew");
            }
        }
    }

    private void add(X509Certificate certificate, String cure) {
        CertificateFacts facts = CertificateFacts.of(certificate);
        certificates.add(facts);
        if (Instant.parse(facts.expires()).isBefore(Instant.now().plus(SOON))) {
            problems.add("the certificate " + facts.subject() + " is valid only until " + facts.expires() + "; run: "
                    + ClusterCommand.of(cure));
        }
    }

    private void probe(ClusterNode node, Issued operator, Path key) throws IOException {
        X509Certificate issued = Files.exists(key) ? KeyFolder.certificateIn(key) : null;
        node.ports().forEach((listener, address) -> {
            String where = "the port " + address + " of " + node.name();
            String speaks;
            try {
                // A port for clients gets no certificate, so that it shows what a stranger sees.
                boolean ofNodes = listener.equals(ClusterNode.CONTROLLER) || listener.equals(ClusterNode.NODES);
                Port port = Port.probe(address, ofNodes ? operator : null);
                speaks = port.speaks();
                problem(port, issued).ifPresent(problem -> problems.add(where + " " + problem));
            } catch (IOException e) {
                speaks = "nothing: " + e.getMessage();
            }
            ports.add(new PortState(node.name().toString(), listener, address.toString(), speaks));
        });
    }

    private static Optional<String> problem(Port port, X509Certificate issued) {
        if (!port.tls()) {
            return Optional.of(port.service() == Port.Service.UNKNOWN ? "does not answer" : "is open: it has no TLS");
        }
        if (port.service() != Port.Service.HEALTH
                && port.clientIssuers() == null
                && port.mechanisms().isEmpty()) {
            return Optional.of("asks for neither a certificate nor a login");
        }
        return issued == null || issued.equals(port.certificate())
                ? Optional.empty()
                : Optional.of("does not show the certificate that was issued last; run: "
                        + ClusterCommand.of("secure rotate"));
    }

    private void readUsers(KeyFolder folder) throws IOException {
        if (folder.nodes().stream()
                .map(node -> node.ports().get(ClusterNode.NODES))
                .noneMatch(address -> address != null && Port.isOpen(address))) {
            problems.add("no broker runs, so users and rights are unknown");
            return;
        }
        try (Admin admin = folder.operator()) {
            Users all = new Users(folder, admin);
            users.addAll(all.list());
            for (String name : all.impostors()) {
                problems.add("the reserved name " + name + " has a password; to delete it, run: "
                        + ClusterCommand.of("secure"));
            }
        } catch (KafkaException e) {
            problems.add("cannot read users and rights: " + e.getMessage());
        }
        for (Users.User user : users) {
            if (Set.of("User:*", "User:ANONYMOUS").contains(user.principal())
                    && user.rights().stream().anyMatch(right -> !right.startsWith(Rights.DENIED))) {
                problems.add("ACLs give rights to " + user.principal() + ", which is not one user");
            }
        }
    }

    void print(PrintStream out) {
        certificates.forEach(facts -> out.printf("%-36s valid until %s%n", facts.subject(), facts.expires()));
        out.println();
        ports.forEach(port ->
                out.printf("%-15s %-13s %-22s %s%n", port.node(), port.listener(), port.address(), port.speaks()));
        out.println();
        users.forEach(user -> out.println(user.text()));
        out.println();
        problems.forEach(problem -> out.println("PROBLEM " + problem));
        if (problems.isEmpty()) {
            out.println("nothing is open, and nothing expires within " + SOON.toDays() + " days");
        }
    }
}
