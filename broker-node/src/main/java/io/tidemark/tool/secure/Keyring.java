package io.tidemark.tool.secure;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.node.ClusterCommand;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Holds the secret for one command, after it has been compared with the nodes' folders (U7.6). Every change of the secret
 * and of those folders passes through here.
 */
final class Keyring {
    private final SecretPlace place;
    private final KeyFolder folder;
    private final NodeKeys nodes;

    /** Null if neither the secret's file nor the operator's folder has an identity. */
    private Secret secret;

    private Keyring(SecretPlace place, KeyFolder folder, NodeKeys nodes, Secret secret) {
        this.place = place;
        this.folder = folder;
        this.nodes = nodes;
        this.secret = secret;
    }

    /** Refuses a secret that is outdated, withdrawn or another cluster's, and completes the operator's folder. */
    static Keyring open(SecretPlace place, KeyFolder folder, NodeKeys nodes) throws IOException {
        Optional<Secret> found = stored(place, folder);
        if (found.isEmpty()) {
            found = folder.lastIdentity(place.clusterId());
        }
        Keyring keyring = new Keyring(place, folder, nodes, found.orElse(null));
        if (found.isPresent()) {
            keyring.requireCurrent(false);
            keyring.refresh();
        }
        return keyring;
    }

    private static Optional<Secret> stored(SecretPlace place, KeyFolder folder) throws IOException {
        Optional<Secret> secret = place.read();
        return secret.isPresent() ? secret : Secret.inFolder(place.clusterId(), folder.file("issuers"));
    }

    /**
     * Opens the secret for {@code secure}, and creates one if the cluster has none.
     *
     * @param used true if the cluster has run with keys, even if no node has any now
     */
    static Keyring create(SecretPlace place, KeyFolder folder, NodeKeys nodes, boolean used, PrintStream out)
            throws IOException {
        nodes.requireAnswers(folder.nodes());
        Keyring keyring =
                new Keyring(place, folder, nodes, stored(place, folder).orElse(null));
        if (keyring.secret == null) {
            keyring.createIssuers(used || nodes.generation() > 0, out);
        }
        keyring.issuers();
        boolean anew = nodes.areStrangersTo(keyring.secret);
        keyring.requireCurrent(anew && keyring.running().isEmpty());
        if (anew) {
            nodes.replaceToken();
        }
        return keyring;
    }

    private void createIssuers(boolean used, PrintStream out) throws IOException {
        if (used && (place.named() || !running().isEmpty())) {
            throw place.missing();
        }
        if (!running().isEmpty()) {
            throw new SecureException("the ports of " + NodeKeys.names(running())
                    + " are in use, and a running node cannot change to TLS; first run: " + ClusterCommand.of("down"));
        }
        // Whoever knew admin's password before must not be a super user afterwards.
        SecretFile.write(folder.file(SetUp.RENEW_ADMIN), "");
        keep(new Issuers(List.of(Issuers.Generation.create(nodes.generation() + 1, Issuers.Stage.SIGNING))));
        if (used) {
            out.println("the cluster's secret was not found, so it gets new issuers. All clients need the new ca.pem,"
                    + " admin gets a new password, and certificates of users and operators must be added again");
        }
    }

    private List<ClusterNode> running() {
        return folder.nodes().stream()
                .filter(node -> node.ports().values().stream().limit(1).anyMatch(Port::isOpen))
                .toList();
    }

    /** @param replacing true if the secret's issuers are to replace older ones that it does not know */
    private void requireCurrent(boolean replacing) {
        if (nodes.ahead(secret).isPresent() || (!replacing && nodes.areStrangersTo(secret))) {
            if (!Files.exists(place.file())) {
                throw place.missing();
            }
            throw new SecureException(
                    "the secret " + place.file() + " is outdated, or belongs to a copy of this cluster: "
                            + nodes.ahead(secret).orElse(nodes.folders().get(0))
                            + " has other issuers. No node was changed; "
                            + (secret.issues()
                                    ? "copy the current secret from your vault"
                                    : "ask for a new identity: " + ClusterCommand.of("operator add")));
        }
        if (!secret.issues()
                && nodes.operators().all().stream()
                        .anyMatch(entry -> entry.withdrawn()
                                && Issuers.signed(
                                        entry.issuer(), secret.identity().certificate()))) {
            throw new SecureException("the identity of the operator " + secret.operator()
                    + " has been withdrawn; ask for a new one: " + ClusterCommand.of("operator add"));
        }
    }

    /** Writes the secret's file if only the folder of Tidemark 0.5 has the issuers. */
    void adopt(PrintStream notes) throws IOException {
        if (secret != null && secret.issues() && !Files.exists(place.file())) {
            place.write(secret, place.file());
            notes.println("wrote the cluster's secret to " + place.file() + ". Store it in your vault, and then delete "
                    + folder.file("issuers"));
        }
    }

    KeyFolder folder() {
        return folder;
    }

    NodeKeys nodes() {
        return nodes;
    }

    SecretPlace place() {
        return place;
    }

    boolean hasIdentity() {
        return secret != null;
    }

    Secret secret() {
        if (secret == null) {
            throw place.missing();
        }
        if (!secret.issues()
                && secret.identity().certificate().getNotAfter().toInstant().isBefore(Instant.now())) {
            throw new SecureException("the identity in " + place.file() + " has expired; ask for a new one: "
                    + ClusterCommand.of("operator add"));
        }
        return secret;
    }

    /** Throws SecureException if this operator cannot issue certificates. */
    Issuers issuers() {
        if (secret == null || !secret.issues()) {
            throw withoutIssuers();
        }
        return secret.issuers();
    }

    private SecureException withoutIssuers() {
        return Files.exists(place.file())
                ? new SecureException(place.file() + " is the identity of the operator " + secret.operator()
                        + ", which issues no certificate; name the cluster's secret in TIDEMARK_SECRET")
                : place.missing();
    }

    /** Stores changed issuers, before any node learns of them. */
    void keep(Issuers issuers) throws IOException {
        Secret next = Secret.of(place.clusterId(), issuers);
        place.write(next, place.file());
        secret = next;
        // The folder of 0.5 would keep the replaced keys.
        if (Files.exists(folder.file("issuers"))) {
            MoreFiles.deleteRecursively(folder.file("issuers"), RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Brings the folders of these nodes up to date, as far as their machines answer, and then the operator's. */
    void provide(List<ClusterNode> some) throws IOException {
        nodes.provide(some, secret == null ? Issuers.NONE : secret.issuers());
        refresh();
    }

    /** Throws SecureException if one of these nodes could not start with its files. */
    void requireComplete(List<ClusterNode> some) {
        List<ClusterNode> incomplete = nodes.incomplete(some);
        if (!incomplete.isEmpty()) {
            throw new SecureException(
                    "a valid certificate or a trust store is missing for " + NodeKeys.names(incomplete)
                            + ", and " + withoutIssuers().getMessage()
                            + (nodes.generation() == 0
                                    ? ". If it was interrupted, repeat: " + ClusterCommand.of("secure")
                                    : ""));
        }
    }

    void refresh() throws IOException {
        if (secret != null) {
            folder.refresh(secret, nodes.token());
        }
    }

    /** Issues a certificate of the clients' issuer to {@code file}. */
    void issueToClient(String name, Duration life, Path file) throws IOException {
        issuers()
                .signer(Issuers.Kind.CLIENTS)
                .issue(name, Instant.now().plus(life), List.of())
                .writePem(file);
    }
}
