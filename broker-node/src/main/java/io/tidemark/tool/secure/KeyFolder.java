package io.tidemark.tool.secure;

import io.tidemark.tls.Issued;
import io.tidemark.tls.NodeName;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The operator's folder of a secured cluster (U7.6). It is a cache, except for the passwords and keys of users, which
 * can be renewed. Each file is replaced in one step and has the mode 600.
 *
 * <pre>
 * operator.properties   the identity of the operator's tools, with operator.pem, nodes-ca.pem and health.token
 * tools.properties      the same identity for Kafka's clients, if they do not log in with admin's password
 * users/NAME/           all that the clients of one user need
 * nodes/ID/             the folder of a node that runs on this machine
 * issuers/N/            the issuers' keys, if Tidemark 0.5 has secured the cluster
 * </pre>
 */
final class KeyFolder {
    /** The life of a certificate, unless the operator chooses another. */
    static final Duration YEAR = Duration.ofDays(365);

    /** A certificate is renewed this long before its end: a month before the nodes warn. */
    static final Duration DUE = Duration.ofDays(60);

    private final Path directory;
    private final List<ClusterNode> nodes;

    KeyFolder(Path directory, List<ClusterNode> nodes) {
        this.directory = directory.toAbsolutePath();
        this.nodes = List.copyOf(nodes);
    }

    List<ClusterNode> nodes() {
        return nodes;
    }

    /** Writes the files that are missing or outdated. */
    void refresh(Secret secret, Optional<String> token) throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        String trust = Pem.of(secret.trusted());
        update(file(NodeFolder.TRUST), trust);
        if (!secret.issues()) {
            update(
                    operatorKey(),
                    secret.identity().keyPem() + Issued.pem(secret.identity().certificate()));
        } else if (!hasKeyOfOwner(secret.issuers())) {
            renewOperator(secret.issuers());
        }
        if (token.isPresent()) {
            update(file(NodeFolder.TOKEN), token.get() + "\n");
        }
        Map<String, String> operator = withCertificate(operatorKey());
        if (Files.exists(file(NodeFolder.TOKEN))) {
            operator.put("health.token.file", file(NodeFolder.TOKEN).toString());
        }
        update(file("operator.properties"), ClientFiles.properties(operator));
        update(user(Users.ADMIN).trust(), trust);
        for (ClientFiles user : users()) {
            if (user.canLogIn()) {
                user.complete(trust);
            }
        }
        boolean asAdmin =
                secret.operator().equals(Secret.OWNER) && user(Users.ADMIN).hasPassword();
        if (asAdmin || nodes.stream().noneMatch(node -> node.ports().containsKey(ClusterNode.NODES))) {
            Files.deleteIfExists(file("tools.properties"));
        } else {
            update(file("tools.properties"), ClientFiles.properties(operatorSettings()));
        }
    }

    private boolean hasKeyOfOwner(Issuers issuers) throws IOException {
        X509Certificate signer = issuers.signer(Issuers.Kind.NODES).own().certificate();
        return certificateIn(operatorKey())
                .filter(own -> Issuers.signed(signer, own) && !isDue(own))
                .isPresent();
    }

    static boolean isDue(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().isBefore(Instant.now().plus(DUE));
    }

    void renewOperator(Issuers issuers) throws IOException {
        issuers.signer(Issuers.Kind.NODES)
                .issue(
                        new NodeName(NodeName.Role.OPERATOR, Secret.OWNER).toString(),
                        Instant.now().plus(YEAR),
                        List.of())
                .writePem(operatorKey());
    }

    /** Returns the identity that an earlier command has left here, which serves while the secret is in its vault. */
    Optional<Secret> lastIdentity(String clusterId) throws IOException {
        List<X509Certificate> trusted = certificatesIn(file(NodeFolder.TRUST));
        boolean valid = certificateIn(operatorKey())
                .filter(own -> own.getNotAfter().toInstant().isAfter(Instant.now()))
                .isPresent();
        return valid && !trusted.isEmpty()
                ? Optional.of(new Secret(clusterId, Issuers.NONE, Issued.read(operatorKey()), trusted))
                : Optional.empty();
    }

    Path operatorKey() {
        return file("operator.pem");
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Returns a client that has all rights by its certificate, and so needs no password. */
    Admin operator() {
        return Requests.admin(operatorSettings());
    }

    Map<String, String> operatorSettings() {
        Map<String, String> settings = withCertificate(operatorKey());
        settings.put("bootstrap.servers", ClusterNode.bootstrap(nodes, ClusterNode.NODES));
        return settings;
    }

    /** Returns the settings of a Java client with this key and certificate. */
    Map<String, String> withCertificate(Path key) {
        return ClientFiles.tls(file(NodeFolder.TRUST), key);
    }

    ClientFiles user(String name) {
        return new ClientFiles(name, file("users").resolve(name), nodes);
    }

    List<ClientFiles> users() throws IOException {
        return children(file("users")).stream()
                .map(folder -> user(folder.getFileName().toString()))
                .toList();
    }

    /** Reads the certificate of a file with a key, also if it has expired. */
    static Optional<X509Certificate> certificateIn(Path file) throws IOException {
        return certificatesIn(file).stream().findFirst();
    }

    private static List<X509Certificate> certificatesIn(Path file) throws IOException {
        return Pem.certificates(textOf(file));
    }

    private static String textOf(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }

    /** Returns the folders in {@code parent}, sorted; none if it does not exist. */
    static List<Path> children(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(parent)) {
            return children.filter(Files::isDirectory).sorted().toList();
        }
    }

    /** Leaves an equal file alone, because programs read every file again that was replaced. */
    static void update(Path file, String text) throws IOException {
        if (!Files.exists(file) || !textOf(file).equals(text)) {
            SecretFile.write(file, text);
        }
    }
}
