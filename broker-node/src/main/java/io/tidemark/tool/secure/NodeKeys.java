package io.tidemark.tool.secure;

import io.tidemark.node.ClusterCommand;
import io.tidemark.node.ScramSecrets;
import io.tidemark.tls.Issued;
import io.tidemark.tls.NodeName;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Brings the nodes' folders up to date (U7.6). Their only sources are the secret and the folders themselves, so no
 * operator's cache can put an older file back.
 */
final class NodeKeys {
    /** The nodes' certificates end within the last quarter of a year, each on another day. */
    private static final Duration SPREAD = Duration.ofDays(90);

    private final List<ClusterNode> nodes;
    private final List<NodeFolder> folders;
    private final OperatorList operators = new OperatorList();

    /** Null until a node has a token that counts, or needs one. */
    private String token;

    /** @param folders of the nodes whose machines have answered */
    NodeKeys(List<ClusterNode> nodes, List<NodeFolder> folders) {
        this.nodes = nodes;
        this.folders = folders;
        folders.forEach(folder -> operators.unite(folder.text(NodeFolder.OPERATORS)));
        token = folders.stream()
                .filter(this::hasToken)
                .map(NodeKeys::tokenOf)
                .findFirst()
                .orElse(null);
    }

    List<NodeFolder> folders() {
        return folders;
    }

    List<NodeFolder> foldersOf(List<ClusterNode> some) {
        return folders.stream().filter(folder -> some.contains(folder.node())).toList();
    }

    OperatorList operators() {
        return operators;
    }

    Optional<String> token() {
        return Optional.ofNullable(token);
    }

    /** Returns those of the nodes whose machines have not answered. */
    List<ClusterNode> away(List<ClusterNode> some) {
        return some.stream().filter(node -> foldersOf(List.of(node)).isEmpty()).toList();
    }

    void requireAnswers(List<ClusterNode> some) {
        List<ClusterNode> away = away(some);
        if (!away.isEmpty()) {
            throw new SecureException("these nodes have not got their files, because their machines do not answer: "
                    + names(away) + "; repeat the command when that is mended");
        }
    }

    static String names(List<ClusterNode> some) {
        return some.stream().map(node -> node.name().toString()).collect(Collectors.joining(", "));
    }

    /** Returns the number of the newest issuers that a node trusts; 0 if no node has a trust store. */
    int generation() {
        return folders.stream()
                .flatMap(folder -> folder.issuers().stream())
                .mapToInt(Issuers::numberOf)
                .max()
                .orElse(0);
    }

    /** True if nodes have trust stores, and none of them has an issuer of the secret. */
    boolean areStrangersTo(Secret secret) {
        return generation() > 0
                && folders.stream().allMatch(folder -> Collections.disjoint(folder.issuers(), secret.trusted()));
    }

    /** Returns a node whose files are newer than the secret, or have other issuers with the same number. */
    Optional<NodeFolder> ahead(Secret secret) {
        return folders.stream().filter(folder -> isAhead(folder, secret)).findFirst();
    }

    private static boolean isAhead(NodeFolder folder, Secret secret) {
        List<X509Certificate> trusted = folder.issuers();
        int oldest = secret.trusted().stream().mapToInt(Issuers::numberOf).min().orElse(0);
        if (trusted.stream()
                .anyMatch(issuer ->
                        Issuers.numberOf(issuer) >= oldest && !secret.trusted().contains(issuer))) {
            return true;
        }
        if (!secret.issues()) {
            return false;
        }
        Issuers.Generation newest = secret.issuers().newest();
        X509Certificate issuer = newest.certificate(Issuers.Kind.NODES);
        boolean retired = trusted.contains(issuer) && !trusted.containsAll(secret.trusted());
        boolean switched =
                folder.certificate().filter(own -> Issuers.signed(issuer, own)).isPresent();
        return retired || (switched && newest.stage() != Issuers.Stage.SIGNING);
    }

    /** Withdraws the health tokens of all nodes; {@link #provide} gives them the new one. */
    void replaceToken() {
        folders.stream().filter(this::hasToken).map(NodeKeys::tokenOf).toList().forEach(operators::withdraw);
        token = ScramSecrets.newPassword();
    }

    private static String tokenOf(NodeFolder folder) {
        return folder.text(NodeFolder.TOKEN).strip();
    }

    private boolean hasToken(NodeFolder folder) {
        return !tokenOf(folder).isEmpty() && !operators.isWithdrawn(tokenOf(folder));
    }

    /**
     * Gives the nodes whatever they lack, and takes from them whatever was withdrawn. Passes over those that are away.
     *
     * @param issuers none leaves each node the issuers that it trusts
     */
    void provide(List<ClusterNode> some, Issuers issuers) throws IOException {
        if (generation() == 0 && !away(nodes).isEmpty()) {
            throw new SecureException(
                    "no node that answers has keys, so nothing shows that the secret is current; repeat"
                            + " the command when the machines of these nodes answer: " + names(away(nodes)));
        }
        boolean issues = !issuers.all().isEmpty();
        for (NodeFolder folder : foldersOf(some)) {
            List<X509Certificate> trusted = issues ? issuers.trusted(Issuers.Kind.NODES) : folder.issuers();
            folder.put(NodeFolder.OPERATORS, operators.text());
            folder.put(NodeFolder.TRUST, Pem.of(trustStore(trusted)));
            if (!hasToken(folder)) {
                token = token().orElseGet(ScramSecrets::newPassword);
                folder.put(NodeFolder.TOKEN, token + "\n");
            }
            if (issues && isBroker(folder)) {
                folder.put(NodeFolder.CLIENTS_TRUST, Pem.of(issuers.trusted(Issuers.Kind.CLIENTS)));
            }
            if (issues && !isCertified(folder)) {
                renew(folder, issuers, usualEnd(folder.node()));
            }
        }
    }

    private static boolean isBroker(NodeFolder folder) {
        return folder.node().name().role() == NodeName.Role.BROKER;
    }

    private static boolean isCertified(NodeFolder folder) {
        return folder.certificate()
                .filter(own -> own.getNotAfter().toInstant().isAfter(Instant.now()))
                .filter(own -> folder.issuers().stream().anyMatch(issuer -> Issuers.signed(issuer, own)))
                .isPresent();
    }

    /** Returns those of the nodes that cannot start without a file that only the issuers can give them. */
    List<ClusterNode> incomplete(List<ClusterNode> some) {
        return foldersOf(some).stream()
                .filter(folder -> !isCertified(folder)
                        || (isBroker(folder)
                                && folder.text(NodeFolder.CLIENTS_TRUST).isEmpty()))
                .map(NodeFolder::node)
                .toList();
    }

    private List<X509Certificate> trustStore(List<X509Certificate> issuers) {
        List<X509Certificate> all = new ArrayList<>(issuers);
        operators.valid(issuers).forEach(identity -> all.add(identity.issuer()));
        return all;
    }

    /** Returns a sentence for each node that has missed a change of the operators. */
    List<String> outdated() {
        return folders.stream()
                .filter(folder ->
                        !Pem.certificates(folder.text(NodeFolder.TRUST)).equals(trustStore(folder.issuers()))
                                || operators.isWithdrawn(tokenOf(folder)))
                .map(folder -> folder + " has missed that an operator was added or removed; run: "
                        + ClusterCommand.of("secure rotate --due"))
                .toList();
    }

    /** Returns the end of a new certificate: after a year for the first node, and some days earlier for each next one. */
    Instant usualEnd(ClusterNode node) {
        long apart = Math.max(1, SPREAD.toDays() / nodes.size());
        return Instant.now()
                .truncatedTo(ChronoUnit.SECONDS)
                .plus(KeyFolder.YEAR)
                .minus(Duration.ofDays(nodes.indexOf(node) * apart % SPREAD.toDays()));
    }

    static void renew(NodeFolder folder, Issuers issuers, Instant end) throws IOException {
        Issued issued = issuers.signer(Issuers.Kind.NODES)
                .issue(folder.node().name().toString(), end, folder.node().hosts());
        folder.put(NodeFolder.KEY, issued.keyPem() + Issued.pem(issued.certificate()));
    }
}
