package io.tidemark.tools.secure;

import io.tidemark.config.HostPort;
import io.tidemark.node.ClusterCommand;
import io.tidemark.tls.Issued;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Replaces certificates and issuers while the nodes run (U7.2). The script sends the nodes their files after each step,
 * and the next step first waits until every running node uses them. Every step can be repeated.
 */
final class Rotation {
    private static final Duration MARGIN = Duration.ofSeconds(30);

    private final KeyFolder folder;
    private final Issuers issuers;
    private final Duration reload;
    private final PrintStream out;

    /** @param reload the nodes' {@code ssl.reload.interval.ms} */
    Rotation(KeyFolder folder, Duration reload, PrintStream out) {
        this.folder = folder;
        this.issuers = folder.issuers();
        this.reload = reload;
        this.out = out;
    }

    /** RENEW and CONFIRM replace certificates; ADD and TRUST begin to replace the issuers, the others finish that. */
    enum Step {
        RENEW,
        CONFIRM,
        ADD,
        TRUST,
        SWITCH,
        RETIRE,
        DELETE
    }

    /** @param life of the nodes' new certificates */
    void run(Step step, List<ClusterNode> nodes, Duration life) throws IOException {
        // Fails on a machine that does not have the issuers, where new ones would lock out all nodes.
        issuers.signer(Issuers.Kind.NODES);
        folder.complete();
        switch (step) {
            case RENEW -> renew(nodes, life);
            case CONFIRM -> confirm(nodes);
            case ADD -> add();
            case TRUST -> trust();
            case SWITCH -> switchOver(life);
            case RETIRE -> retire();
            case DELETE -> delete();
        }
    }

    private void renew(List<ClusterNode> nodes, Duration life) throws IOException {
        Instant end = Instant.now().plus(life).truncatedTo(ChronoUnit.SECONDS);
        for (ClusterNode node : nodes) {
            folder.renew(node, end);
        }
        if (nodes.size() == folder.nodes().size()) {
            folder.renewOperator();
        }
        out.println("new certificates, valid until " + end + ": " + names(nodes));
    }

    private void add() throws IOException {
        List<Issuers.Generation> all = issuers.all();
        if (all.size() == 1) {
            issuers.add();
        } else if (all.get(0).stage() == Issuers.Stage.SIGNING) {
            throw new SecureException("the last replacement of the issuers is not complete; first run: "
                    + ClusterCommand.of("secure rotate --issuers finish"));
        }
        folder.writeTrust();
    }

    private void trust() throws IOException {
        confirmAndSettle();
        Issuers.Generation newest = issuers.all().get(0);
        if (newest.stage() == Issuers.Stage.ADDED) {
            newest.enter(Issuers.Stage.TRUSTED);
        }
        renewUsers();
        out.println("the nodes trust the old and the new issuers. Give all clients their new files from "
                + folder.file("users") + " and restart them; then run: "
                + ClusterCommand.of("secure rotate --issuers finish"));
    }

    /** Renews the certificates of users that an older issuer has signed. */
    private void renewUsers() throws IOException {
        X509Certificate signer = issuers.signer(Issuers.Kind.CLIENTS).own().certificate();
        for (ClientFiles user : folder.users()) {
            if (user.hasCertificate()
                    && !KeyFolder.certificateIn(user.key())
                            .getIssuerX500Principal()
                            .equals(signer.getSubjectX500Principal())) {
                folder.issueToClient(user.name(), KeyFolder.YEAR, user.key());
            }
        }
    }

    private void switchOver(Duration life) throws IOException {
        List<Issuers.Generation> all = issuers.all();
        if (all.size() == 1 || all.get(0).stage() == Issuers.Stage.ADDED) {
            throw new SecureException("the nodes trust no new issuers yet; first run: "
                    + ClusterCommand.of("secure rotate --issuers begin"));
        }
        renewUsers();
        all.get(0).enter(Issuers.Stage.SIGNING);
        renew(folder.nodes(), life);
    }

    private void retire() throws IOException {
        confirmAndSettle();
        for (Issuers.Generation old : older()) {
            old.enter(Issuers.Stage.RETIRED);
        }
        folder.writeTrust();
        // The token lies beside each node's key, so a thief of the key has it too.
        out.println("the health token is replaced; give your monitoring the new one from " + folder.renewToken());
    }

    private void delete() throws IOException {
        confirm(folder.nodes());
        for (Issuers.Generation old : older()) {
            old.delete();
        }
        out.println("the nodes refuse all certificates of the old issuers, whose keys are deleted");
    }

    private List<Issuers.Generation> older() throws IOException {
        return issuers.all().stream().skip(1).toList();
    }

    /** A node reads its files again for the connections that it opens, too, and no probe can see when. */
    private void confirmAndSettle() throws IOException {
        confirm(folder.nodes());
        Requests.pause(reload);
    }

    /** Waits until each port shows the node's certificate, and accepts exactly the issuers of its trust store. */
    private void confirm(List<ClusterNode> nodes) throws IOException {
        List<ClusterNode> stopped = new ArrayList<>();
        for (ClusterNode node : nodes) {
            X509Certificate wanted = KeyFolder.certificateIn(folder.keyOf(node));
            for (Map.Entry<String, HostPort> port : node.ports().entrySet()) {
                for (Caller caller : callers(port.getKey())) {
                    Requests.await(
                            reload.plus(MARGIN),
                            () -> problem(port.getValue(), wanted, caller)
                                    .map(problem -> "the port " + port.getValue() + " of " + node.name() + " " + problem
                                            + "; see "
                                            + ClusterCommand.of(
                                                    "logs " + node.name().name())
                                            + ", and repeat this command"));
                }
            }
            if (node.ports().values().stream().noneMatch(Port::isOpen)) {
                stopped.add(node);
            }
        }
        out.println("all running nodes use their new files"
                + (stopped.isEmpty() ? "" : "; these will read them when they start: " + names(stopped)));
    }

    /**
     * A certificate with which a port is tried.
     *
     * @param identity null for a port that needs none
     */
    private record Caller(Issued identity, boolean trusted) {}

    private List<Caller> callers(String listener) throws IOException {
        if (!List.of(ClusterNode.CONTROLLER, ClusterNode.NODES, ClusterNode.CERTIFICATES)
                .contains(listener)) {
            return List.of(new Caller(null, true));
        }
        boolean ofClients = listener.equals(ClusterNode.CERTIFICATES);
        List<Caller> callers = new ArrayList<>();
        for (Issuers.Generation generation : issuers.all()) {
            callers.add(new Caller(
                    generation
                            .issuer(ofClients ? Issuers.Kind.CLIENTS : Issuers.Kind.NODES)
                            .issue(
                                    ofClients ? "nobody" : "operator-probe",
                                    Instant.now().plus(Duration.ofHours(1)),
                                    List.of()),
                    generation.stage() != Issuers.Stage.RETIRED));
        }
        return callers;
    }

    private static Optional<String> problem(HostPort address, X509Certificate wanted, Caller caller) {
        Port port;
        try {
            port = Port.probe(address, caller.identity());
        } catch (ConnectException stopped) {
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot be reached (" + e.getMessage() + ")");
        }
        if (!wanted.equals(port.certificate())) {
            return Optional.of("does not show its new certificate");
        }
        if (caller.identity() == null || port.refused() != caller.trusted()) {
            return Optional.empty();
        }
        return Optional.of((caller.trusted() ? "refuses" : "still accepts") + " the issuer "
                + caller.identity().certificate().getIssuerX500Principal());
    }

    private static String names(List<ClusterNode> nodes) {
        return nodes.stream().map(node -> node.name().toString()).collect(Collectors.joining(", "));
    }
}
