package io.tidemark.tool.secure;

import io.tidemark.config.HostPort;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.UserNames;
import io.tidemark.tls.Issued;
import java.io.IOException;
import java.io.PrintStream;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /** @param secured false if the script knows that the cluster is not secured */
    static SecurityStatus of(Keyring keyring, boolean secured) throws IOException {
        SecurityStatus status =
                new SecurityStatus(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Issued operator = null;
        if (keyring.hasIdentity()) {
            status.readCertificates(keyring);
            operator = Issued.read(keyring.folder().operatorKey());
        } else if (secured) {
            status.problems.add(keyring.place().missing().getMessage());
        } else {
            status.problems.add(
                    "this command has not secured the cluster; to secure it: " + ClusterCommand.of("secure"));
        }
        boolean ready = false;
        for (ClusterNode node : keyring.folder().nodes()) {
            Optional<X509Certificate> issued = keyring.nodes().foldersOf(List.of(node)).stream()
                    .findFirst()
                    .flatMap(NodeFolder::certificate);
            ready |= status.probe(node, operator, issued.orElse(null));
        }
        if (operator != null && ready) {
            status.readUsers(keyring);
        } else if (operator != null) {
            status.problems.add("no broker is ready, so users and rights are unknown");
        }
        return status;
    }

    private void readCertificates(Keyring keyring) throws IOException {
        Secret secret = keyring.secret();
        NodeKeys nodes = keyring.nodes();
        secret.trusted().forEach(issuer -> add(issuer, "secure rotate --issuers begin"));
        secret.issuers().trusted(Issuers.Kind.CLIENTS).forEach(issuer -> add(issuer, "secure rotate --issuers begin"));
        if (secret.issuers().all().size() > 1
                || nodes.folders().stream().anyMatch(node -> node.issuers().size() > 1)) {
            problems.add("the old issuers are still trusted; when all clients have their new files, run: "
                    + ClusterCommand.of("secure rotate --issuers finish"));
        }
        nodes.folders().forEach(node -> node.certificate().ifPresent(own -> add(own, "secure rotate")));
        for (ClusterNode node : nodes.away(keyring.folder().nodes())) {
            problems.add("the machine of " + node.name() + " does not answer, so its files are unknown");
        }
        problems.addAll(nodes.outdated());
        if (secret.operator().equals(Secret.OWNER)) {
            KeyFolder.certificateIn(keyring.folder().operatorKey()).ifPresent(own -> add(own, "secure rotate"));
        }
        // An identity that is to end needs no renewal, so only the operator's own one is a problem.
        for (OperatorList.Entry entry : nodes.operators().valid(secret.trusted())) {
            if (!secret.issues()
                    && Issuers.signed(entry.issuer(), secret.identity().certificate())) {
                add(entry.issuer(), "operator add " + entry.name() + " FILE");
            } else {
                certificates.add(CertificateFacts.of(entry.issuer()));
            }
        }
        for (ClientFiles user : keyring.folder().users()) {
            KeyFolder.certificateIn(user.key()).ifPresent(own -> add(own, "user add " + user.name() + " --renew"));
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

    /** Returns true if the node is a broker that serves the operator. */
    private boolean probe(ClusterNode node, Issued operator, X509Certificate issued) {
        boolean ready = false;
        for (Map.Entry<String, HostPort> entry : node.ports().entrySet()) {
            String listener = entry.getKey();
            HostPort address = entry.getValue();
            String where = "the port " + address + " of " + node.name();
            String speaks;
            try {
                // A port for clients gets no certificate, so that it shows what a stranger sees.
                boolean ofNodes = listener.equals(ClusterNode.CONTROLLER) || listener.equals(ClusterNode.NODES);
                Port port = Port.probe(address, ofNodes ? operator : null);
                speaks = port.speaks();
                ready |= listener.equals(ClusterNode.NODES) && port.service() != Port.Service.STARTING;
                problem(port, issued).ifPresent(problem -> problems.add(where + " " + problem));
            } catch (IOException e) {
                speaks = "nothing: " + e.getMessage();
            }
            ports.add(new PortState(node.name().toString(), listener, address.toString(), speaks));
        }
        return ready;
    }

    static Optional<String> problem(Port port, X509Certificate issued) {
        if (!port.tls()) {
            return Optional.of(port.service() == Port.Service.UNKNOWN ? "does not answer" : "is open: it has no TLS");
        }
        if (port.service() == Port.Service.STARTING) {
            return Optional.of(
                    "serves nobody, because the broker has no metadata yet; see " + ClusterCommand.of("health"));
        }
        if (port.service() == Port.Service.UNKNOWN && port.clientIssuers() == null) {
            return Optional.of("does not answer");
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

    private void readUsers(Keyring keyring) throws IOException {
        try (Admin admin = keyring.folder().operator()) {
            Users all = new Users(keyring, admin);
            users.addAll(all.list());
            problems.addAll(all.idleAcls());
            ClientFiles ofAdmin = keyring.folder().user(Users.ADMIN);
            if (ofAdmin.hasPassword() && Login.refusesPassword(ofAdmin.java())) {
                problems.add("the brokers refuse the password in " + ofAdmin.passwordFile() + ". "
                        + UserNames.adminRemedy());
            }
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
