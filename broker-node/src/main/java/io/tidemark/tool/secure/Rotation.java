package io.tidemark.tool.secure;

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
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Replaces certificates and issuers while the nodes run (U7.2). The script sends the nodes their files after each step,
 * and the next step first waits until every running node uses them. Every step can be repeated.
 */
final class Rotation {
    /** The name of the operator whose certificates try the ports. */
    static final String PROBE = "probe";

    private static final Duration MARGIN = Duration.ofSeconds(30);

    private final Keyring keyring;
    private final KeyFolder folder;
    private final NodeKeys keys;
    private final Duration reload;
    private final PrintStream out;

    /** @param reload the nodes' {@code ssl.reload.interval.ms} */
    Rotation(Keyring keyring, Duration reload, PrintStream out) {
        this.keyring = keyring;
        this.folder = keyring.folder();
        this.keys = keyring.nodes();
        this.reload = reload;
        this.out = out;
    }

    /** RENEW or DUE, and then CONFIRM, replace certificates; ADD and TRUST begin to replace the issuers, the others finish that. */
    enum Step {
        RENEW,
        DUE,
        CONFIRM,
        ADD,
        TRUST,
        SWITCH,
        RETIRE,
        DELETE
    }

    /** @param life of the nodes' new certificates; null for the usual one */
    void run(Step step, List<ClusterNode> nodes, Duration life) throws IOException {
        keyring.issuers();
        // A machine that is away keeps no other from new certificates, but all must learn of new issuers.
        if (step.compareTo(Step.CONFIRM) > 0) {
            keys.requireAnswers(nodes);
        }
        switch (step) {
            case RENEW -> renew(nodes, life, false);
            case DUE -> renew(nodes, life, true);
            case CONFIRM -> confirm(nodes);
            case ADD -> add();
            case TRUST -> trust();
            case SWITCH -> switchOver(life);
            case RETIRE -> retire();
            case DELETE -> delete();
        }
    }

    private void renew(List<ClusterNode> nodes, Duration life, boolean onlyDue) throws IOException {
        List<NodeFolder> chosen = keys.foldersOf(nodes).stream()
                .filter(node ->
                        !onlyDue || node.certificate().map(KeyFolder::isDue).orElse(true))
                .toList();
        keyring.provide(nodes);
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Map<Instant, List<ClusterNode>> ends = new TreeMap<>();
        for (NodeFolder node : chosen) {
            Instant end = life == null ? keys.usualEnd(node.node()) : now.plus(life);
            NodeKeys.renew(node, keyring.issuers(), end);
            ends.computeIfAbsent(end, key -> new ArrayList<>()).add(node.node());
        }
        if (chosen.size() == folder.nodes().size()) {
            folder.renewOperator(keyring.issuers());
        }
        ends.forEach((end, some) -> out.println("new certificates, valid until " + end + ": " + NodeKeys.names(some)));
        if (onlyDue && chosen.isEmpty()) {
            out.println("no certificate of a node that answers ends within " + KeyFolder.DUE.toDays() + " days");
        }
    }

    private void add() throws IOException {
        Issuers issuers = keyring.issuers();
        if (issuers.all().size() == 1) {
            keep(issuers.withNext());
        } else if (issuers.newest().stage() == Issuers.Stage.SIGNING) {
            throw new SecureException("the last replacement of the issuers is not complete; first run: "
                    + ClusterCommand.of("secure rotate --issuers finish"));
        }
        keyring.provide(folder.nodes());
    }

    private void trust() throws IOException {
        confirmAndSettle();
        if (keyring.issuers().newest().stage() == Issuers.Stage.ADDED) {
            keyring.keep(keyring.issuers().withNewestIn(Issuers.Stage.TRUSTED));
        }
        renewUsers();
        tellOfSecret();
        out.println("the nodes trust the old and the new issuers. Give all clients their new files from "
                + folder.file("users") + " and restart them. A user whose files are not there needs admin's ca.pem,"
                + " and user add NAME --cert if it has a certificate. Each operator needs a new identity. Then run: "
                + ClusterCommand.of("secure rotate --issuers finish"));
    }

    /** Stores issuers that make the nodes refuse the vault's copy, and says so before a later step can fail. */
    private void keep(Issuers issuers) throws IOException {
        keyring.keep(issuers);
        out.println("wrote " + keyring.place().file()
                + "; store it in your vault when this command has ended, also if it fails");
    }

    private void tellOfSecret() {
        out.println("the secret " + keyring.place().file()
                + " has changed: store it in your vault again. Older copies are refused");
    }

    /** Renews the certificates of users that an older issuer has signed. */
    private void renewUsers() throws IOException {
        X509Certificate signer =
                keyring.issuers().signer(Issuers.Kind.CLIENTS).own().certificate();
        for (ClientFiles user : folder.users()) {
            if (KeyFolder.certificateIn(user.key())
                    .filter(own -> !Issuers.signed(signer, own))
                    .isPresent()) {
                keyring.issueToClient(user.name(), KeyFolder.YEAR, user.key());
            }
        }
    }

    private void switchOver(Duration life) throws IOException {
        Issuers issuers = keyring.issuers();
        if (issuers.all().size() == 1 || issuers.newest().stage() == Issuers.Stage.ADDED) {
            throw new SecureException("the nodes trust no new issuers yet; first run: "
                    + ClusterCommand.of("secure rotate --issuers begin"));
        }
        renewUsers();
        keep(issuers.withNewestIn(Issuers.Stage.SIGNING));
        renew(folder.nodes(), life, false);
    }

    private void retire() throws IOException {
        confirmAndSettle();
        keep(keyring.issuers().withOlderRetired());
        // The token lies beside each node's key, so a thief of the key has it too.
        keys.replaceToken();
        keyring.provide(folder.nodes());
        out.println(
                "the health token is replaced; give your monitoring the new one from " + folder.file(NodeFolder.TOKEN));
    }

    private void delete() throws IOException {
        confirm(folder.nodes());
        keyring.keep(new Issuers(List.of(keyring.issuers().newest())));
        out.println("the nodes refuse all certificates of the old issuers, whose keys are deleted");
        tellOfSecret();
    }

    /** A node reads its files again for the connections that it opens, too, and no probe can see when. */
    private void confirmAndSettle() throws IOException {
        confirm(folder.nodes());
        Requests.pause(reload);
    }

    /** Waits until each port shows the node's certificate, and accepts exactly the issuers of its trust store. */
    private void confirm(List<ClusterNode> nodes) throws IOException {
        List<ClusterNode> stopped = new ArrayList<>();
        for (NodeFolder files : keys.foldersOf(nodes)) {
            ClusterNode node = files.node();
            X509Certificate wanted = files.certificate()
                    .orElseThrow(() -> new SecureException(files + " has no certificate; repeat this command"));
            for (Map.Entry<String, HostPort> port : node.ports().entrySet()) {
                for (Caller caller : callers(port.getKey())) {
                    awaitPort(node, port.getValue(), reload, () -> problem(port.getValue(), wanted, caller));
                }
            }
            if (node.ports().values().stream().noneMatch(Port::isOpen)) {
                stopped.add(node);
            }
        }
        keys.requireAnswers(nodes);
        out.println("all running nodes use their new files"
                + (stopped.isEmpty() ? "" : "; these will read them when they start: " + NodeKeys.names(stopped)));
    }

    /** Waits until the check finds no problem with a port, for as long as its node may take to read new files. */
    static void awaitPort(ClusterNode node, HostPort address, Duration reload, Supplier<Optional<String>> check)
            throws IOException {
        Requests.await(
                reload.plus(MARGIN),
                () -> check.get()
                        .map(problem -> "the port " + address + " of " + node.name() + " " + problem + "; see "
                                + ClusterCommand.of("logs " + node.name().name()) + ", and repeat this command"));
    }

    /**
     * A certificate with which a port is tried.
     *
     * @param identity null for a port that needs none
     */
    private record Caller(Issued identity, boolean trusted) {}

    private List<Caller> callers(String listener) {
        if (!List.of(ClusterNode.CONTROLLER, ClusterNode.NODES, ClusterNode.CERTIFICATES)
                .contains(listener)) {
            return List.of(new Caller(null, true));
        }
        boolean ofClients = listener.equals(ClusterNode.CERTIFICATES);
        List<Caller> callers = new ArrayList<>();
        for (Issuers.Generation generation : keyring.issuers().all()) {
            callers.add(new Caller(
                    generation
                            .issuer(ofClients ? Issuers.Kind.CLIENTS : Issuers.Kind.NODES)
                            .issue(
                                    ofClients ? "nobody" : "operator-" + PROBE,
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
}
